import type { AnyTable } from './table.js';

/**
 * Adapts a record that comes from another log: lowers its indexes to `indexMax` if they are higher.
 * Otherwise later changes in this log would have lower indexes than the record, and blocking
 * queries for a higher index would miss them.
 */
export function lowerIndexes<Value>(table: AnyTable, value: Value, indexMax: number): Value {
  if (indexMax === Number.POSITIVE_INFINITY) return value;
  const fields = value as Readonly<Record<string, unknown>>;
  const high = table.indexFields.filter((name) => Number(fields[name] ?? 0) > indexMax);
  if (high.length === 0) return value;
  return { ...value, ...Object.fromEntries(high.map((name) => [name, indexMax])) };
}
