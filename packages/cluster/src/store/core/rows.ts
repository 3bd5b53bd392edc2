import {
  compareKeys,
  emptyTree,
  type LeafFormat,
  OwnKeys,
  type Tree,
  type TreeEntry,
  type TreeTransaction,
} from '@konsul/runtime/tree';
import { SORTABLE_LENGTH, sortable } from './keys.js';

export interface Row {
  readonly key: string;
  readonly value: string;
  /** The revision that wrote it. */
  readonly index: number;
  /** The last millisecond of its life, in the store's time. */
  readonly endsAt?: number;
}

export interface Counters {
  /** Counts the operations, of which a command has many. */
  readonly revision: number;
  /** The store's time. It follows the leaders' monotonic clocks, and only commands move it. */
  readonly timeMs: number;
  /** A leader's wall clock less `timeMs`. */
  readonly wallOffsetMs: number;
  /** The term of the leader that has told `wallOffsetMs`. It is stale in any later one. */
  readonly wallTerm: number;
  /** The estimated memory of all rows. */
  readonly bytes: number;
  /** The last fencing token. */
  readonly token: number;
}

/** One immutable version of the store. */
export interface StoreState extends Counters {
  readonly rows: Tree<Row>;
  /** The rows that expire, ordered by their end. */
  readonly ends: Tree<Row>;
}

/** A version of the rows, or a draft of the next one. */
export type Rows = Pick<Tree<Row>, 'get' | 'scan' | 'count' | 'newestIndex'>;

/** The heap of a row besides its characters, as measured on Node 20. It decides refusals, so it is fixed. */
const ROW_BYTES = 96;
const END_BYTES = 32;
const WIDE = /[\u0100-\uffff]/;

class ByEnd implements LeafFormat<Row, Row> {
  itemOf(_key: string, row: Row): Row {
    return row;
  }

  keyOf(row: Row): string {
    return sortable(row.endsAt ?? 0) + row.key;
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
    const sought = {
      endsAt: Number(key.slice(0, SORTABLE_LENGTH)),
      key: key.slice(SORTABLE_LENGTH),
    };
    let low = 0;
    let high = rows.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.precedes(rows[middle] as Row, sought)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  precedes(row: Row, other: Pick<Row, 'key' | 'endsAt'>): boolean {
    const order = (row.endsAt ?? 0) - (other.endsAt ?? 0);
    return order === 0 ? row.key < other.key : order < 0;
  }
}

const BY_END = new ByEnd();

export const EMPTY_STATE: StoreState = {
  rows: emptyTree<Row>('rows', new OwnKeys<Row>()),
  ends: emptyTree<Row>('ends', BY_END),
  revision: 0,
  timeMs: 1,
  wallOffsetMs: 0,
  wallTerm: 0,
  bytes: 0,
  token: 0,
};

/** A row without an end has no field for it, which saves a tenth of its memory. */
export function rowOf(key: string, value: string, index: number, endsAt: number | undefined): Row {
  return endsAt === undefined ? { key, value, index } : { key, value, index, endsAt };
}

/** The row, unless it has expired by that time. Expired rows stay until a sweep removes them. */
export function living(row: Row | undefined, timeMs: number): Row | undefined {
  return row?.endsAt !== undefined && row.endsAt < timeMs ? undefined : row;
}

export function firstRow(rows: Pick<Rows, 'scan'>, prefix: string): Row | undefined {
  for (const { value } of rows.scan(prefix)) return value;
  return undefined;
}

/** The estimated memory of a row. An expiry is left out, so that it can be changed in a full store. */
export function bytesOf(key: string, value: string): number {
  return ROW_BYTES + textBytes(key) + textBytes(value);
}

function textBytes(text: string): number {
  return WIDE.test(text) ? 2 * text.length : text.length;
}

function rowBytes({ key, value, endsAt }: Row): number {
  return bytesOf(key, value) + (endsAt === undefined ? 0 : END_BYTES);
}

/** The next version of the store, while commands change it. */
export class Draft {
  revision: number;
  timeMs: number;
  wallOffsetMs: number;
  wallTerm: number;
  bytes: number;
  token: number;
  readonly #rows: TreeTransaction<Row>;
  readonly #ends: TreeTransaction<Row>;

  constructor(state: StoreState) {
    this.revision = state.revision;
    this.timeMs = state.timeMs;
    this.wallOffsetMs = state.wallOffsetMs;
    this.wallTerm = state.wallTerm;
    this.bytes = state.bytes;
    this.token = state.token;
    this.#rows = state.rows.begin();
    this.#ends = state.ends.begin();
  }

  /** Includes the rows that have expired. Change nothing during a scan. */
  get rows(): Rows {
    return this.#rows;
  }

  get(key: string): Row | undefined {
    return living(this.#rows.get(key), this.timeMs);
  }

  /** The row that has expired first, if any has. */
  firstExpired(): Row | undefined {
    const row = firstRow(this.#ends, '');
    return living(row, this.timeMs) === undefined ? row : undefined;
  }

  put(key: string, value: string, endsAt?: number): void {
    const old = this.#release(key);
    // The old key is kept, since pages and other versions share that text.
    const row = rowOf(old?.key ?? key, value, this.revision, endsAt);
    this.#rows.put(row.key, row);
    if (endsAt !== undefined) this.#ends.put(BY_END.keyOf(row), row);
    this.bytes += rowBytes(row);
  }

  delete(key: string): void {
    if (this.#release(key) !== undefined) this.#rows.delete(key);
  }

  /** @returns also the changed keys, some of them twice. */
  commit(): { readonly state: StoreState; readonly keys: readonly string[] } {
    const { revision, timeMs, wallOffsetMs, wallTerm, bytes, token } = this;
    const { tree: rows, keys } = this.#rows.commit();
    const ends = this.#ends.commit().tree;
    return { state: { rows, ends, revision, timeMs, wallOffsetMs, wallTerm, bytes, token }, keys };
  }

  #release(key: string): Row | undefined {
    const old = this.#rows.get(key);
    if (old === undefined) return undefined;
    if (old.endsAt !== undefined) this.#ends.delete(BY_END.keyOf(old));
    this.bytes -= rowBytes(old);
    return old;
  }
}
