import type { AnyTable } from './table.js';

/**
 * Lowers a record's indexes to `indexMax` if they are higher. This is for records that come from
 * another Raft log. Otherwise later changes in this log would get lower indexes than the record
 * has, and blocking queries, which wait for a higher index, would miss them.
 */
export function lowerIndexes<Value>(table: AnyTable, value: Value, indexMax: number): Value {
  if (indexMax === Number.POSITIVE_INFINITY) return value;
  const fields = value as Readonly<Record<string, unknown>>;
  const high = table.indexFields.filter((name) => Number(fields[name] ?? 0) > indexMax);
  if (high.length === 0) return value;
  return { ...value, ...Object.fromEntries(high.map((name) => [name, indexMax])) };
}
