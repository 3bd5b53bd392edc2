import {
  ABOVE,
  BELOW,
  compareKeys,
  EQUAL,
  EXTENDS,
  type LeafFormat,
  type TreeEntry,
} from '@konsul/runtime/tree/internal';
import { type ByteString, foldCode, tableKey } from './byte-string.js';

/** The names of the fields that hold a text. */
export type TextField<Value> = {
  [Name in keyof Value]-?: Value[Name] extends string ? Name : never;
}[keyof Value] &
  string;

type Texts = Readonly<Record<string, string>>;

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
    return this.#compareFrom(row, key, 0, 0);
  }

  search(rows: readonly Value[], key: ByteString): number {
    const field = this.fields[0] as string;
    // Neighbours mostly share their first name, which then needs to be compared only once.
    let name: string | undefined;
    let nameOrder = EQUAL;
    let low = 0;
    let high = rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      const row = rows[middle] as Value;
      const own = (row as Texts)[field] as string;
      if (own !== name) nameOrder = compareName(own, key, 0);
      name = own;
      let order = nameOrder;
      if (order === EQUAL) order = this.#compareFrom(row, key, 1, own.length + 1);
      else if (order === NOT_ASCII) order = compareKeys(this.keyOf(row), key);
      if (order === BELOW) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Compares the fields from `first` on with the key's bytes from `start` on. */
  #compareFrom(row: Value, key: ByteString, first: number, start: number): number {
    const { fields } = this;
    let at = start;
    for (let place = first; place < fields.length; place += 1) {
      const name = (row as Texts)[fields[place] as string] as string;
      const order = compareName(name, key, at);
      if (order === NOT_ASCII) return compareKeys(this.keyOf(row), key);
      if (order !== EQUAL) return order;
      at += name.length + 1;
    }
    return at === key.length ? EQUAL : BELOW;
  }

  /** Whether the key of `row` is lower than that of `other`. */
  precedes(row: Value, other: Value): boolean {
    for (const field of this.fields) {
      const left = (row as Texts)[field] as string;
      const right = (other as Texts)[field] as string;
      if (left === right) continue;
      for (let at = 0; at < left.length || at < right.length; at += 1) {
        const one = at < left.length ? foldCode(left.charCodeAt(at)) : 0;
        const two = at < right.length ? foldCode(right.charCodeAt(at)) : 0;
        if ((one | two) > 0x7f || (one | two) === 0) return this.keyOf(row) < this.keyOf(other);
        if (one !== two) return one < two;
      }
    }
    return false;
  }
}

/** The order depends on a character that must first be converted to bytes. */
const NOT_ASCII = 3;

/** Compares a name and the NUL after it with as many bytes of a key, from `start` on. */
function compareName(name: string, key: ByteString, start: number): number {
  const length = Math.min(name.length, key.length - start);
  for (let at = 0; at < length; at += 1) {
    const code = name.charCodeAt(at);
    if (code > 0x7f) return NOT_ASCII;
    const difference = foldCode(code) - key.charCodeAt(start + at);
    if (difference !== 0) return difference < 0 ? BELOW : ABOVE;
  }
  if (start + length === key.length) return EXTENDS;
  return key.charCodeAt(start + length) === 0 ? EQUAL : BELOW;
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
