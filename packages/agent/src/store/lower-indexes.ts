import type { AnyTable } from './table.js';

/**
 * Adapts a record that was created under another Raft log: lowers its indexes to `indexMax` if they
 * are higher. Otherwise later changes in this log would get lower indexes than the record has, and
 * blocking queries that wait for a higher index would miss those changes.
 */
export function lowerIndexes<Value>(table: AnyTable, value: Value, indexMax: number): Value {
  if (indexMax === Number.POSITIVE_INFINITY) return value;
  const fields = value as Readonly<Record<string, unknown>>;
  const high = table.indexFields.filter((name) => Number(fields[name] ?? 0) > indexMax);
  if (high.length === 0) return value;
  return { ...value, ...Object.fromEntries(high.map((name) => [name, indexMax])) };
}
