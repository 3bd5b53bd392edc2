/**
 * The next instant of a periodic schedule after `lastMs`. Missed instants are skipped, and the
 * phase is kept.
 */
export function nextBeatMs(lastMs: number, intervalMs: number, nowMs: number): number {
  const nextMs = lastMs + intervalMs;
  if (nextMs > nowMs) return nextMs;
  return nowMs + intervalMs - ((nowMs - lastMs) % intervalMs);
}
