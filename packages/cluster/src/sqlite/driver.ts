import { isError } from '@konsul/runtime/internal';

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

/** The cluster's own table. */
export const RECORDS = 'konsul_records';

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
/** A statement can contradict a full-text index, and does so on every member. */
const CORRUPT_VTAB = 267;
const CAUSE_DEPTH_MAX = 8;

type DriverError = Error & { readonly code?: unknown; readonly errcode?: unknown };

/** Whether other members would not get this error. */
export function isSqliteFault(thrown: unknown): boolean {
  return causesOf(thrown).some((error) => faultOf(error) !== undefined);
}

export function isSqliteFull(thrown: unknown): boolean {
  return causesOf(thrown).some((error) => faultOf(error) === 'FULL');
}

/** Whether a driver refuses a closed connection. A text alone proves nothing: it may be a caller's. */
export function isClosedError(thrown: unknown): boolean {
  return causesOf(thrown).some(({ code, name, message }) =>
    code === 'ERR_INVALID_STATE'
      ? message === 'database is not open' || message === 'statement has been finalized'
      : name === 'TypeError' && message === 'The database connection is not open',
  );
}

/** Query builders wrap the driver's error. */
function causesOf(thrown: unknown): DriverError[] {
  const errors: DriverError[] = [];
  for (let error = thrown; errors.length < CAUSE_DEPTH_MAX && isError(error); error = error.cause)
    errors.push(error);
  return errors;
}

function faultOf({ code, errcode }: DriverError): string | undefined {
  if (typeof code !== 'string' || code === 'SQLITE_CORRUPT_VTAB' || errcode === CORRUPT_VTAB)
    return undefined;
  // The low byte of an extended result code is the primary one.
  if (code === 'ERR_SQLITE_ERROR')
    return Object.keys(FAULTS).find((name) => FAULTS[name] === (Number(errcode) & 0xff));
  const name = /^SQLITE_([A-Z]+)/.exec(code)?.[1];
  return name !== undefined && name in FAULTS ? name : undefined;
}

export function rollBack(database: SqliteDatabase): void {
  try {
    database.exec('ROLLBACK');
  } catch {
    // SQLite rolls back by itself after some errors, such as a full disk.
  }
}

export function quoted(identifier: string): string {
  return `"${identifier.replaceAll('"', '""')}"`;
}

export function rowsOf<Row>(
  database: SqliteDatabase,
  sql: string,
  parameters: readonly (string | number)[] = [],
): Row[] {
  return database.prepare(sql).all(...(parameters as string[])) as Row[];
}

/** Prepares a query for the column `value` of one row. libsql's `get` is much faster than its `all`. */
export function valueReader(database: SqliteDatabase, sql: string): () => unknown {
  const statement: SqliteStatement & { get?(): unknown } = database.prepare(sql);
  return () => {
    const row = statement.get === undefined ? statement.all()[0] : statement.get();
    return (row as { value: unknown } | undefined)?.value;
  };
}

/** The first row of a query as numbers, also from a driver that is set to give BigInts. */
export function numbersOf(database: SqliteDatabase, sql: string): number[] {
  return Object.values(database.prepare(sql).all()[0] ?? {}).map(Number);
}
