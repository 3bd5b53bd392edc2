/**
 * A timer may be delayed so that several timers fire together. The delay is at most this fraction
 * of its remaining time, and at most 64 ms.
 */
const LATE_RATIO_MAX = 1 / 8;
export const SHARED_WAKE_LATE_MS_MAX = 64;

/**
 * Rounds a deadline up, so that timers with similar deadlines fire together. The result is a
 * multiple of 2^n milliseconds, for the largest n that keeps the delay within an eighth of the
 * remaining time and within 64 ms. A deadline less than 16 ms away is not changed.
 */
export function sharedWakeMs(deadlineMs: number, nowMs: number): number {
  const lateMsMax = Math.min(SHARED_WAKE_LATE_MS_MAX, (deadlineMs - nowMs) * LATE_RATIO_MAX);
  if (lateMsMax < 2) return deadlineMs;
  const beatMs = 2 ** Math.floor(Math.log2(lateMsMax));
  return Math.ceil(deadlineMs / beatMs) * beatMs;
}
