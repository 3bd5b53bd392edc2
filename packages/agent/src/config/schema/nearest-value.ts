import { parseGoDurationMs } from '@konsul/runtime/internal';
import { durationOf, type SettingNotes } from '../setting-fields.js';
import { shortDuration } from './short-duration.js';

/**
 * Builds the function that replaces a number or duration beyond the bounds of a lenient setting. It
 * gives the nearest bound, or the default for 0, which is how Consul reads most of its zeros. It
 * gives undefined for a value that stays: one within the bounds, an unreadable one, or a negative
 * one that means nothing in Consul.
 */
export function nearestValue(
  isDuration: boolean,
  notes: SettingNotes,
): (input: unknown) => unknown {
  const { max = Number.POSITIVE_INFINITY } = notes;
  const min = isDuration ? durationOf(String(notes.min ?? 0)) : Number(notes.min ?? 0);
  const written = (bound: number): number | string => (isDuration ? shortDuration(bound) : bound);
  return (input) => {
    if (typeof input !== 'string' && typeof input !== 'number') return undefined;
    const text = String(input);
    if (notes.readsNegativeAsZero && /^-\d+$/.test(text)) return min === 0 ? 0 : notes.default;
    const value = isDuration ? parseGoDurationMs(text) : /^\d+$/.test(text) ? Number(text) : -1;
    if (value === undefined || value < 0) return undefined;
    if (value > max) return written(max);
    if (value >= min) return undefined;
    return value === 0 ? notes.default : written(min);
  };
}
