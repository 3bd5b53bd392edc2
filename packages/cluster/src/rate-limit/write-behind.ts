import { isClusterError } from '../errors.js';
import { sleep } from '../node/waiting.js';
import { Deadline } from '../store/api/deadline.js';
import type { MapCalls } from '../store/api/store.js';
import type { Counter, Counters } from '../store/maps/counters.js';
import type { WaitOptions } from '../wait-options.js';
import { type Counts, ExactCounts } from './exact-counts.js';

/** Hits wait this long for their write, and a key's first count may be this old. */
const DELAY_MS = 250;
const COPY_AGE_MS = 1_000;
/** Neither is more than this share of the window. */
const WINDOW_SHARE = 0.1;
/** The keys that are written at once. */
const SLICE_COUNT = 512;
/** The memory of all tallies. Further keys are counted exactly. */
const BYTES_MAX = 8 * 2 ** 20;
const TALLY_BYTES = 200;

export interface WriteBehindParts {
  readonly map: MapCalls<number>;
  readonly counters: Counters;
  readonly limits: WaitOptions;
  /** The most hits of a key that are answered and not known to be written. */
  readonly excess: number;
  /** Gets the error of a write for which no request waits. */
  readonly onFailure: (error: unknown) => void;
}

/** This process's knowledge of one key in one window. */
interface Tally {
  readonly key: string;
  readonly windowMs: number;
  endMs: number;
  /** The store's count at the last read or write. It includes none of the hits below. */
  stored: number;
  /** Answered hits that no write holds. */
  unsent: number;
  /** Answered hits whose write is open. */
  sent: number;
  /** Answered hits whose write may have run. A second write could count them twice. */
  doubtful: number;
  /** Hits that wait for their own write. */
  waiting: number;
}

/**
 * Answers up to `excess` hits of a key before their write. Each write brings back the store's count, so
 * after its first write that passes a limit, a process reports only counts above that limit. It thus admits
 * at most `excess` hits too many, whatever the limit is, and however stale its copy.
 */
export class WriteBehind implements Counts {
  readonly #parts: WriteBehindParts;
  readonly #exact: ExactCounts;
  /** A tally is dropped once all its hits are written, since the next read sees those writes. */
  readonly #tallies = new Map<string, Tally>();
  #bytes = 0;
  #isFlushing = false;

  constructor(parts: WriteBehindParts) {
    this.#parts = parts;
    this.#exact = new ExactCounts(parts.map, parts.limits);
  }

  async hit(key: string, windowMs: number): Promise<Counter> {
    const { counters, limits, excess } = this.#parts;
    const deadline = new Deadline(counters.clock, limits);
    let tally = this.#living(key);
    if (tally === undefined && this.#takesKeys) {
      const maxAgeMs = Math.min(COPY_AGE_MS, WINDOW_SHARE * windowMs);
      const found = await counters.read(key, { maxAgeMs, ...limits });
      tally = this.#living(key) ?? this.#add(key, windowMs, found);
    }
    if (tally === undefined) return this.#exact.hit(key, windowMs, deadline.rest);
    if (unconfirmedOf(tally) >= excess || counters.closing.aborted)
      return this.#writeFirst(tally, deadline);
    tally.unsent += 1;
    const count = tally.stored + tally.unsent + tally.sent + tally.waiting;
    // The other half lets a steady caller go on during the write.
    if (2 * tally.unsent >= excess && tally.sent === 0) void this.#send(tally);
    return { count, leftMs: this.#leftMs(tally) };
  }

  get(key: string): Promise<Counter | undefined> {
    const tally = this.#living(key);
    if (tally !== undefined) void this.#send(tally);
    return this.#exact.get(key);
  }

  async takeBack(key: string): Promise<void> {
    const tally = this.#living(key);
    if (tally !== undefined && tally.unsent > 0) tally.unsent -= 1;
    else if (tally !== undefined && tally.doubtful > 0) tally.doubtful -= 1;
    else {
      const before = tally?.stored;
      const left = await this.#exact.takeBack(key);
      // A write may have brought a newer count.
      if (tally !== undefined && tally.stored === before) tally.stored = left;
    }
  }

  async reset(key: string): Promise<void> {
    this.#drop(key);
    await this.#exact.reset(key);
    // A hit may have read the old count meanwhile.
    this.#drop(key);
  }

  async resetAll(prefix: string): Promise<void> {
    for (const key of this.#tallies.keys()) this.#drop(key);
    await this.#exact.resetAll(prefix);
    for (const key of this.#tallies.keys()) this.#drop(key);
  }

  get #takesKeys(): boolean {
    return this.#bytes < BYTES_MAX && !this.#parts.counters.closing.aborted;
  }

  #leftMs({ endMs }: Tally): number {
    return Math.max(0, endMs - this.#parts.counters.clock.nowMs());
  }

  /** The unsent hits of a window that has ended are dropped, so that they begin no new one. */
  #living(key: string): Tally | undefined {
    const tally = this.#tallies.get(key);
    if (tally === undefined || this.#leftMs(tally) > 0) return tally;
    this.#drop(key);
    return undefined;
  }

  #add(key: string, windowMs: number, found: Counter | undefined): Tally | undefined {
    if (!this.#takesKeys) return undefined;
    const endMs = this.#endOf(found?.leftMs ?? windowMs);
    const stored = found?.count ?? 0;
    const tally = { key, windowMs, endMs, stored, unsent: 0, sent: 0, doubtful: 0, waiting: 0 };
    this.#tallies.set(key, tally);
    this.#bytes += bytesOf(key);
    if (!this.#isFlushing) void this.#keepFlushing(delayOf(tally));
    return tally;
  }

  /** A key still lives in its last millisecond. */
  #endOf(leftMs: number): number {
    return this.#parts.counters.clock.nowMs() + leftMs + 1;
  }

  #drop(key: string): void {
    if (this.#tallies.delete(key)) this.#bytes -= bytesOf(key);
  }

  async #writeFirst(tally: Tally, deadline: Deadline): Promise<Counter> {
    void this.#send(tally);
    const count = await this.#write(tally, 'waiting', 1, deadline.rest);
    await this.#readEnd(tally, deadline.rest);
    return { count, leftMs: this.#leftMs(tally) };
  }

  /**
   * Writes the unsent hits, and tells whether that worked.
   *
   * @param mayDrop - false for a busy key, whose next hit would have to read the count again.
   */
  async #send(tally: Tally, mayDrop = false): Promise<boolean> {
    const by = tally.unsent;
    if (by === 0) return true;
    tally.unsent = 0;
    try {
      await this.#parts.counters.outsideLocks(() => this.#write(tally, 'sent', by, {}));
      if (!mayDrop || !isSettled(tally)) await this.#readEnd(tally, {});
      else if (this.#tallies.get(tally.key) === tally) this.#drop(tally.key);
      return true;
    } catch (error) {
      this.#parts.onFailure(error);
      return false;
    }
  }

  async #write(
    tally: Tally,
    kind: 'sent' | 'waiting',
    by: number,
    limits: WaitOptions,
  ): Promise<number> {
    // A new window counts from its first hit. A late write must not begin a short one, with a fresh limit.
    const ageMs = tally.windowMs - this.#leftMs(tally);
    const isFirst = tally.stored === 0 && ageMs > 0 && ageMs <= 2 * delayOf(tally);
    const ttlMs = tally.windowMs - (isFirst ? Math.floor(ageMs) : 0);
    tally[kind] += by;
    try {
      tally.stored = await this.#parts.map.increment(tally.key, { by, ttlMs, ...limits });
      return tally.stored;
    } catch (error) {
      const mayHaveRun = !isClusterError(error) || error.mayHaveRun;
      if (kind === 'sent') tally[mayHaveRun ? 'doubtful' : 'unsent'] += by;
      throw error;
    } finally {
      tally[kind] -= by;
    }
  }

  /** Another process may have begun the window that a write has met, and that one may have ended since. */
  async #readEnd(tally: Tally, limits: WaitOptions): Promise<void> {
    const found = await this.#parts.counters.readWritten(tally.key, limits);
    const isLater = found !== undefined && found.leftMs > this.#leftMs(tally) + tally.windowMs / 2;
    if (found === undefined || (isLater && found.count < tally.stored)) tally.endMs = 0;
    else tally.endMs = this.#endOf(found.leftMs);
  }

  async #keepFlushing(delayMs: number): Promise<void> {
    const { clock, closing } = this.#parts.counters;
    this.#isFlushing = true;
    // `close` waits only if it finds an open write, so this one must begin at once.
    const flushNow = (): void => void this.#flush();
    closing.addEventListener('abort', flushNow);
    while (this.#tallies.size > 0 && !closing.aborted) {
      await sleep(clock, delayMs, closing);
      await this.#flush();
    }
    closing.removeEventListener('abort', flushNow);
    this.#isFlushing = false;
  }

  /** Ends at a slice that fails whole, so that a full store is not asked for all keys each time. */
  async #flush(): Promise<void> {
    const keys = [...this.#tallies.keys()];
    for (let at = 0; at < keys.length; at += SLICE_COUNT) {
      // Neighbours share pages of the store's trees.
      const slice = keys.slice(at, at + SLICE_COUNT).sort();
      const writes = slice.flatMap((key) => this.#flushKey(key) ?? []);
      const hasFailed = writes.length > 0 && !(await Promise.all(writes)).includes(true);
      if (hasFailed && !this.#parts.counters.closing.aborted) return;
    }
  }

  #flushKey(key: string): Promise<boolean> | undefined {
    const tally = this.#living(key);
    if (tally !== undefined && isSettled(tally)) this.#drop(key);
    if (tally === undefined || tally.unsent === 0) return undefined;
    // If the write fails, the other keys come first next time.
    this.#tallies.delete(key);
    this.#tallies.set(key, tally);
    return this.#send(tally, true);
  }
}

function unconfirmedOf({ unsent, sent, doubtful }: Tally): number {
  return unsent + sent + doubtful;
}

function isSettled(tally: Tally): boolean {
  return unconfirmedOf(tally) + tally.waiting === 0;
}

function delayOf({ windowMs }: Tally): number {
  return Math.min(DELAY_MS, WINDOW_SHARE * windowMs);
}

function bytesOf(key: string): number {
  return TALLY_BYTES + 2 * key.length;
}
