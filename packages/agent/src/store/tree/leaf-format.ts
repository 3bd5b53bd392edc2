import { type ByteString, tableKey } from '../byte-string.js';

/** A key and its value. `key` may be computed on demand, so do not copy an entry with a spread. */
export interface TreeEntry<Value> {
  readonly key: ByteString;
  readonly value: Value;
}

/** The results of {@link LeafFormat.compare}, which ascend with the item. */
export const BELOW = -1;
export const EQUAL = 0;
/** The item's key is longer than the other key, and begins with it. */
export const EXTENDS = 1;
export const ABOVE = 2;

/** Says which item a leaf holds for a row, and how the row's key is found from that item. */
export interface LeafFormat<Value, Item = unknown> {
  itemOf(key: ByteString, value: Value): Item;
  keyOf(item: Item): ByteString;
  rowOf(item: Item): Value;
  entryOf(item: Item): TreeEntry<Value>;
  /** Places an item relative to a key. */
  compare(item: Item, key: ByteString): number;
  /** Whether an item's key is lower than `key`. This may be cheaper than {@link compare}. */
  isBelow(item: Item, key: ByteString): boolean;
}

/** The names of the fields that hold a text. */
export type TextField<Value> = {
  [Name in keyof Value]-?: Value[Name] extends string ? Name : never;
}[keyof Value] &
  string;

type Texts = Readonly<Record<string, string>>;

function compareKeys(own: ByteString, key: ByteString): number {
  if (own === key) return EQUAL;
  if (own < key) return BELOW;
  return own.startsWith(key) ? EXTENDS : ABOVE;
}

/** Leaves hold each row together with its key. This suits any key, and several keys for a row. */
export class StoredKeys<Value> implements LeafFormat<Value, TreeEntry<Value>> {
  itemOf(key: ByteString, value: Value): TreeEntry<Value> {
    return { key, value };
  }

  keyOf(entry: TreeEntry<Value>): ByteString {
    return entry.key;
  }

  rowOf(entry: TreeEntry<Value>): Value {
    return entry.value;
  }

  entryOf(entry: TreeEntry<Value>): TreeEntry<Value> {
    return entry;
  }

  compare(entry: TreeEntry<Value>, key: ByteString): number {
    return compareKeys(entry.key, key);
  }

  isBelow(entry: TreeEntry<Value>, key: ByteString): boolean {
    return entry.key < key;
  }
}

/** Leaves hold only rows, whose field `key` is their key. */
export class OwnKeys<Value extends { readonly key: ByteString }>
  implements LeafFormat<Value, Value>
{
  itemOf(_key: ByteString, row: Value): Value {
    return row;
  }

  keyOf(row: Value): ByteString {
    return row.key;
  }

  rowOf(row: Value): Value {
    return row;
  }

  entryOf(row: Value): TreeEntry<Value> {
    return { key: row.key, value: row };
  }

  compare(row: Value, key: ByteString): number {
    return compareKeys(row.key, key);
  }

  isBelow(row: Value, key: ByteString): boolean {
    return row.key < key;
  }
}

/** Leaves hold only rows. A key is the `tableKey` of some fields, and a search does not build it. */
export class FieldKeys<Value> implements LeafFormat<Value, Value> {
  readonly fields: readonly string[];

  constructor(fields: readonly string[]) {
    this.fields = fields;
  }

  itemOf(_key: ByteString, row: Value): Value {
    return row;
  }

  keyOf(row: Value): ByteString {
    return tableKey(...this.fields.map((field) => (row as Texts)[field] as string));
  }

  rowOf(row: Value): Value {
    return row;
  }

  entryOf(row: Value): TreeEntry<Value> {
    return new FieldEntry(row, this);
  }

  compare(row: Value, key: ByteString): number {
    const { fields } = this;
    let at = 0;
    for (let place = 0; place < fields.length; place += 1) {
      const name = (row as Texts)[fields[place] as string] as string;
      const length = Math.min(name.length, key.length - at);
      for (let own = 0; own < length; own += 1) {
        const code = name.charCodeAt(own);
        if (code > 0x7f) return compareKeys(this.keyOf(row), key);
        const difference = folded(code) - key.charCodeAt(at + own);
        if (difference !== 0) return difference < 0 ? BELOW : ABOVE;
      }
      at += length;
      if (at === key.length) return EXTENDS;
      if (key.charCodeAt(at) !== 0) return BELOW;
      at += 1;
    }
    return at === key.length ? EQUAL : BELOW;
  }

  isBelow(row: Value, key: ByteString): boolean {
    return this.compare(row, key) === BELOW;
  }

  /** Whether the key of `row` is lower than that of `other`. */
  precedes(row: Value, other: Value): boolean {
    for (const field of this.fields) {
      const left = (row as Texts)[field] as string;
      const right = (other as Texts)[field] as string;
      if (left === right) continue;
      for (let at = 0; at < left.length || at < right.length; at += 1) {
        const one = at < left.length ? folded(left.charCodeAt(at)) : 0;
        const two = at < right.length ? folded(right.charCodeAt(at)) : 0;
        if ((one | two) > 0x7f || (one | two) === 0) return this.isBelow(row, this.keyOf(other));
        if (one !== two) return one < two;
      }
    }
    return false;
  }
}

function folded(code: number): number {
  return code >= 65 && code <= 90 ? code + 32 : code;
}

/** Most readers need only the row, so the key is built when it is asked for. */
class FieldEntry<Value> implements TreeEntry<Value> {
  declare readonly value: Value;
  declare readonly format: FieldKeys<Value>;

  constructor(value: Value, format: FieldKeys<Value>) {
    this.value = value;
    this.format = format;
  }

  get key(): ByteString {
    return this.format.keyOf(this.value);
  }
}
