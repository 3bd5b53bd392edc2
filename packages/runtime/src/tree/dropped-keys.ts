import { Cursor } from './cursor.js';
import type { LeafFormat } from './leaf-format.js';
import { countOf, findValue, type Page } from './page.js';

/** Describes the keys that were deleted together by prefix, without listing them. */
export interface DroppedKeys {
  readonly size: number;
  keys(): Iterable<string>;
  has(key: string): boolean;
  /** Whether any of the deleted keys had that prefix. */
  hasPrefix(prefix: string): boolean;
}

/**
 * Describes the keys below a prefix that are about to be deleted. At least one such key must exist.
 * The result only references the former root, which must not change any more. That tree is searched
 * later, and only if a request is waiting for one of the keys.
 */
export function droppedKeys<Value>(
  format: LeafFormat<Value>,
  root: Page,
  prefix: string,
): DroppedKeys {
  return {
    size: countOf(format, root, prefix),
    *keys(): Generator<string> {
      for (const { key } of new Cursor(format, root, prefix, prefix)) yield key;
    },
    has: (key) => key.startsWith(prefix) && findValue(format, root, key) !== undefined,
    hasPrefix: (other) =>
      prefix.startsWith(other) || (other.startsWith(prefix) && countOf(format, root, other) > 0),
  };
}
