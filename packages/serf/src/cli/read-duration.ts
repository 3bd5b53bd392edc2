import { parseGoDurationMs } from '@konsul/runtime/internal';

/** Parses a duration as Go writes it. @returns milliseconds; undefined for a negative or invalid one. */
export function readDurationMs(text: string): number | undefined {
  const durationMs = parseGoDurationMs(text);
  return durationMs === undefined || durationMs < 0 ? undefined : durationMs;
}
