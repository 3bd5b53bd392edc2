import { type ByteString, fromByteString } from '../../../store/byte-string.js';
import { globalPolicies, globalRoles } from '../../access/acl/global-acl.js';
import { globalKeys } from '../../data/kv/global-keys.js';
import type { GlobalKind } from '../../global-kind.js';
import { globalEntries } from '../../mesh/config-entries/global-entries.js';
import type { RolloutChange } from './model.js';

/** The kinds of global data that a rollout can change. Intentions are parts of config entries. */
export type ItemType = 'key' | 'config-entry' | 'policy' | 'role';

// Tokens are left out on purpose: a revocation must never wait for a rollout.
const types: readonly (readonly [GlobalKind, ItemType])[] = [
  [globalKeys, 'key'],
  [globalEntries, 'config-entry'],
  [globalPolicies, 'policy'],
  [globalRoles, 'role'],
];

/** The kinds of the items that a rollout can change. */
export const changeableKinds: readonly GlobalKind[] = types.map(([kind]) => kind);

/** The type of a global item; undefined: no rollout can change it. */
export function itemTypeOf(key: ByteString): ItemType | undefined {
  return types.find(([{ prefix }]) => key.startsWith(prefix))?.[1];
}

/** Names the item of a change in a message, for example `policy "web"`. */
export function describeItem({ key, name }: Pick<RolloutChange, 'key' | 'name'>): string {
  return `${itemTypeOf(key)?.replace('-', ' ') ?? 'item'} ${JSON.stringify(name)}`;
}

/** Names a key or a prefix of keys in a message. */
export function quoteKey(key: ByteString): string {
  return JSON.stringify(fromByteString(key));
}
