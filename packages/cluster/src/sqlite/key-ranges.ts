import type { ComparedTable, KeyColumn } from './compared-tables.js';
import { rowsOf, type SqliteDatabase } from './driver.js';

/** The exact key of a row, fit for JSON. Each value begins with the first letter of its type. */
export type Key = readonly string[];

/** Consecutive rows of a table, which SQLite finds by one seek. */
export interface KeyRange {
  readonly table: ComparedTable;
  /** The clauses FROM, WHERE and ORDER BY. */
  readonly sql: string;
  readonly parameters: readonly number[];
}

/**
 * The rows after a key, in order. Each column of the key gives one range, since a comparison of row
 * values cannot follow an index whose columns differ in direction.
 */
export function rangesAfter(table: ComparedTable, after: Key | undefined): KeyRange[] {
  const { source, key } = table;
  if (after?.length !== key.length)
    return [{ table, sql: `FROM ${source} ORDER BY ${orderOf(key)}`, parameters: [] }];
  const ranges = key.map(({ isDescending }, last) => {
    const values = after.slice(0, last + 1);
    const beyond = isDescending ? '<' : '>';
    const terms = values.map(
      (value, at) => `${key[at]?.sql} ${at < last ? '=' : beyond} ${literalOf(value)}`,
    );
    return {
      table,
      sql: `FROM ${source} WHERE ${terms.join(' AND ')} ORDER BY ${orderOf(key.slice(last))}`,
      parameters: values.filter((value) => value[0] === 'r').map((value) => Number(value.slice(1))),
    };
  });
  return ranges.reverse();
}

/** The key of the last of the first `count` rows. */
export function lastKeyOf(database: SqliteDatabase, range: KeyRange, count: number): Key {
  const { key } = range.table;
  const reversed = key.map((column, at) => ({ sql: `k${at}`, isDescending: !column.isDescending }));
  const values = reversed.map(
    ({ sql }, at) => `CASE typeof(${sql}) WHEN 'real' THEN ${sql} WHEN 'integer' THEN 'i' || ${sql}
      WHEN 'text' THEN 't' || hex(${sql}) ELSE 'b' || hex(${sql}) END AS v${at}`,
  );
  const rows = `SELECT ${key.map(({ sql }, at) => `${sql} AS k${at}`)} ${range.sql} LIMIT ${count}`;
  const query = `SELECT ${values} FROM (${rows}) ORDER BY ${orderOf(reversed)} LIMIT 1`;
  const [row = {}] = rowsOf<Record<string, string | number>>(database, query, range.parameters);
  return Object.values(row).map((value) => (typeof value === 'number' ? `r${value}` : value));
}

function orderOf(key: readonly KeyColumn[]): string {
  return key.map(({ sql, isDescending }) => `${sql} ${isDescending ? 'DESC' : 'ASC'}`).join();
}

/** A real number is bound, since versions of SQLite round its digits differently. */
function literalOf(value: string): string {
  if (value[0] === 'r') return '?';
  if (value[0] === 'i') return String(BigInt(value.slice(1)));
  const bytes = `x'${Buffer.from(value.slice(1), 'hex').toString('hex')}'`;
  // The plus sign drops the affinity of the cast.
  return value[0] === 't' ? `+CAST(${bytes} AS TEXT)` : bytes;
}
