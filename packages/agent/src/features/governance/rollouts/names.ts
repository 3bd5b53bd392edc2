import type { WriteOperation } from '@konsul/replicator/core';
import { type ByteString, fromByteString, tableKey } from '../../../store/byte-string.js';
import { isMalformed } from '../../../store/codec.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import {
  policyDefinitionCodec,
  policyTable,
  roleDefinitionCodec,
  roleTable,
} from '../../access/acl/table.js';
import { entryDefinitionCodec } from '../../mesh/config-entries/table.js';
import type { Claim } from './claims.js';
import { itemTypeOf } from './item-types.js';
import type { Rollout } from './model.js';

/**
 * The name that a write gives to a policy or role. These items are keyed by id, so the uniqueness
 * of their names needs a separate check.
 */
export interface Naming {
  readonly key: ByteString;
  readonly name: string;
}

/** Returns an item's name as it is shown to users. */
export function nameOf(key: ByteString, bytes: Uint8Array): string {
  const type = itemTypeOf(key);
  if (type === 'config-entry') {
    const entry = entryDefinitionCodec.decode(bytes);
    if (!isMalformed(entry)) return `${entry.kind}/${entry.name}`;
  } else if (type === 'policy' || type === 'role') {
    const named = (type === 'policy' ? policyDefinitionCodec : roleDefinitionCodec).decode(bytes);
    if (!isMalformed(named)) return named.name;
  }
  return fromByteString(key);
}

/** Whether an item is a policy or a role. */
export function hasUniqueName(key: ByteString): boolean {
  const type = itemTypeOf(key);
  return type === 'policy' || type === 'role';
}

/** The policies and roles that some operations write. */
export function namingsOf(operations: readonly WriteOperation[]): readonly Naming[] {
  return operations.flatMap((one) =>
    one.type === 'set' && hasUniqueName(one.key)
      ? [{ key: one.key, name: nameOf(one.key, one.value) }]
      : [],
  );
}

/**
 * Finds a rollout that reserves a policy or role name. A rollout reserves both the new and the
 * former names of its items, since an abort would restore the former ones.
 */
export function claimOnName(
  rollouts: readonly Rollout[],
  { key, name }: Naming,
): Claim | undefined {
  const [type, wanted] = [itemTypeOf(key), tableKey(name)];
  for (const rollout of rollouts) {
    const change = rollout.changes.find(
      (one) =>
        itemTypeOf(one.key) === type &&
        (tableKey(one.name) === wanted || tableKey(one.formerName) === wanted),
    );
    if (change !== undefined) return { rollout, change };
  }
  return undefined;
}

/** Whether a name is already in use by an item other than those with the given keys. */
export function isNameTaken(
  transaction: StateTransaction,
  { key, name }: Naming,
  rewritten: readonly { readonly key: ByteString }[],
): boolean {
  const holders =
    itemTypeOf(key) === 'policy'
      ? transaction
          .table(policyTable)
          .entriesBy('name', tableKey(name))
          .map(({ value }) => policyTable.key(value))
      : transaction
          .table(roleTable)
          .entriesBy('name', tableKey(name))
          .map(({ value }) => roleTable.key(value));
  return holders.some((holder) => !rewritten.some((one) => one.key === holder));
}
