/**
 * The upper bound for the interval between two calls of `mark`. The interval is shorter if
 * tombstones have a short TTL.
 */
const GRANULARITY_MS_MAX = 30_000;

/**
 * Remembers when each log index was reached. Tombstones contain an index but no time, so this is
 * the only way to know their age. Only a leader uses the class. A new leader starts with no
 * records, so it keeps tombstones a little longer.
 */
export class TombstoneClock {
  readonly granularityMs: number;
  readonly #ttlMs: number;
  readonly #marks: { readonly atMs: number; readonly index: number }[] = [];

  constructor(ttlMs: number) {
    this.#ttlMs = ttlMs;
    this.granularityMs = Math.min(GRANULARITY_MS_MAX, Math.ceil(ttlMs / 5));
  }

  /** Records that the log has reached this index at this time. Call it once in each interval. */
  mark(index: number, nowMs: number): void {
    this.#marks.push({ atMs: nowMs, index });
  }

  /**
   * Returns the highest index that has become older than the TTL since the previous call, or
   * undefined if there is none.
   */
  expire(nowMs: number): number | undefined {
    let expired: number | undefined;
    while (this.#marks[0] !== undefined && this.#marks[0].atMs <= nowMs - this.#ttlMs) {
      expired = this.#marks.shift()?.index;
    }
    return expired;
  }
}
