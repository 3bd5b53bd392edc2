import { isError } from '@konsul/runtime';

/** The part of a prepared statement that the cluster uses. */
export interface SqliteStatement {
  run(...values: string[]): unknown;
  all(...values: string[]): unknown[];
}

/** A connection of a synchronous driver, such as `node:sqlite`, better-sqlite3 or libsql. */
export interface SqliteDatabase {
  exec(sql: string): unknown;
  prepare(sql: string): SqliteStatement;
  close(): unknown;
}

/** The result codes that tell of the machine or the file, and nothing of a statement. */
const FAULTS: Readonly<Record<string, number>> = {
  INTERNAL: 2,
  PERM: 3,
  BUSY: 5,
  NOMEM: 7,
  READONLY: 8,
  INTERRUPT: 9,
  IOERR: 10,
  CORRUPT: 11,
  FULL: 13,
  CANTOPEN: 14,
  PROTOCOL: 15,
  NOLFS: 22,
  NOTADB: 26,
};
/** A statement that was kept across a restore fails so, and only on the restored member. */
const CLOSED = /^(the )?database (connection )?is not open|^statement has been finalized/i;
const CAUSE_DEPTH_MAX = 8;

/** Whether other members would not get this error. Query builders wrap it, so causes count too. */
export function isSqliteFault(thrown: unknown): boolean {
  let error = thrown;
  for (let depth = 0; depth < CAUSE_DEPTH_MAX && isError(error); depth += 1) {
    const { code, errcode } = error as { code?: unknown; errcode?: unknown };
    const name = /^SQLITE_([A-Z]+)/.exec(String(code))?.[1];
    if (name !== undefined && name in FAULTS) return true;
    // The low byte of an extended result code is the primary one.
    if (typeof errcode === 'number' && Object.values(FAULTS).includes(errcode & 0xff)) return true;
    if (CLOSED.test(error.message)) return true;
    error = error.cause;
  }
  return false;
}

/** The first row of a query as numbers, also from a driver that is set to give BigInts. */
export function numbersOf(database: SqliteDatabase, sql: string): number[] {
  return Object.values(database.prepare(sql).all()[0] ?? {}).map(Number);
}
