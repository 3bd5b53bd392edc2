import type { AnyTable } from './table.js';

/** The highest of a record's indexes; 0 if it has none. */
export function highestIndexOf(table: AnyTable, value: unknown): number {
  const fields = value as Readonly<Record<string, unknown>>;
  let highest = 0;
  for (const name of table.indexFields) highest = Math.max(highest, Number(fields[name] ?? 0));
  return highest;
}

/**
 * Lowers a record's indexes to `indexMax` if they are higher. This is for records that come from
 * another Raft log, if this log cannot continue above them. Otherwise later changes would get lower
 * indexes than the record has, and blocking queries, which wait for a higher index, would miss them.
 */
export function lowerIndexes<Value>(table: AnyTable, value: Value, indexMax: number): Value {
  if (highestIndexOf(table, value) <= indexMax) return value;
  const fields = value as Readonly<Record<string, unknown>>;
  const high = table.indexFields.filter((name) => Number(fields[name] ?? 0) > indexMax);
  return { ...value, ...Object.fromEntries(high.map((name) => [name, indexMax])) };
}
