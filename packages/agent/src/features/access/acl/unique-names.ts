import {
  covers,
  type Item,
  type ItemReader,
  isSameValue,
  isSameVersion,
  itemKinds,
  mergeModeOf,
  type RoleAction,
  type RoleOutcome,
  type WriteOperation,
} from '@konsul/replicator/core/internal';
import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { isMalformed } from '../../../store/codec.js';
import { writtenFormatIn } from '../../../store/log-format.js';
import { demand } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { Table } from '../../../store/table.js';
import { currentRole } from '../../global/federation/table.js';
import {
  policyDefinitionCodec,
  policyTable,
  roleDefinitionCodec,
  roleTable,
  secretKey,
  tokenDefinitionCodec,
  tokenTable,
} from './table.js';

/** The first log format in which the primary refuses duplicates in any write of items. */
const FORMAT = 4;

/** A name that only one item may have, although it is not the item's key. */
interface UniqueName {
  /** The name, together with its kind. */
  readonly name: string;
  /** The item in an error text, which never shows a secret. */
  readonly label: string;
  /** The keys of the stored items that have the name. */
  readonly holders: readonly ByteString[];
}

/**
 * Refuses a write of items that would create a duplicate. Write-backs and the fallback write
 * path send such writes, which they compute from a copy that may be out of date.
 */
export function checkDuplicates(
  transaction: StateTransaction,
  operations: readonly WriteOperation[],
): string | undefined {
  if (writtenFormatIn(transaction) < FORMAT) return undefined;
  const [label] = duplicatesIn(transaction, operations).values();
  return label && `another ${label} exists already`;
}

/**
 * The labels, by key, of the items to which these operations would give a policy's name, a role's
 * name or a token's secret that another item has afterwards. Of two new holders, the first keeps the
 * name.
 */
export function duplicatesIn(
  transaction: StateTransaction,
  operations: readonly WriteOperation[],
): ReadonlyMap<ByteString, string> {
  const named = new Map<ByteString, UniqueName | undefined>();
  for (const operation of operations) {
    if (operation.type === 'delete') named.set(operation.key, undefined);
    if (operation.type === 'set') named.set(operation.key, uniqueNameOf(transaction, operation));
  }
  const duplicates = new Map<ByteString, string>();
  const taken = new Set<string>();
  for (const [key, unique] of named) {
    if (unique === undefined || unique.holders.includes(key)) continue;
    const { name, holders } = unique;
    const isKept = (holder: ByteString): boolean =>
      !named.has(holder) || named.get(holder)?.name === name;
    if (taken.has(name) || holders.some(isKept)) duplicates.set(key, unique.label);
    else taken.add(name);
  }
  return duplicates;
}

/**
 * Keeps names unique when a promotion merges a history in which another item has the same name.
 * The incoming item is set aside. A policy or role also stays, under a new name, since its tokens
 * may depend on its denials.
 */
export function withoutMergedDuplicates(
  transaction: StateTransaction,
  outcome: RoleOutcome,
  { action, items }: { readonly action: RoleAction; readonly items: ItemReader },
): RoleOutcome {
  if (action.type !== 'merge' || writtenFormatIn(transaction) < FORMAT) return outcome;
  if (outcome.refusal !== undefined) return outcome;
  if (mergeModeOf(currentRole(transaction), action.line) !== 'combine') return outcome;
  const changes = new Map(outcome.changes);
  // The new name comes without a new version, so the merge of versions alone would miss it.
  for (const item of action.items) {
    if (isRenamed(transaction, item, items)) changes.set(item.key, item);
  }
  const setAside = [...outcome.setAside];
  // A holder that the other side has seen is deleted or renamed by this merge, perhaps in a later part.
  const isRival = (key: ByteString): boolean => {
    const version = items.get(key)?.version;
    return version !== undefined && !covers(action.line, version);
  };
  for (const [key, item] of outcome.changes) {
    if (item?.value === undefined) continue;
    const { kind, value } = item;
    const holders = uniqueNameOf(transaction, { type: 'set', key, kind, value })?.holders ?? [];
    if (holders.includes(key) || !holders.some(isRival)) continue;
    const isToken = kind === itemKinds.aclToken;
    setAside.push({ item, reason: isToken ? 'missing' : 'replaced' });
    changes.set(key, isToken ? undefined : { ...item, value: renamed(item.kind, value) });
  }
  return { ...outcome, changes, setAside };
}

/** Whether an incoming item is this datacenter's own policy or role, renamed by another merge. */
function isRenamed(transaction: StateTransaction, theirs: Item, items: ItemReader): boolean {
  const { key, kind } = theirs;
  if (kind !== itemKinds.aclPolicy && kind !== itemKinds.aclRole) return false;
  const mine = items.get(key);
  return (
    mine?.value !== undefined &&
    isSameVersion(mine.version, theirs.version) &&
    uniqueNameOf(transaction, { type: 'set', key, kind, value: mine.value }) !== undefined &&
    isSameValue(renamed(kind, mine.value), theirs.value)
  );
}

/** The length of a name that leaves room for a suffix within a policy's 128 characters. */
const STEM_LENGTH_MAX = 119;

function renamed(kind: Item['kind'], value: Uint8Array): Uint8Array {
  const rename = <Named extends { readonly id: string; readonly name: string }>(
    old: Named,
  ): Named => ({
    ...old,
    name: `${old.name.slice(0, STEM_LENGTH_MAX)}-${old.id.slice(0, 8)}`,
  });
  return kind === itemKinds.aclPolicy
    ? policyDefinitionCodec.encode(rename(demand(policyDefinitionCodec.decode(value))))
    : roleDefinitionCodec.encode(rename(demand(roleDefinitionCodec.decode(value))));
}

function uniqueNameOf(
  transaction: StateTransaction,
  { kind, value }: Extract<WriteOperation, { readonly type: 'set' }>,
): UniqueName | undefined {
  const find = <Row, Index extends string>(
    table: Table<Row, Index>,
    index: Index,
    name: ByteString,
    label: string,
  ): UniqueName => {
    const rows = transaction.table(table).entriesBy(index, name);
    return { name: `${kind} ${name}`, label, holders: rows.map((row) => table.key(row.value)) };
  };
  if (kind === itemKinds.aclToken) {
    const token = tokenDefinitionCodec.decode(value);
    return isMalformed(token)
      ? undefined
      : find(tokenTable, 'secret', secretKey(token.secretId), 'token with this secret');
  }
  if (kind === itemKinds.aclPolicy) {
    const policy = policyDefinitionCodec.decode(value);
    return isMalformed(policy)
      ? undefined
      : find(policyTable, 'name', tableKey(policy.name), `policy "${policy.name}"`);
  }
  if (kind !== itemKinds.aclRole) return undefined;
  const role = roleDefinitionCodec.decode(value);
  return isMalformed(role)
    ? undefined
    : find(roleTable, 'name', tableKey(role.name), `role "${role.name}"`);
}
