import type { DroppedKeys } from '@konsul/runtime/tree';
import type { TouchedKeys } from '../../../store/watch-set.js';
import type { GlobalKind } from '../../global-kind.js';
import { versionTable } from './table.js';

/**
 * Returns the key prefixes under which a table holds global items; its other rows are local to the
 * datacenter. The version table has the empty prefix, since all its rows belong to global items.
 */
function prefixesOf(kinds: readonly GlobalKind[], table: string): readonly string[] {
  if (table === versionTable.name) return [''];
  return kinds.filter((kind) => kind.table.name === table).map(({ prefix }) => prefix);
}

function isBelow(prefixes: readonly string[], key: string): boolean {
  return prefixes.some((prefix) => key.startsWith(prefix));
}

/**
 * Returns the keys of the global items that a commit changed individually, rather than by deleting
 * a prefix.
 */
export function changedItems(
  kinds: readonly GlobalKind[],
  touched: readonly TouchedKeys[],
): readonly string[] {
  const found = new Set<string>();
  for (const { table, keys } of touched) {
    const prefixes = prefixesOf(kinds, table);
    if (prefixes.length === 0) continue;
    for (const key of keys) if (isBelow(prefixes, key)) found.add(key);
  }
  return [...found];
}

/**
 * Returns the keys of the global items that a commit removed by deleting a whole prefix, or
 * undefined if it removed none in that way. The keys are collected lazily, as the caller iterates.
 */
export function droppedItems(
  kinds: readonly GlobalKind[],
  touched: readonly TouchedKeys[],
): Iterable<string> | undefined {
  if (!touched.some(({ dropped }) => dropped?.length)) return undefined;
  const parts = touched.flatMap(({ table, dropped = [] }) => {
    const prefixes = prefixesOf(kinds, table);
    const isGlobal = (keys: DroppedKeys): boolean =>
      prefixes.some((prefix) => keys.hasPrefix(prefix));
    return dropped.filter(isGlobal).map((keys) => ({ keys, prefixes }));
  });
  return parts.length === 0 ? undefined : keysBelow(parts);
}

function* keysBelow(
  parts: readonly { readonly keys: DroppedKeys; readonly prefixes: readonly string[] }[],
): Generator<string> {
  for (const { keys, prefixes } of parts) {
    for (const key of keys.keys()) if (isBelow(prefixes, key)) yield key;
  }
}
