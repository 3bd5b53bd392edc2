import { type Clock, TokenBucket } from '@konsul/runtime/internal';

/** A limit for events. A rate of 0 or less means no limit. */
export interface Rate {
  readonly perSecond: number;
  readonly burst: number;
}

/**
 * Makes a rate limiter whose rate may change at run time. After a change, its token bucket is full
 * again.
 *
 * @returns a function that takes one token, and returns false if none is left.
 */
export function createLiveBucket(rateOf: () => Rate, clock: Clock): () => boolean {
  let rate: Rate = { perSecond: 0, burst: 0 };
  let bucket: TokenBucket | undefined;
  return () => {
    const { perSecond, burst } = rateOf();
    if (perSecond !== rate.perSecond || burst !== rate.burst) {
      rate = { perSecond, burst };
      // A bucket that holds only a part of a token would refuse everything.
      const capacityCount = burst > 0 ? Math.max(1, burst) : 0;
      const size = { capacityCount, refillMs: 1000 / perSecond, nowMs: clock.nowMs() };
      bucket = perSecond > 0 ? new TokenBucket(size) : undefined;
    }
    return bucket?.take(clock.nowMs()) ?? true;
  };
}
