import type { Cancel, CancelSignal, Clock } from '@konsul/runtime';
import type { CancelWatch, WaitableWatchSet } from '../../store/watch-set.js';
import { AnswerCache, type Cacheable } from '../cache/answer-cache.js';
import type { Call } from '../call.js';
import type { Crowd } from '../crowd.js';
import type { SharedEndpoint } from '../endpoint.js';
import { cancelled, type WaitingWorld } from '../local-read.js';
import type { ServerRole } from '../server-role.js';
import { type PartOptions, partOptionsOf } from '../show-answer.js';
import { type CutList, cutList } from './cut-list.js';
import { Pace } from './pace.js';
import { latin1 } from './wire.js';

export const LISTS_BYTES_MAX = 134_217_728;
/** The memory of a list besides its items: its watches and entries in maps. */
const OVERHEAD_BYTES = 4000;
/** An outdated version lends its parts to the next cut for this long. It keeps deleted rows in memory. */
export const OUTDATED_MS_MAX = 10_000;

/**
 * A list between two changes. A watch tells when it ends, since an index can stand for two different
 * lists: it goes back after a restore, and when tombstones are deleted.
 */
class Version implements Cacheable {
  isCurrent = true;
  bytes = 0;
  /** Undefined while it is being cut, and if it is too long. */
  list: CutList | undefined;
  readonly #cancelWatch: CancelWatch;
  #startTimer: (() => Cancel) | undefined;
  #cancelTimer: Cancel | undefined;

  constructor(watch: WaitableWatchSet) {
    this.#cancelWatch = watch.onFire(() => {
      this.isCurrent = false;
      this.#cancelTimer = this.#startTimer?.();
    });
  }

  fill(key: string, list: CutList | undefined): void {
    this.list = list;
    // The weight counts twice: for the encoded bytes, and for rows that the state has dropped.
    this.bytes = OVERHEAD_BYTES + key.length + 2 * (list?.weight ?? 0);
    for (const part of list?.parts ?? []) part.retain();
  }

  /** Calls `drop` some time after the list has changed, unless this version is released before. */
  expire(clock: Clock, drop: () => void): void {
    this.#startTimer = () => clock.schedule(clock.nowMs() + OUTDATED_MS_MAX, drop);
    if (!this.isCurrent) this.#cancelTimer = this.#startTimer();
  }

  release(): void {
    this.#cancelTimer?.();
    this.#cancelWatch();
    for (const part of this.list?.parts ?? []) part.release();
  }
}

/** The callers that wait for one cut. Once all have left, no other may join. */
class Callers {
  readonly #signals: (CancelSignal | undefined)[];

  constructor(first: CancelSignal | undefined) {
    this.#signals = [first];
  }

  get aborted(): boolean {
    while (this.#signals.at(-1)?.aborted === true) this.#signals.pop();
    return this.#signals.length === 0;
  }

  join(signal: CancelSignal | undefined): boolean {
    return this.#signals.length > 0 && this.#signals.push(signal) > 0;
  }
}

interface Cut {
  readonly version: Version;
  readonly callers: Callers;
  readonly done: Promise<CutList | undefined>;
}

/** The long lists that a server has cut into parts. All callers share them, whatever their token. */
export class SharedLists {
  readonly #role: ServerRole;
  readonly #clock: Clock;
  readonly #crowd: Crowd;
  readonly #options: PartOptions;
  readonly #versions: AnswerCache<Version>;
  /** The newest cut under way for each list. */
  readonly #cuts = new Map<string, Cut>();

  constructor(
    role: ServerRole,
    { clock, crowd }: Pick<WaitingWorld, 'clock' | 'crowd'>,
    options: PartOptions,
    bytesMax: number = LISTS_BYTES_MAX,
  ) {
    this.#role = role;
    this.#clock = clock;
    this.#crowd = crowd;
    this.#options = options;
    this.#versions = new AnswerCache(bytesMax);
  }

  /** Whether a list is known to be long, so that nobody needs to read its beginning to find out. */
  isLong(call: Call): boolean {
    if (this.#versions.size + this.#cuts.size === 0) return false;
    const key = keyOf(call);
    const version = this.#cuts.get(key)?.version ?? this.#versions.find(key);
    if (version === undefined) return false;
    return version.isCurrent || (version.list?.weight ?? Infinity) >= this.#options.partWeightMax;
  }

  /** Whether an answer can be made without cutting a list from nothing. */
  isKnown(call: Call): boolean {
    const key = keyOf(call);
    return this.#cuts.has(key) || this.#versions.find(key)?.list !== undefined;
  }

  /**
   * Waits while an outdated version of a list is being cut. All callers that arrive meanwhile then
   * share the next cut, however often the list changes.
   */
  outdatedCut(call: Call): Promise<unknown> | undefined {
    const cut = this.#cuts.get(keyOf(call));
    // The failure of a cut is reported to its own callers.
    return cut?.version.isCurrent === false ? cut.done.catch(() => undefined) : undefined;
  }

  /** The list in the state at the time of this call; undefined if it is too long to be shared. */
  async present(endpoint: SharedEndpoint, call: Call): Promise<CutList | undefined> {
    const { signal } = call;
    const key = keyOf(call);
    const known = this.#versions.find(key);
    if (known?.isCurrent === true) return known.list;
    if (signal?.aborted) throw cancelled();
    const running = this.#cuts.get(key);
    const hasJoined = running?.version.isCurrent === true && running.callers.join(signal);
    const list = await (hasJoined ? running : this.#begin(endpoint, call, known?.list)).done;
    await this.#crowd.enter();
    if (signal?.aborted) throw cancelled();
    return list;
  }

  #begin(endpoint: SharedEndpoint, call: Call, former: CutList | undefined): Cut {
    const key = keyOf(call);
    const watch = this.#role.createWatchSet('cache');
    const items = endpoint.read(this.#role.state, call.request, watch).value as Iterable<unknown>;
    const version = new Version(watch);
    const callers = new Callers(call.signal);
    // The next version of a known list goes ahead of all jobs, because many callers wait for it.
    // A job that can still be refused would end the cut for all of its callers.
    const isQueued = former === undefined && call.job?.isAdmitted === true;
    const options = isQueued ? partOptionsOf(call, this.#options) : this.#options;
    const pace = new Pace(options, callers);
    const { partWeightMax } = this.#options;
    const end = (): boolean => this.#cuts.get(key)?.version === version && this.#cuts.delete(key);
    const done = cutList(items, { endpoint, former, partWeightMax, pace }).then(
      (list) => {
        version.fill(key, list);
        const isNewest = end();
        if (isNewest) this.#keep(key, version);
        else version.release();
        return list;
      },
      (error: unknown) => {
        end();
        version.release();
        throw error;
      },
    );
    const cut = { version, callers, done };
    this.#cuts.set(key, cut);
    return cut;
  }

  /** Apart from `#begin`, so that the callback keeps none of that method's variables in memory. */
  #keep(key: string, version: Version): void {
    if (!this.#versions.keep(key, version)) return;
    version.expire(this.#clock, () => this.#versions.drop(key, version));
  }
}

function keyOf({ endpoint, body }: Call): string {
  return `${endpoint.name} ${latin1(body)}`;
}
