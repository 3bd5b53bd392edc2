import { type ByteString, fromByteString } from '../../../store/byte-string.js';
import { GLOBAL_POLICIES, GLOBAL_ROLES } from '../../access/acl/table.js';
import { GLOBAL_PREFIX } from '../../data/kv/global-keys.js';
import { ENTRY_PREFIX } from '../../mesh/config-entries/table.js';
import type { RolloutChange } from './model.js';

/** The kinds of global data that a rollout can change. Intentions are parts of config entries. */
export type ItemType = 'key' | 'config-entry' | 'policy' | 'role';

// The key prefixes of the items that a rollout can change. Tokens are left out on purpose: a
// revocation must never wait for a rollout.
const types: readonly (readonly [ByteString, ItemType])[] = [
  [GLOBAL_PREFIX, 'key'],
  [ENTRY_PREFIX, 'config-entry'],
  [GLOBAL_POLICIES, 'policy'],
  [GLOBAL_ROLES, 'role'],
];

/** The type of a global item; undefined: no rollout can change it. */
export function itemTypeOf(key: ByteString): ItemType | undefined {
  return types.find(([prefix]) => key.startsWith(prefix))?.[1];
}

/** Names the item of a change in a message, for example `policy "web"`. */
export function describeItem({ key, name }: Pick<RolloutChange, 'key' | 'name'>): string {
  return `${itemTypeOf(key)?.replace('-', ' ') ?? 'item'} ${JSON.stringify(name)}`;
}

/** Names a key or a prefix of keys in a message. */
export function quoteKey(key: ByteString): string {
  return JSON.stringify(fromByteString(key));
}
