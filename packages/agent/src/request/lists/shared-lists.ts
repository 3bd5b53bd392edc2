import { type Clock, type Pace, turnsOf } from '@konsul/runtime/internal';
import type { State } from '../../store/state.js';
import type { AclDemand } from '../access-rule.js';
import { AnswerCache } from '../cache/answer-cache.js';
import type { Call } from '../call.js';
import type { SharedEndpoint } from '../endpoint.js';
import { cancelled } from '../request-error.js';
import type { ServerRole } from '../server-role.js';
import { type PartOptions, partOptionsOf } from '../show-answer.js';
import { type ChunkedList, type ChunkOptions, chunkList } from './chunked-list.js';
import { REUSE_WORK } from './chunker.js';
import { editList, editsOf } from './edit-list.js';
import { type Build, Callers, ListVersion } from './list-version.js';
import { paceByWeight } from './pace.js';
import { EncodedParts } from './part.js';
import { rightsKeyOf } from './rights-key.js';
import { SelectedLists, type WantedList } from './selected-lists.js';
import type { Memo } from './sharing.js';
import { SufficientRights } from './sufficient-rights.js';
import { LIST_WEIGHT_MAX, latin1 } from './wire.js';

/** The memory of a list for each item. The rows themselves belong to the state. */
const ITEM_BYTES = 64;
/** The bounds of the encoded parts and of the selections, each as a share of that of the lists. */
const FURTHER_SHARE = 1 / 4;

/** The lists that a server has chunked into parts. All callers share them, whatever their token. */
export class SharedLists {
  readonly #role: ServerRole;
  readonly #clock: Clock;
  readonly #options: PartOptions;
  readonly #bytesMax: number;
  readonly #versions: AnswerCache<ListVersion>;
  readonly #encoded: EncodedParts;
  readonly #selected: SelectedLists;
  /** The newest build under way for each list. */
  readonly #builds = new Map<string, Build>();
  /** The memory of the builds under way that are above `LIST_WEIGHT_MAX`. */
  readonly #heavyBytes = new Map<ListVersion, number>();
  #versionCount = 0;

  constructor(role: ServerRole, clock: Clock, options: PartOptions, bytesMax: number) {
    this.#role = role;
    this.#clock = clock;
    this.#options = options;
    this.#bytesMax = bytesMax;
    this.#versions = new AnswerCache(bytesMax);
    this.#encoded = new EncodedParts(bytesMax * FURTHER_SHARE);
    const shared = { encoded: this.#encoded, clock };
    this.#selected = new SelectedLists(options, shared, bytesMax * FURTHER_SHARE);
  }

  /** Whether a list is known to be long, so that nobody needs to read its beginning to find out. */
  isLong(call: Call): boolean {
    if (this.#versions.size + this.#builds.size === 0) return false;
    const key = keyOf(call.endpoint as SharedEndpoint, call);
    const version = this.#builds.get(key)?.version ?? this.#versions.find(key);
    if (version === undefined) return false;
    return version.isCurrent || (version.list?.weight ?? Infinity) >= this.#options.partWeightMax;
  }

  /** Whether an answer can be made without chunking a list from nothing. */
  isKnown(wanted: WantedList): boolean {
    const key = sharedKeyOf(wanted);
    if (key === undefined) return false;
    return this.#builds.has(key) || this.#versions.find(key)?.list !== undefined;
  }

  /**
   * Waits while an outdated version of a list is being built. All callers that arrive meanwhile then
   * share the next build, however often the list changes.
   */
  outdatedBuild(wanted: WantedList): Promise<unknown> | undefined {
    const build = this.#builds.get(sharedKeyOf(wanted) ?? '');
    // The failure of a build is reported to its own callers.
    return build?.version.isCurrent === false ? build.done.catch(() => undefined) : undefined;
  }

  /**
   * The items that a caller gets, from the state at the time of this call.
   *
   * @returns undefined if the list is too long to be shared.
   */
  async present(wanted: WantedList): Promise<ChunkedList | undefined> {
    const key = sharedKeyOf(wanted);
    const known = key === undefined ? undefined : this.#versions.find(key);
    const version = known?.isCurrent === true ? known : await this.#build(wanted, key, known);
    if (version.list === undefined || wanted.endpoint.sharing.summing) return version.list;
    return await this.#selected.of(version, wanted);
  }

  async #build(
    wanted: WantedList,
    key: string | undefined,
    known: ListVersion | undefined,
  ): Promise<ListVersion> {
    const { signal } = wanted.call;
    if (signal?.aborted) throw cancelled();
    const running = this.#builds.get(key ?? '');
    const hasJoined = running?.version.isCurrent === true && running.callers.join(signal);
    const version = await (hasJoined ? running : this.#begin(wanted, key, known)).done;
    await turnsOf(this.#clock).admit();
    if (signal?.aborted) throw cancelled();
    return version;
  }

  #begin(wanted: WantedList, key: string | undefined, known: ListVersion | undefined): Build {
    const { endpoint, call } = wanted;
    const { state, restoredIndex } = this.#role;
    const watch = this.#role.createWatchSet('cache');
    const items = endpoint.read(state, call.request, watch).value as Iterable<unknown>;
    this.#versionCount += 1;
    const { summing } = endpoint.sharing;
    const version = new ListVersion(this.#versionCount, watch, summing !== undefined);
    version.restoredIndex = restoredIndex;
    // It is not known whether the rest of a long list is quick to read. Its next reader finds out.
    const wasLong = known !== undefined && known.list?.isShort !== true;
    version.expiresIfShort = wanted.isQuickToRead || wasLong || known?.expiresIfShort === true;
    // Equal parts from before a restore would keep a second copy of their rows.
    const former = known?.restoredIndex === restoredIndex ? known : undefined;
    const callers = new Callers(call.signal);
    // The next version of a known list goes ahead of all jobs, because many callers wait for it.
    const isAhead = former?.list !== undefined && call.job?.isOfGroup !== true;
    // A job that can still be refused would end the build for all of its callers.
    const isQueued = !isAhead && call.job?.isAdmitted === true;
    const options: ChunkOptions = {
      endpoint,
      encoded: this.#encoded,
      partWeightMax: this.#options.partWeightMax,
      former: former?.list,
      pace: paceByWeight(isQueued ? partOptionsOf(call, this.#options) : this.#options, callers),
    };
    const memo = summing && { results: former?.results ?? new WeakMap(), bytes: 0 };
    const making = memo
      ? chunkList(summing.readAs(state, call.request, wanted.may, memo), options)
      : this.#make(version, { state, request: call.request, items, former }, options);
    const build = { version, callers, done: this.#finish(key, version, making, memo) };
    if (key !== undefined) this.#builds.set(key, build);
    return build;
  }

  /** Edits the former version if the changes since then are known, and else walks the items. */
  async #make(
    version: ListVersion,
    source: {
      readonly state: State;
      readonly request: unknown;
      readonly items: Iterable<unknown>;
      readonly former: ListVersion | undefined;
    },
    given: ChunkOptions,
  ): Promise<ChunkedList | undefined> {
    const options = { ...given, fits: this.#fits.bind(this, version) };
    const { endpoint, former, pace } = options;
    const { editing } = endpoint.sharing;
    const changes = editing && former && source.former?.changes?.read();
    const edits =
      changes &&
      (await editsOf(changes, editing.editors(source.state, source.request), { former, pace }));
    const list = edits
      ? await editList(edits, { ...options, former, positionOf: editing.positionOf })
      : await chunkList(source.items, options);
    const isSame = list === former && source.former !== undefined;
    version.demands = isSame ? source.former.demands : await demandsOf(list, pace);
    return list;
  }

  /** Apart from `#begin`, so that nothing which is kept refers to that method's state. */
  async #finish(
    key: string | undefined,
    version: ListVersion,
    making: Promise<ChunkedList | undefined>,
    memo: Memo | undefined,
  ): Promise<ListVersion> {
    let isKept = false;
    try {
      version.list = await making;
      version.bytes = version.list === undefined ? 0 : bytesOf(version.list) + (memo?.bytes ?? 0);
      version.results = memo?.results;
      isKept = true;
      return version;
    } finally {
      this.#heavyBytes.delete(version);
      const isNewest = key !== undefined && this.#builds.get(key)?.version === version;
      if (isNewest) this.#builds.delete(key);
      if (isNewest && isKept) version.keepIn(this.#versions, key, this.#clock);
      else version.release();
    }
  }

  /** The heavy lists that are built at the same time must fit into the cache together. */
  #fits(version: ListVersion, size: Pick<ChunkedList, 'weight' | 'itemCount'>): boolean {
    if (size.weight <= LIST_WEIGHT_MAX) return true;
    this.#heavyBytes.set(version, bytesOf(size));
    let sum = 0;
    for (const bytes of this.#heavyBytes.values()) sum += bytes;
    return sum <= this.#bytesMax;
  }
}

/** The weight counts for rows that the state drops before the list is made again. */
function bytesOf({ weight, itemCount }: Pick<ChunkedList, 'weight' | 'itemCount'>): number {
  return Math.min(weight, LIST_WEIGHT_MAX) + ITEM_BYTES * itemCount;
}

async function demandsOf(list: ChunkedList | undefined, pace: Pace): Promise<readonly AclDemand[]> {
  const rights = new SufficientRights();
  for (const part of list?.parts ?? []) {
    const work = part.hasDemands ? REUSE_WORK : 2 * REUSE_WORK * part.items.length;
    for (const demand of part.demands) rights.add(demand);
    if (pace.isDue(work)) await pace.next();
  }
  return rights.demands;
}

/** The key of the list from which all filters of a request select. */
function keyOf({ name, request: codec, sharing }: SharedEndpoint, call: Call): string {
  const unfiltered = sharing.filtering?.without(call.request);
  return `${name} ${latin1(unfiltered === undefined ? call.body : codec.encode(unfiltered))}`;
}

/** Undefined if the list depends on rights that no other caller is known to have. */
function sharedKeyOf({ endpoint, call, may }: WantedList): string | undefined {
  const { summing } = endpoint.sharing;
  const key = keyOf(endpoint, call);
  if (summing === undefined || summing.demands.every((demand) => may(demand))) return key;
  const rights = rightsKeyOf(may);
  return rights && `as ${rights} ${key}`;
}
