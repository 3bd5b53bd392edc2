import { isMalformed } from './codec.js';
import { readNumbered } from './numbered.js';
import { TRAILER_NUMBER } from './snapshot-frame.js';
import type { StateSchema } from './state-schema.js';
import type { Table } from './table.js';

/** The number and size of the records of one table in a snapshot. */
export interface TableContents {
  readonly table: string;
  readonly count: number;
  readonly bytes: number;
}

/** A record in a snapshot. */
interface SnapshotRecord {
  readonly number: number;
  readonly body: Uint8Array;
  readonly recordBytes: number;
}

function* recordsOf(snapshot: Uint8Array): Generator<SnapshotRecord> {
  const view = new DataView(snapshot.buffer, snapshot.byteOffset, snapshot.length);
  for (let at = 0; at + 4 <= snapshot.length;) {
    const recordBytes = view.getUint32(at, true);
    const { number, body } = readNumbered(snapshot.subarray(at + 4, at + 4 + recordBytes));
    at += 4 + recordBytes;
    yield { number, body, recordBytes };
  }
}

/** Whether a part that `encodeSnapshot` made is the last one: it has the snapshot's end mark. */
export function hasTrailer(part: Uint8Array): boolean {
  return [...recordsOf(part)].at(-1)?.number === TRAILER_NUMBER;
}

/** Yields the records of one table in a whole snapshot, each with its size. */
export function* recordsOfTable<Value>(
  { number: wanted, record }: Pick<Table<Value, string>, 'number' | 'record'>,
  snapshot: Uint8Array,
): Generator<{ readonly value: Value; readonly bytes: number }> {
  for (const { number, body, recordBytes } of recordsOf(snapshot)) {
    const value = number === wanted ? record.decode(body) : undefined;
    if (value !== undefined && !isMalformed(value)) yield { value, bytes: recordBytes };
  }
}

/** Counts the records of a whole snapshot by table. The table with the most bytes comes first. */
export function countRecords(schema: StateSchema, snapshot: Uint8Array): readonly TableContents[] {
  const found = new Map<string, TableContents>();
  for (const { number, recordBytes } of recordsOf(snapshot)) {
    const table = schema.tableByNumber.get(number)?.name;
    if (table === undefined) continue;
    const { count = 0, bytes = 0 } = found.get(table) ?? {};
    found.set(table, { table, count: count + 1, bytes: bytes + recordBytes });
  }
  return [...found.values()].sort((left, right) => right.bytes - left.bytes);
}
