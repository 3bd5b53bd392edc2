import { createHash, type Hash } from 'node:crypto';
import type { AuditPart } from '../group.js';
import { comparedTables } from './compared-tables.js';
import { isSqliteFault, rowsOf, type SqliteDatabase } from './driver.js';
import { type Key, type KeyRange, lastKeyOf, rangesAfter } from './key-ranges.js';

// All members must cut and encode rows alike, so these numbers are part of the protocol.
const PART_BYTES = 3 * 1024 * 1024;
/** Parts overlap, since commands add rows between the choice of a part and its audit. */
const STEP_BYTES = PART_BYTES * (15 / 16);
/** Reading a value takes as long as hashing this many bytes. */
const VALUE_BYTES = 384;
const QUERY_BYTES = 64 * 1024;
/** Drivers make a short string faster than a buffer. */
const SHORT_BYTES = 128;
/** Two keys must fit into an entry of the log. */
const KEY_LENGTH_MAX = 256 * 1024;

/** A place in the rows of all tables: after a key, or at the beginning of the table. */
interface Cursor {
  readonly table: string;
  readonly after?: Key;
}

/**
 * Every member hashes the same number of bytes from `from` on. So a missing or an extra row changes
 * the hash, and no copy has more work than another.
 */
interface Part {
  readonly from: Cursor;
  readonly next?: Cursor | undefined;
}

/** The first rows of a range. */
interface Slice {
  readonly range: KeyRange;
  readonly count: number;
  readonly isPartFull: boolean;
}

type Value = null | number | string | Uint8Array | ArrayBuffer;

const START: Cursor = { table: '' };

/** Hashes the rows of a database part by part. Indexes, empty tables and NULLs leave no trace. */
export class RowDigests {
  readonly #database: SqliteDatabase;
  readonly #lengthOf: (column: string) => string;

  constructor(database: SqliteDatabase) {
    this.#database = database;
    try {
      // This function of SQLite 3.43 does not load the value.
      database.prepare(`SELECT octet_length('')`);
      this.#lengthOf = (column) => `octet_length(${column})`;
    } catch {
      this.#lengthOf = (column) => `length(CAST(${column} AS BLOB))`;
    }
  }

  nextPart(previous: unknown): AuditPart {
    const from = (previous as Part | undefined)?.next ?? START;
    let next: Cursor | undefined;
    try {
      next = this.#stepFrom(from);
    } catch (error) {
      // The audit must take place to show that the leader cannot read these rows.
      if (!isSqliteFault(error)) throw error;
    }
    return { part: { from, next } satisfies Part, isLast: next === undefined };
  }

  digest(part: unknown): number {
    const hash = createHash('sha1');
    for (const slice of this.#slices((part as Part).from, PART_BYTES)) this.#hashRows(slice, hash);
    return hash.digest().readInt32BE();
  }

  #stepFrom(from: Cursor): Cursor | undefined {
    const last = [...this.#slices(from, STEP_BYTES)].at(-1);
    if (!last?.isPartFull) return undefined;
    const table = last.range.table.name;
    const after = lastKeyOf(this.#database, last.range, last.count);
    // After a key that is too long, the pass goes on with the next table.
    return after.join().length > KEY_LENGTH_MAX ? { table: `${table}\0` } : { table, after };
  }

  *#slices(from: Cursor, bytesMax: number): Generator<Slice> {
    let room = bytesMax;
    for (const table of comparedTables(this.#database, from.table)) {
      for (const range of rangesAfter(table, table.name === from.table ? from.after : undefined)) {
        const { count, bytes } = this.#measure(range, room);
        if (count === 0) continue;
        room -= bytes + QUERY_BYTES;
        yield { range, count, isPartFull: room <= 0 };
        if (room <= 0) return;
      }
    }
  }

  /** The fewest rows that fill `room`, or all of the range. */
  #measure({ table, sql, parameters }: KeyRange, room: number): { count: number; bytes: number } {
    const size = sumOf(
      table.columns.map(
        (column) => `CASE typeof(${column.sql}) WHEN 'null' THEN 0
          WHEN 'integer' THEN ${VALUE_BYTES} WHEN 'real' THEN ${VALUE_BYTES}
          ELSE ${VALUE_BYTES} + ${this.#lengthOf(column.sql)} END`,
      ),
    );
    for (let limit = 16; ;) {
      const query = `SELECT json_group_array(size) AS sizes FROM (SELECT ${size} AS size ${sql} LIMIT ${limit})`;
      const [row] = rowsOf<{ sizes: string }>(this.#database, query, parameters);
      const sizes = JSON.parse(row?.sizes ?? '[]') as number[];
      let bytes = 0;
      for (const [at, rowBytes] of sizes.entries()) {
        bytes += VALUE_BYTES + rowBytes;
        if (bytes >= room) return { count: at + 1, bytes };
      }
      if (sizes.length < limit) return { count: sizes.length, bytes };
      limit = Math.ceil(1.25 * limit * (room / bytes));
    }
  }

  /**
   * Drivers round large integers and damage some texts, so SQLite encodes those. Versions of SQLite
   * print real numbers differently, so JavaScript does that. 1.0 equals 1: drivers bind either.
   */
  #hashRows({ range, count }: Slice, hash: Hash): void {
    const { name, columns } = range.table;
    const values = columns.map(
      ({ sql }, at) => `CASE typeof(${sql}) WHEN 'null' THEN NULL WHEN 'real' THEN ${sql}
        WHEN 'integer' THEN CAST(${sql} AS TEXT)
        ELSE iif(${this.#lengthOf(sql)} <= ${SHORT_BYTES},
          typeof(${sql}) || hex(${sql}), CAST(typeof(${sql}) || ${sql} AS BLOB)) END AS v${at}`,
    );
    const query = `SELECT ${values} ${range.sql} LIMIT ${count}`;
    let text = `\n\n${name}`;
    for (const row of rowsOf<Record<string, Value>>(this.#database, query, range.parameters)) {
      text += '\n';
      for (const [at, value] of Object.values(row).entries()) {
        if (value === null) continue;
        text += `\0${columns[at]?.name}\0`;
        if (typeof value === 'object') {
          hash.update(`${text}${value.byteLength}:`);
          hash.update(ArrayBuffer.isView(value) ? value : new Uint8Array(value));
          text = '';
        } else text += value;
      }
    }
    hash.update(text);
  }
}

/** A balanced sum, since a table may have more columns than an expression has levels. */
function sumOf(terms: readonly string[]): string {
  if (terms.length <= 2) return terms.join(' + ');
  const half = terms.length >> 1;
  return `(${sumOf(terms.slice(0, half))}) + (${sumOf(terms.slice(half))})`;
}
