import { formatGoDuration } from '@konsul/runtime/core/internal';

/** A duration in the form that people write: `10m` for `10m0s`. */
export function shortDuration(durationMs: number): string {
  return formatGoDuration(durationMs * 1e6)
    .replace(/(?<=[hm])0s$/, '')
    .replace(/(?<=h)0m$/, '');
}
