import { digestOf } from './digest.js';
import { type Item, type ItemHead, type ItemReader, isSameItem } from './item.js';
import { isSameVersion } from './version.js';

/** The head of an item or tombstone: all of it except its value. */
export function headOf(item: Item): ItemHead {
  const { key, kind, version, value } = item;
  const bytes = value?.length ?? 0;
  return {
    key,
    kind,
    version,
    isDeleted: value === undefined,
    bytes,
    unreadBytes: bytes,
    digest: () => digestOf(item),
  };
}

/** Returns an item without its value. Falls back to `get` if the reader has no `head` method. */
export function headIn(reader: ItemReader, key: string): ItemHead | undefined {
  if (reader.head !== undefined) return reader.head(key);
  const item = reader.get(key);
  return item && headOf(item);
}

/**
 * Returns all items without their values. Falls back to `items` if the reader has no `heads`
 * method.
 */
export function* headsIn(reader: ItemReader, prefix?: string): Iterable<ItemHead> {
  if (reader.heads !== undefined) yield* reader.heads(prefix);
  else for (const item of reader.items(prefix)) yield headOf(item);
}

/** Whether a reader has exactly this item. The value is only read if the version is the same. */
export function hasItem(reader: ItemReader, item: Item): boolean {
  const head = headIn(reader, item.key);
  return (
    head !== undefined &&
    isSameVersion(head.version, item.version) &&
    isSameItem(reader.get(item.key), item)
  );
}
