import { type Rng, randomBetween } from './rng.js';

/** The bounds of a pause that grows with each failure. */
export interface Backoff {
  /** The pause after the first failure. */
  readonly minMs: number;
  readonly maxMs: number;
  /** Shortens the pause at random by up to half, so that callers do not return together. */
  readonly rng?: Rng;
}

/** The pause after a number of failures in a row. It doubles with each failure. */
export function backoffMs(failureCount: number, { minMs, maxMs, rng }: Backoff): number {
  // The power must stay finite, since 0 times infinity is no number.
  const pauseMs = Math.min(maxMs, minMs * 2 ** Math.min(failureCount - 1, 64));
  return rng === undefined ? pauseMs : randomBetween(rng, pauseMs / 2, pauseMs);
}
