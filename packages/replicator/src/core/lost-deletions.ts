import type { Item, ItemReader } from './item.js';
import { headIn } from './item-head.js';
import { covers, type Line, placeOf } from './line.js';
import type { Version } from './version.js';

/**
 * The newest write in a datacenter's history that its source never received. A key that the
 * datacenter lacks may have been deleted by such a write.
 *
 * @returns undefined if the source has all its writes. Also undefined if the datacenter has begun
 * to copy a history that the source does not know, since that copy may have removed the key.
 */
export function newestLostWrite(own: Line, source: Line): Version | undefined {
  let newest: Version | undefined;
  for (const { run, end } of own) {
    if (end === 0 && placeOf(source, run) < 0) return undefined;
    if (end > 0 && !covers(source, { run, index: end })) newest = { run, index: end };
  }
  return newest;
}

/**
 * Puts a tombstone before each of the source's items that was deleted here without one. This
 * datacenter once had an item whose version is in its history, so it must have deleted the item if
 * it lacks the key. The reducer then lists the deletion like any other that the source never had.
 *
 * Tombstones are missing after a large prefix was deleted, after they were reaped, and in a
 * secondary that learned of the deletion from a comparison.
 */
export function withLostDeletions(
  items: readonly Item[],
  source: Line,
  own: { readonly line: Line; readonly items: ItemReader },
): readonly Item[] {
  const version = newestLostWrite(own.line, source);
  if (version === undefined) return items;
  const isDeletedHere = (item: Item): boolean =>
    item.value !== undefined &&
    covers(own.line, item.version) &&
    headIn(own.items, item.key) === undefined;
  return items.flatMap((item) =>
    isDeletedHere(item) ? [{ ...item, version, value: undefined }, item] : [item],
  );
}
