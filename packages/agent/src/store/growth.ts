/**
 * The kind of memory that a command takes, which decides how long a leader accepts it while the
 * heaps of the servers fill.
 *
 * - `none`: it deletes rows, or replaces them within a fixed bound. It is always accepted.
 * - `reserve`: it adds small rows that running applications need, such as sessions.
 * - `data`: everything else. It is refused first.
 */
export type Growth = 'none' | 'reserve' | 'data';

/** The largest lock or result of a check that does not count as data. */
export const SMALL_ROW_BYTES = 16_384;

/** The growth of a command that has several parts. */
export function largestGrowth(parts: readonly Growth[]): Growth {
  if (parts.includes('data')) return 'data';
  return parts.includes('reserve') ? 'reserve' : 'none';
}
