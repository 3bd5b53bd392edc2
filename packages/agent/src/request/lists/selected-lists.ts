import { type Clock, turnsOf } from '@konsul/runtime/internal';
import type { AclPermissions } from '../access-rule.js';
import { AnswerCache } from '../cache/answer-cache.js';
import type { Call } from '../call.js';
import type { SharedEndpoint } from '../endpoint.js';
import { cancelled } from '../request-error.js';
import { type PartOptions, partOptionsOf } from '../show-answer.js';
import type { ChunkedList } from './chunked-list.js';
import { type Build, Callers, ListVersion } from './list-version.js';
import { paceByWeight } from './pace.js';
import type { EncodedParts } from './part.js';
import { rightsKeyOf } from './rights-key.js';
import { type Selection, selectItems } from './select-items.js';
import { latin1 } from './wire.js';

/** The memory of a selection for each of its items, and for each part of the whole list. */
const ITEM_BYTES = 40;
const SOURCE_PART_BYTES = 80;

/** A list that a caller asks for. */
export interface WantedList {
  readonly endpoint: SharedEndpoint;
  readonly call: Call;
  readonly may: AclPermissions;
  /** Whether reading the whole list is known to take less than a turn of the event loop. */
  readonly isQuickToRead?: boolean | undefined;
}

/** The things that selections share with the whole lists. */
interface Shared {
  readonly encoded: EncodedParts;
  readonly clock: Clock;
}

/**
 * The items that rights and filters select from whole lists. Callers with equal rules and an equal
 * filter share a selection, and after a change only the changed parts are judged again.
 */
export class SelectedLists {
  readonly #options: PartOptions;
  readonly #shared: Shared;
  readonly #cache: AnswerCache<ListVersion>;
  /** Selections from versions that a newer one has overtaken, while callers still come for them. */
  readonly #late = new WeakMap<ListVersion, Map<string | undefined, ChunkedList>>();
  readonly #builds = new Map<string, Build>();

  constructor(options: PartOptions, shared: Shared, bytesMax: number) {
    this.#cache = new AnswerCache(bytesMax);
    this.#options = options;
    this.#shared = shared;
  }

  /** The items of one version that a caller gets. */
  async of(whole: ListVersion, wanted: WantedList): Promise<ChunkedList | undefined> {
    const { endpoint, call, may } = wanted;
    // An untrusted caller always gets a selection, so that the first hidden item changes nothing for it.
    const seesAll = may.isUntrusted !== true && whole.demands.every((demand) => may(demand));
    const hasFilter = endpoint.sharing.filtering?.without(call.request) !== undefined;
    if (seesAll && !hasFilter) return whole.list;
    const rights = seesAll ? 'all' : rightsKeyOf(may);
    const key = rights && `for ${rights} ${endpoint.name} ${latin1(call.body)}`;
    for (;;) {
      if (call.signal?.aborted === true) throw cancelled();
      const known = key === undefined ? undefined : this.#cache.find(key);
      const list = known?.number === whole.number ? known.list : this.#late.get(whole)?.get(key);
      if (list !== undefined) return list;
      const running = this.#builds.get(key ?? '');
      if (running === undefined) {
        // A job that can still be refused would end the work for all of its callers.
        const isLong = (whole.list?.weight ?? 0) >= this.#options.partWeightMax;
        const admitting = !known && hasFilter && isLong ? call.job?.admit() : undefined;
        if (admitting === undefined) return (await this.#begin(whole, wanted, key).done).list;
        await admitting;
      } else if (running.version.number === whole.number && running.callers.join(call.signal)) {
        const version = await running.done;
        await turnsOf(this.#shared.clock).admit();
        return version.list;
      } else {
        // Its results save most of the work. Its failure is reported to its own callers.
        await running.done.catch(() => undefined);
        await turnsOf(this.#shared.clock).admit();
      }
    }
  }

  #begin(whole: ListVersion, { endpoint, call, may }: WantedList, key: string | undefined): Build {
    const { encoded } = this.#shared;
    const source = whole.list as ChunkedList;
    const known = key === undefined ? undefined : this.#cache.find(key);
    const former = known?.restoredIndex === whole.restoredIndex ? known : undefined;
    const version = new ListVersion(whole.number, whole);
    version.restoredIndex = whole.restoredIndex;
    version.results = former?.results ?? new WeakMap();
    version.bytes = SOURCE_PART_BYTES * source.parts.length;
    const callers = new Callers(call.signal);
    const isQueued = call.job?.isAdmitted === true;
    const making = selectItems(source, {
      endpoint,
      encoded,
      partWeightMax: this.#options.partWeightMax,
      former: former?.list,
      pace: paceByWeight(isQueued ? partOptionsOf(call, this.#options) : this.#options, callers),
      may,
      filter: endpoint.sharing.filtering?.compile(call.request),
      selections: version.results as WeakMap<object, Selection>,
    });
    const build = { version, callers, done: this.#finish(key, { version, whole }, making) };
    if (key !== undefined) this.#builds.set(key, build);
    return build;
  }

  async #finish(
    key: string | undefined,
    { version, whole }: { readonly version: ListVersion; readonly whole: ListVersion },
    making: Promise<ChunkedList>,
  ): Promise<ListVersion> {
    const cache = this.#cache;
    try {
      version.list = await making;
      version.bytes += ITEM_BYTES * version.list.itemCount;
      if (key !== undefined && !whole.isCurrent) {
        this.#late.set(whole, (this.#late.get(whole) ?? new Map()).set(key, version.list));
      }
      return version;
    } finally {
      if (key !== undefined) this.#builds.delete(key);
      const isNewest = key !== undefined && (cache.find(key)?.number ?? 0) < version.number;
      if (isNewest && version.list !== undefined) version.keepIn(cache, key, this.#shared.clock);
      else version.release();
    }
  }
}
