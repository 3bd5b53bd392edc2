import { itemKinds, type WriteOperation } from '@konsul/replicator/core';
import { type ByteString, tableKey } from '../../store/byte-string.js';
import { isMalformed } from '../../store/codec.js';
import { writtenFormatIn } from '../../store/log-format.js';
import type { StateTransaction } from '../../store/state-transaction.js';
import type { Table } from '../../store/table.js';
import {
  policyDefinitionCodec,
  policyTable,
  roleDefinitionCodec,
  roleTable,
  secretKey,
  tokenDefinitionCodec,
  tokenTable,
} from '../acl/table.js';

/** The first log format in which the primary refuses duplicates in any write of items. */
const FORMAT = 4;

/** The reason why the primary refuses a write that would create a duplicate. */
export const DUPLICATE_TEXT = 'another policy or role has this name, or another token this secret';

/** A name that only one item may have, although it is not the item's key. */
interface UniqueName {
  /** The name, together with its kind. */
  readonly name: string;
  /** The keys of the stored items that have the name. */
  readonly holders: readonly ByteString[];
}

/**
 * Refuses a write of items that would create a duplicate. Write-backs and datacenters of older
 * releases send such writes, which they compute from a copy that may be out of date.
 */
export function objectionToDuplicates(
  transaction: StateTransaction,
  operations: readonly WriteOperation[],
): string | undefined {
  if (writtenFormatIn(transaction) < FORMAT) return undefined;
  return duplicatesIn(transaction, operations).size > 0 ? DUPLICATE_TEXT : undefined;
}

/**
 * The keys of the items to which these operations would give a policy's name, a role's name or a
 * token's secret that another item has afterwards. Of two new holders, the first keeps the name.
 */
export function duplicatesIn(
  transaction: StateTransaction,
  operations: readonly WriteOperation[],
): ReadonlySet<ByteString> {
  const named = new Map<ByteString, UniqueName | undefined>();
  for (const operation of operations) {
    if (operation.type === 'delete') named.set(operation.key, undefined);
    if (operation.type === 'set') named.set(operation.key, uniqueNameOf(transaction, operation));
  }
  const duplicates = new Set<ByteString>();
  const taken = new Set<string>();
  for (const [key, unique] of named) {
    if (unique === undefined || unique.holders.includes(key)) continue;
    const { name, holders } = unique;
    const isKept = (holder: ByteString): boolean =>
      !named.has(holder) || named.get(holder)?.name === name;
    if (taken.has(name) || holders.some(isKept)) duplicates.add(key);
    else taken.add(name);
  }
  return duplicates;
}

function uniqueNameOf(
  transaction: StateTransaction,
  { kind, value }: Extract<WriteOperation, { readonly type: 'set' }>,
): UniqueName | undefined {
  const find = <Row, Index extends string>(
    table: Table<Row, Index>,
    index: Index,
    name: ByteString,
  ): UniqueName => {
    const rows = transaction.table(table).entriesBy(index, name);
    return { name: `${kind} ${name}`, holders: rows.map((row) => table.key(row.value)) };
  };
  if (kind === itemKinds.aclToken) {
    const token = tokenDefinitionCodec.decode(value);
    return isMalformed(token) ? undefined : find(tokenTable, 'secret', secretKey(token.secretId));
  }
  if (kind === itemKinds.aclPolicy) {
    const policy = policyDefinitionCodec.decode(value);
    return isMalformed(policy) ? undefined : find(policyTable, 'name', tableKey(policy.name));
  }
  if (kind !== itemKinds.aclRole) return undefined;
  const role = roleDefinitionCodec.decode(value);
  return isMalformed(role) ? undefined : find(roleTable, 'name', tableKey(role.name));
}
