import { invariant } from '@konsul/runtime/core/internal';
import { type Entry, entryBytes } from './entry.js';
import type { TermRuns } from './term-runs.js';

/**
 * Eviction shrinks the entries in memory to this fraction of their byte limit, so that it happens
 * rarely and in bulk.
 */
const evictionTargetRatio = 0.75;

/**
 * A server's own log as the core sees it: the term of every entry, the newest entries themselves,
 * and how much of it is durable.
 *
 * Invariant: `durableIndex` <= `writingIndex` <= `lastIndex`. Only truncation and a reset lower
 * them. Entries after `writingIndex` go into the next disk write. Entries older than the window in
 * memory are read from disk when needed.
 */
export class RaftLog {
  readonly #terms: TermRuns;
  /**
   * The window (the entries in memory): `#entries[0]` has index `#windowFirstIndex`. Invariant: it
   * reaches `lastIndex` without a gap, and evicts no entry before it is durable.
   */
  #entries: Entry[] = [];
  #windowFirstIndex: number;
  /** Invariant: the sum of `entryBytes` over `#entries`. */
  #windowBytes = 0;
  #durableIndex: number;
  #writingIndex: number;
  /**
   * True from a reset of the log until a disk write includes that reset. A write in progress
   * meanwhile belongs to the old log.
   */
  #isResetUnwritten = false;

  /** Starts from a log that is entirely durable, with none of its entries in memory. */
  constructor(terms: TermRuns) {
    this.#terms = terms;
    this.#windowFirstIndex = terms.lastIndex + 1;
    this.#durableIndex = terms.lastIndex;
    this.#writingIndex = terms.lastIndex;
  }

  /** The index before the first retained entry. */
  get baseIndex(): number {
    return this.#terms.baseIndex;
  }

  get lastIndex(): number {
    return this.#terms.lastIndex;
  }

  get lastTerm(): number {
    return this.#terms.lastTerm;
  }

  /** The log on disk equals this log up to here. */
  get durableIndex(): number {
    return this.#durableIndex;
  }

  /** Bytes of the entries in memory. */
  get windowBytes(): number {
    return this.#windowBytes;
  }

  /** True while entries wait to be given to the disk. */
  get hasUnwritten(): boolean {
    return this.#writingIndex < this.lastIndex;
  }

  termAt(index: number): number | undefined {
    return this.#terms.termAt(index);
  }

  highestIndexOfTermAtMost(index: number, term: number): number {
    return this.#terms.highestIndexOfTermAtMost(index, term);
  }

  /** Adds entries after the last one. */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      // Build the error message only when the check fails: it costs more than the rest of the loop.
      if (entry.index !== this.lastIndex + 1) {
        invariant(false, `entry ${entry.index} after ${this.lastIndex}`);
      }
      this.#terms.append(entry.term);
      this.#entries.push(entry);
      this.#windowBytes += entryBytes(entry);
    }
  }

  /**
   * Removes all entries at and after `index`. If they are being written, they do not count as
   * durable when that write finishes.
   */
  truncateFrom(index: number): void {
    for (;;) {
      const entry = this.#entries.at(-1);
      if (entry === undefined || entry.index < index) break;
      this.#entries.pop();
      this.#windowBytes -= entryBytes(entry);
    }
    this.#terms.truncateFrom(index);
    this.#windowFirstIndex = Math.min(this.#windowFirstIndex, index);
    this.#durableIndex = Math.min(this.#durableIndex, index - 1);
    this.#writingIndex = Math.min(this.#writingIndex, index - 1);
  }

  /** Returns the entries for the next disk write and marks them as being written. */
  takeUnwritten(): readonly Entry[] {
    const entries = this.hasUnwritten ? this.#window(this.#writingIndex + 1, this.lastIndex) : [];
    this.#writingIndex = this.lastIndex;
    this.#isResetUnwritten = false;
    return entries;
  }

  /**
   * Marks the entries of the finished write as durable, except those that were replaced meanwhile.
   */
  markWrittenDurable(): void {
    if (this.#isResetUnwritten) return;
    this.#durableIndex = this.#writingIndex;
  }

  /**
   * Entries `fromIndex` to `toIndex`, at most `maxBytes` of them but always at least one.
   *
   * @returns undefined when `fromIndex` is no longer in memory.
   */
  slice(range: { fromIndex: number; toIndex: number; maxBytes: number }): Entry[] | undefined {
    const { fromIndex, maxBytes } = range;
    if (fromIndex < this.#windowFirstIndex) return undefined;
    const toIndex = Math.min(range.toIndex, this.lastIndex);
    let endIndex = fromIndex - 1;
    let bytes = 0;
    while (endIndex < toIndex) {
      const entry = this.#entries[endIndex + 1 - this.#windowFirstIndex];
      if (entry === undefined) break;
      bytes += entryBytes(entry);
      if (bytes > maxBytes && endIndex >= fromIndex) break;
      endIndex += 1;
    }
    return this.#window(fromIndex, endIndex);
  }

  /**
   * If the entries in memory exceed `bytesMax`, drops the oldest until they are somewhat below that
   * limit. Only durable entries up to `throughIndex` may be dropped.
   */
  evict(throughIndex: number, bytesMax: number): void {
    if (this.#windowBytes <= bytesMax) return;
    const evictableIndex = Math.min(throughIndex, this.#durableIndex);
    const bytesTarget = bytesMax * evictionTargetRatio;
    let bytes = this.#windowBytes;
    let count = 0;
    for (const entry of this.#entries) {
      if (bytes <= bytesTarget || entry.index > evictableIndex) break;
      bytes -= entryBytes(entry);
      count += 1;
    }
    this.#removeFirst(count, this.#windowBytes - bytes);
  }

  /** Forgets entries up to and including `index`; the disk may drop them too. */
  compactThrough(index: number): void {
    this.#terms.compactThrough(index);
    if (index < this.#windowFirstIndex) return;
    let count = 0;
    let bytes = 0;
    for (const entry of this.#entries) {
      if (entry.index > index) break;
      bytes += entryBytes(entry);
      count += 1;
    }
    this.#removeFirst(count, bytes);
    this.#windowFirstIndex = index + 1;
  }

  /**
   * Empties the log, which then continues after a snapshot. Nothing counts as durable until the
   * next write has finished.
   */
  reset(index: number, term: number): void {
    this.#terms.reset(index, term);
    this.#entries = [];
    this.#windowBytes = 0;
    this.#windowFirstIndex = index + 1;
    this.#durableIndex = 0;
    this.#writingIndex = index;
    this.#isResetUnwritten = true;
  }

  #window(fromIndex: number, toIndex: number): Entry[] {
    const first = this.#windowFirstIndex;
    return this.#entries.slice(fromIndex - first, toIndex + 1 - first);
  }

  #removeFirst(count: number, bytes: number): void {
    this.#entries = this.#entries.slice(count);
    this.#windowBytes -= bytes;
    this.#windowFirstIndex += count;
  }
}
