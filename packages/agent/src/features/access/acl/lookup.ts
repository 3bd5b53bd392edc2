import type { TreeEntry } from '@konsul/runtime/tree';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { ignoredWatches, type WatchSet } from '../../../store/watch-set.js';
import type { AclPolicy, AclRole, AclToken } from './model.js';
import {
  globalTokenKey,
  localTokenKey,
  policyKey,
  policyTable,
  roleKey,
  roleTable,
  secretKey,
  tokenTable,
} from './table.js';

/**
 * Finds policies or roles. Names are unique, unless two datacenters used the same name at the same
 * time.
 */
export interface NamedLookup<Value> {
  byId(id: string): Value | undefined;
  byName(name: string): Value | undefined;
}

function firstOf<Value>(entries: Iterable<TreeEntry<Value>>): Value | undefined {
  for (const { value } of entries) return value;
  return undefined;
}

/** The policies of a state. */
export function policiesOf(state: State, watch: WatchSet = ignoredWatches): NamedLookup<AclPolicy> {
  return {
    byId: (id) => treeOf(state, policyTable).getWatched(policyKey(id), watch),
    byName: (name) =>
      firstOf(treeOf(state, policyTable, 'name').entriesWatched(tableKey(name), watch)),
  };
}

/** The roles of a state. */
export function rolesOf(state: State, watch: WatchSet = ignoredWatches): NamedLookup<AclRole> {
  return {
    byId: (id) => treeOf(state, roleTable).getWatched(roleKey(id), watch),
    byName: (name) =>
      firstOf(treeOf(state, roleTable, 'name').entriesWatched(tableKey(name), watch)),
  };
}

/** The policies as a transaction sees them, with its own changes. */
export function policiesIn(transaction: StateTransaction): NamedLookup<AclPolicy> {
  const policies = transaction.table(policyTable);
  return {
    byId: (id) => policies.get(policyKey(id)),
    byName: (name) => firstOf(policies.entriesBy('name', tableKey(name))),
  };
}

/** The roles as a transaction sees them, with its own changes. */
export function rolesIn(transaction: StateTransaction): NamedLookup<AclRole> {
  const roles = transaction.table(roleTable);
  return {
    byId: (id) => roles.get(roleKey(id)),
    byName: (name) => firstOf(roles.entriesBy('name', tableKey(name))),
  };
}

/** Finds tokens, both local and global ones. */
export interface TokenLookup {
  byAccessor(accessorId: string): AclToken | undefined;
  bySecret(secretId: string): AclToken | undefined;
}

function findToken(
  get: (key: ByteString) => AclToken | undefined,
  accessorId: string,
): AclToken | undefined {
  const [global, local] = [get(globalTokenKey(accessorId)), get(localTokenKey(accessorId))];
  return global ?? local;
}

/** The tokens of a state. */
export function tokensOf(state: State, watch: WatchSet = ignoredWatches): TokenLookup {
  const tokens = treeOf(state, tokenTable);
  return {
    byAccessor: (accessorId) => findToken((key) => tokens.getWatched(key, watch), accessorId),
    bySecret: (secretId) =>
      firstOf(treeOf(state, tokenTable, 'secret').entriesWatched(secretKey(secretId), watch)),
  };
}

/** The tokens as a transaction sees them, with its own changes. */
export function tokensIn(transaction: StateTransaction): TokenLookup {
  const tokens = transaction.table(tokenTable);
  return {
    byAccessor: (accessorId) => findToken((key) => tokens.get(key), accessorId),
    bySecret: (secretId) => firstOf(tokens.entriesBy('secret', secretKey(secretId))),
  };
}
