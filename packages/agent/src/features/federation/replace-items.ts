import type { Item } from '@konsul/replicator/core';
import type { ByteString } from '../../store/byte-string.js';
import type { StateTransaction } from '../../store/state-transaction.js';
import type { GlobalKind } from './global-kind.js';
import { noteRecord } from './item-digests.js';
import { stagedTable, unreadTable, versionTable } from './table.js';

/** The known kinds of global data, and the log format up to which they are decoded. */
export interface ItemRules {
  readonly kinds: readonly GlobalKind[];
  /**
   * The newest log format that every server of the datacenter reads. Items of later formats are
   * kept as raw bytes, so that all servers have the same state.
   */
  readonly format: number;
}

/** The kind that a key belongs to; undefined: a kind of a later release. */
export function kindOf(kinds: readonly GlobalKind[], key: string): GlobalKind | undefined {
  return kinds.find(({ prefix }) => key.startsWith(prefix));
}

/** Whether an item is users' data, as opposed to `GlobalKind.isIncidental`. */
export function isUsersItem(kinds: readonly GlobalKind[], key: string): boolean {
  return kindOf(kinds, key)?.isIncidental !== true;
}

/** Why this release cannot use an item; undefined: it can. */
export function objectionTo(
  kinds: readonly GlobalKind[],
  key: string,
  value: Uint8Array,
): string | undefined {
  const kind = kindOf(kinds, key);
  return kind === undefined
    ? 'this release knows no such kind of data'
    : kind.objectionTo(key, value);
}

/**
 * Stores an item; `undefined` removes it with its version.
 *
 * An item that this release cannot decode is kept as raw bytes: it must not stop replication, the
 * digests of two datacenters agree only with it, and other datacenters may get it only from this
 * one.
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
    kind.objectionTo(key, value) === undefined;
  // A staged value only stands in for the version that is being replaced.
  transaction.table(stagedTable).delete(key);
  if (isRead) {
    kind.put(transaction, key, value);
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

/** Deletes everything below a prefix, as cheaply as one item. */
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
