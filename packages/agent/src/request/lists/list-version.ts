import type { Cancel, CancelSignal, Clock } from '@konsul/runtime';
import type { ChangeCursor } from '../../store/change-log.js';
import type { CancelWatch, WaitableWatchSet } from '../../store/watch-set.js';
import type { AclDemand } from '../access-rule.js';
import type { AnswerCache, Cacheable } from '../cache/answer-cache.js';
import type { ChunkedList } from './chunked-list.js';

/** An outdated version lends its parts to the next one for this long. It keeps deleted rows in memory. */
export const OUTDATED_MS_MAX = 10_000;
/** A list that sums up rows keeps none of them, and is often polled. */
const SUMMED_OUTDATED_MS_MAX = 300_000;
/**
 * A short list is kept this long, for callers that come together. It is quickly built again, and the
 * lists of names that nobody asks for any more would otherwise fill the cache.
 */
export const SHORT_MS_MAX = 10_000;
/** The memory of a list besides its items: its watches and entries in maps. */
const OVERHEAD_BYTES = 4000;

/**
 * A list between two changes. A watch tells when it ends, since an index can stand for two different
 * lists: it goes back after a restore, and when tombstones are deleted.
 */
export class ListVersion implements Cacheable {
  /** Higher for a later state. A selection has the number of the list that it was made from. */
  readonly number: number;
  isCurrent = true;
  /** Not set for a short list that was read from many rows, nor for a selection, which follows its list. */
  expiresIfShort = false;
  bytes = 0;
  /** Tells the states before and after a restore apart. */
  restoredIndex: number | undefined;
  /** Undefined while it is being built, and if it is too long. */
  list: ChunkedList | undefined;
  /** A caller with these rights may see every item. */
  demands: readonly AclDemand[] = [];
  /** The changes since it was current; undefined if they are not known. */
  changes: ChangeCursor | undefined;
  /** See `Memo`. */
  results: WeakMap<object, unknown> | undefined;
  readonly #outdatedMsMax: number;
  readonly #cancelWatch: CancelWatch;
  readonly #listeners = new Set<() => void>();
  #cancelExpiry: CancelWatch | undefined;
  #cancelTimer: Cancel | undefined;

  constructor(number: number, watch: Pick<WaitableWatchSet, 'onFire'>, isSummed: boolean = false) {
    this.number = number;
    this.#outdatedMsMax = isSummed ? SUMMED_OUTDATED_MS_MAX : OUTDATED_MS_MAX;
    this.#cancelWatch = watch.onFire((changes) => {
      if (!isSummed) this.changes = changes;
      this.#end();
    });
  }

  /** Calls back when this version is outdated or released. */
  onFire(callback: () => void): CancelWatch {
    if (this.isCurrent) this.#listeners.add(callback);
    else callback();
    return () => void this.#listeners.delete(callback);
  }

  /** Puts this version into the cache, until some time after it is outdated; a short one briefly. */
  keepIn(cache: AnswerCache<ListVersion>, key: string, clock: Clock): void {
    this.bytes += OVERHEAD_BYTES + key.length;
    if (!cache.keep(key, this)) return;
    const dropAfter = (delayMs: number): void => {
      this.#cancelTimer = clock.schedule(clock.nowMs() + delayMs, () => cache.drop(key, this));
    };
    if (this.expiresIfShort && this.list?.isShort === true) dropAfter(SHORT_MS_MAX);
    else this.#cancelExpiry = this.onFire(() => dropAfter(this.#outdatedMsMax));
  }

  release(): void {
    this.#cancelExpiry?.();
    this.#cancelTimer?.();
    this.#cancelWatch();
    this.changes = undefined;
    this.#end();
  }

  #end(): void {
    this.isCurrent = false;
    const listeners = [...this.#listeners];
    this.#listeners.clear();
    for (const listener of listeners) listener();
  }
}

/** The callers that wait for one piece of work. Once all have left, no other may join. */
export class Callers {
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

/** A version that is being built. */
export interface Build {
  readonly version: ListVersion;
  readonly callers: Callers;
  readonly done: Promise<ListVersion>;
}
