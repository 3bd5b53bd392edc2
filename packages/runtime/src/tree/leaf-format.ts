/** A key and its value. `key` may be computed on demand, so do not copy an entry with a spread. */
export interface TreeEntry<Value> {
  readonly key: string;
  readonly value: Value;
}

/** The item's key is lower. The results of {@link LeafFormat.compare} ascend with the item. */
export const BELOW = -1;
/** The keys are equal. */
export const EQUAL = 0;
/** The item's key is longer than the other key, and begins with it. */
export const EXTENDS = 1;
/** The item's key is higher, and does not begin with the other key. */
export const ABOVE = 2;

/** Says which item a leaf holds for a row, and how the row's key is found from that item. */
export interface LeafFormat<Value, Item = unknown> {
  itemOf(key: string, value: Value): Item;
  keyOf(item: Item): string;
  rowOf(item: Item): Value;
  entryOf(item: Item): TreeEntry<Value>;
  /** Places an item relative to a key. */
  compare(item: Item, key: string): number;
  /** The position of the first of these sorted items whose key is `key` or above. */
  search(items: readonly Item[], key: string): number;
  /** Whether the key of `item` is lower than that of `other`, for keys that are costly to build. */
  precedes?(item: Item, other: Item): boolean;
}

/** Places the key of an item relative to another key. */
export function compareKeys(own: string, key: string): number {
  if (own === key) return EQUAL;
  if (own < key) return BELOW;
  return own.startsWith(key) ? EXTENDS : ABOVE;
}

function searchKeys(items: readonly { readonly key: string }[], key: string): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((items[middle] as { readonly key: string }).key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Leaves hold each row together with its key. This suits any key, and several keys for a row. */
export class StoredKeys<Value> implements LeafFormat<Value, TreeEntry<Value>> {
  itemOf(key: string, value: Value): TreeEntry<Value> {
    return { key, value };
  }

  keyOf(entry: TreeEntry<Value>): string {
    return entry.key;
  }

  rowOf(entry: TreeEntry<Value>): Value {
    return entry.value;
  }

  entryOf(entry: TreeEntry<Value>): TreeEntry<Value> {
    return entry;
  }

  compare(entry: TreeEntry<Value>, key: string): number {
    return compareKeys(entry.key, key);
  }

  search(entries: readonly TreeEntry<Value>[], key: string): number {
    return searchKeys(entries, key);
  }
}

/** Leaves hold only rows, whose field `key` is their key. */
export class OwnKeys<Value extends { readonly key: string }> implements LeafFormat<Value, Value> {
  itemOf(_key: string, row: Value): Value {
    return row;
  }

  keyOf(row: Value): string {
    return row.key;
  }

  rowOf(row: Value): Value {
    return row;
  }

  entryOf(row: Value): TreeEntry<Value> {
    return { key: row.key, value: row };
  }

  compare(row: Value, key: string): number {
    return compareKeys(row.key, key);
  }

  search(rows: readonly Value[], key: string): number {
    return searchKeys(rows, key);
  }
}
