import { formatGoDuration } from '@konsul/runtime/core/internal';
import type { TokenDefinition } from './model.js';

export const LIFETIME_MIN_MS: number = 60_000;
export const LIFETIME_MAX_MS: number = 24 * 3_600_000;

/** Returns the reason why a token cannot have this lifetime, or undefined if it can. */
export function lifetimeProblem({
  createTimeMs,
  expirationTimeMs,
}: Pick<TokenDefinition, 'createTimeMs' | 'expirationTimeMs'>): string | undefined {
  if (expirationTimeMs === 0) return undefined;
  const lifetimeMs = expirationTimeMs - createTimeMs;
  if (lifetimeMs < 0) return 'ExpirationTime cannot be before CreateTime';
  const was = `in the future (was ${durationText(lifetimeMs)})`;
  if (lifetimeMs > LIFETIME_MAX_MS) {
    return `ExpirationTime cannot be more than ${durationText(LIFETIME_MAX_MS)} ${was}`;
  }
  return lifetimeMs < LIFETIME_MIN_MS
    ? `ExpirationTime cannot be less than ${durationText(LIFETIME_MIN_MS)} ${was}`
    : undefined;
}

function durationText(ms: number): string {
  return formatGoDuration(ms * 1e6);
}
