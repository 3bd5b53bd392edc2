import { type Item, isSameVersion } from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { GlobalKind } from '../../global-kind.js';
import { noteRecord } from './item-digests.js';
import { stagedTable, unreadTable, versionTable } from './table.js';

/**
 * The first log format in which the primary executes requests, and in which each version of an item
 * has an index of its own.
 */
export const REQUEST_FORMAT = 4;

/** The known kinds of global data, and the log format up to which they are decoded. */
export interface ItemRules {
  readonly kinds: readonly GlobalKind[];
  /**
   * The newest log format that every server of the datacenter reads. Items of later formats are
   * kept as raw bytes, so that all servers have the same state.
   */
  readonly format: number;
}

/**
 * Finds the kind that a key belongs to. Returns undefined for a kind that only a newer release
 * knows.
 */
export function kindOf(kinds: readonly GlobalKind[], key: string): GlobalKind | undefined {
  return kinds.find(({ prefix }) => key.startsWith(prefix));
}

/**
 * Whether an item is user data, rather than metadata about other items (see
 * `GlobalKind.isIncidental`).
 */
export function isUsersItem(kinds: readonly GlobalKind[], key: string): boolean {
  return kindOf(kinds, key)?.isIncidental !== true;
}

/** Returns why this release cannot use an item, or undefined if it can. */
export function problemOf(
  kinds: readonly GlobalKind[],
  key: string,
  value: Uint8Array,
): string | undefined {
  const kind = kindOf(kinds, key);
  return kind === undefined
    ? 'this release knows no such kind of data'
    : kind.problemOf(key, value);
}

/**
 * Stores an item. If `item` is undefined, removes the item and its version.
 *
 * An item that this release cannot decode is kept as raw bytes, for three reasons: it must not stop
 * replication, the digests of two datacenters would differ without it, and this datacenter may be
 * the only source of it for others.
 */
export function replaceItem(
  transaction: StateTransaction,
  { kinds, format }: ItemRules,
  { key, item }: { readonly key: ByteString; readonly item: Item | undefined },
): void {
  const kind = kindOf(kinds, key);
  const value = item?.value;
  const isRead =
    item !== undefined &&
    value !== undefined &&
    kind !== undefined &&
    kind.format <= format &&
    kind.problemOf(key, value) === undefined;
  // Drop any value that a rollout has staged for the item: it applies only to the version that is
  // being replaced.
  const wasStaged = transaction.table(stagedTable).delete(key);
  if (isRead) {
    kind.put(transaction, key, value);
    // The end of a rollout must not wake readers that have its value already.
    if (format >= REQUEST_FORMAT && !wasStaged) renewIndex(transaction, kind, item);
    const record = transaction.table(kind.table).get(key);
    noteRecord({ key, version: item.version, record }, value);
  } else kind?.delete(transaction, key);
  const unread = transaction.table(unreadTable);
  if (isRead || item === undefined || value === undefined) unread.delete(key);
  else unread.put({ key, kind: item.kind, value, modifyIndex: transaction.index });
  const versions = transaction.table(versionTable);
  if (item === undefined) versions.delete(key);
  else {
    const isDeleted = value === undefined;
    versions.put({ key, kind: item.kind, ...item.version, isDeleted, atIndex: transaction.index });
  }
}

/**
 * Gives a new version a new index even if its bytes are the same. Otherwise a check-and-set would
 * pass on an item that was deleted and created again while this datacenter lagged.
 */
function renewIndex(transaction: StateTransaction, kind: GlobalKind, { key, version }: Item): void {
  const rows = transaction.table(kind.table);
  const row = rows.get(key) as { readonly modifyIndex?: number } | undefined;
  if ((row?.modifyIndex ?? transaction.index) === transaction.index) return;
  const held = transaction.table(versionTable).get(key);
  if (held !== undefined && isSameVersion(held, version)) return;
  rows.put({ ...row, modifyIndex: transaction.index });
}

/** Deletes all items below a prefix, at the same cost as deleting one item. */
export function clearBelow(
  transaction: StateTransaction,
  kinds: readonly GlobalKind[],
  prefix: ByteString,
): void {
  for (const kind of kinds) {
    if (prefix.startsWith(kind.prefix)) kind.deletePrefix(transaction, prefix);
    else if (kind.prefix.startsWith(prefix)) kind.deletePrefix(transaction, kind.prefix);
  }
  transaction.table(stagedTable).deletePrefix(prefix);
  transaction.table(unreadTable).deletePrefix(prefix);
  transaction.table(versionTable).deletePrefix(prefix);
}
