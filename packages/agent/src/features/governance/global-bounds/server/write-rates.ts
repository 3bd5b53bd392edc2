import { TokenBucket } from '@konsul/runtime/internal';

const SECOND_MS = 1000;

/**
 * A rate limit on the writes of each writer. A writer may use one second's allowance in a single
 * burst.
 */
export class WriteRates {
  #perSecond = 0;
  /**
   * The token buckets, by writer, that were used in the current one-second period, and in the one
   * before.
   */
  #recent: Map<string, TokenBucket> = new Map();
  #older: Map<string, TokenBucket> = new Map();
  #periodEndsAtMs = Number.NEGATIVE_INFINITY;

  /** The number of writers that are remembered. */
  get size(): number {
    return this.#recent.size + this.#older.size;
  }

  /** Takes one write from a writer's allowance; a rate of 0 is no limit. @returns false if none is left. */
  take(writer: string, perSecond: number, nowMs: number): boolean {
    if (perSecond !== this.#perSecond || nowMs >= this.#periodEndsAtMs) {
      // Forget buckets that were idle for a whole second: they are full again, like new ones.
      this.#older = perSecond === this.#perSecond ? this.#recent : new Map();
      this.#recent = new Map();
      this.#perSecond = perSecond;
      this.#periodEndsAtMs = nowMs + SECOND_MS;
    }
    if (perSecond === 0) return true;
    const bucket =
      this.#recent.get(writer) ??
      this.#older.get(writer) ??
      new TokenBucket({ capacityCount: perSecond, refillMs: SECOND_MS / perSecond, nowMs });
    this.#recent.set(writer, bucket);
    return bucket.take(nowMs);
  }
}
