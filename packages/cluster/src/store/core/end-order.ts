import { compareKeys, type LeafFormat, type TreeEntry } from '@konsul/runtime/tree/internal';
import { SORTABLE_LENGTH, sortable } from './keys.js';

interface Ending {
  readonly key: string;
  readonly endsAt?: number;
}

/** Orders the rows of a tree by a group, then by their end, and then by their key. It stores no keys. */
export class EndOrder<Row extends Ending> implements LeafFormat<Row, Row> {
  readonly #groupOf: (key: string) => string;

  /** @param groupOf - gives a start of a key. No group may be a prefix of another. */
  constructor(groupOf: (key: string) => string) {
    this.#groupOf = groupOf;
  }

  itemOf(_key: string, row: Row): Row {
    return row;
  }

  keyOf(row: Row): string {
    return this.#groupOf(row.key) + sortable(row.endsAt ?? 0) + row.key;
  }

  rowOf(row: Row): Row {
    return row;
  }

  entryOf(row: Row): TreeEntry<Row> {
    return { key: this.keyOf(row), value: row };
  }

  compare(row: Row, key: string): number {
    return compareKeys(this.keyOf(row), key);
  }

  search(rows: readonly Row[], key: string): number {
    const group = this.#groupOf(key);
    const sought = {
      endsAt: Number(key.slice(group.length, group.length + SORTABLE_LENGTH)),
      key: key.slice(group.length + SORTABLE_LENGTH),
    };
    let low = 0;
    let high = rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (precedes(rows[middle] as Row, group, sought)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  precedes(row: Row, other: Row): boolean {
    return precedes(row, this.#groupOf(other.key), other);
  }
}

function precedes(row: Ending, group: string, other: Ending): boolean {
  if (!row.key.startsWith(group)) return row.key < group;
  const order = (row.endsAt ?? 0) - (other.endsAt ?? 0);
  return order === 0 ? row.key < other.key : order < 0;
}
