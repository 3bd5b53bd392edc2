import { covers, placeOf, type RunHistory } from './history.js';
import type { Item, ItemReader } from './item.js';
import { headIn } from './item-head.js';
import type { Version } from './version.js';

/**
 * Whether a datacenter has begun to copy a history that its present source does not know. A key
 * that it lacks may then have been removed by that copy, and not by a write.
 */
export function hasForeignCopy(own: RunHistory, source: RunHistory): boolean {
  return own.some(({ run, end }) => end === 0 && placeOf(source, run) < 0);
}

/** The newest write in a datacenter's history that its source never received, if there is one. */
export function newestLostWrite(own: RunHistory, source: RunHistory): Version | undefined {
  const ends = own.map(({ run, end }) => ({ run, index: end }));
  return ends.filter((end) => end.index > 0 && !covers(source, end)).at(-1);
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
  source: RunHistory,
  own: { readonly line: RunHistory; readonly items: ItemReader },
): readonly Item[] {
  const version = newestLostWrite(own.line, source);
  if (version === undefined || hasForeignCopy(own.line, source)) return items;
  const isDeletedHere = (item: Item): boolean =>
    item.value !== undefined &&
    covers(own.line, item.version) &&
    headIn(own.items, item.key) === undefined;
  return items.flatMap((item) =>
    isDeletedHere(item) ? [{ ...item, version, value: undefined }, item] : [item],
  );
}
