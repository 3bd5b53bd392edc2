import type { Item, ItemReader } from './item.js';
import { headIn } from './item-head.js';

/**
 * Maximum size of the values that one log entry may rewrite or set aside. Each server needs a few
 * milliseconds for it.
 */
const ENTRY_BYTES_MAX = 1_048_576;

/**
 * Counts how many of these keys, from the first, one log entry may change. The count is at least
 * one, and is limited by `countMax` and by the size of their current or new values.
 *
 * @param written - the new items, in the order of the keys.
 */
export function countForEntry(
  reader: ItemReader,
  keys: readonly string[],
  countMax: number,
  written: readonly Item[] = [],
): number {
  let bytes = 0;
  for (const [place, key] of keys.entries()) {
    if (place >= countMax) return place;
    bytes += Math.max(headIn(reader, key)?.bytes ?? 0, written[place]?.value?.length ?? 0);
    if (place > 0 && bytes > ENTRY_BYTES_MAX) return place;
  }
  return keys.length;
}
