import type { AclPermissions } from '../access-rule.js';
import { hashOf } from './wire.js';

const hashes = new WeakMap<object, string>();

/**
 * A key that is equal for callers with equal rules; undefined if results for a caller must not be cached.
 * Withheld rights depend on the state, so equal rules do not mean equal rights for such a caller.
 */
export function rightsKeyOf({
  rules,
  defaultPolicy,
  withheld,
  isUntrusted = false,
}: AclPermissions): string | undefined {
  if (rules === undefined || withheld !== undefined) return undefined;
  const hash = hashes.get(rules) ?? hashOf(rules.describe());
  hashes.set(rules, hash);
  return `${defaultPolicy} ${isUntrusted} ${hash}`;
}
