import type { TreeEntry } from '@konsul/runtime/tree';
import type { ByteString } from '../../../store/byte-string.js';
import { type Filtered, filteredOut, filterMap } from '../../../store/filtered.js';
import { type QueryAnswer, type State, tablesIndex, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSameBytes } from '../../../store/structural-equality.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { type KvPair, kvTable, lockTable, tombstoneTable } from './table.js';

/** The key, value and flags that a client writes. */
export interface KvWrite {
  readonly key: ByteString;
  readonly value: Uint8Array;
  readonly flags: bigint;
}

/** The session that has the lock of a pair, and how many times the pair was locked. */
type KvLock = Pick<KvPair, 'lockIndex' | 'session'>;

/** Writes a pair and keeps its lock as it is. If nothing changes, the pair keeps its index. */
export function setKv(transaction: StateTransaction, write: KvWrite): undefined {
  const { lockIndex = 0, session = '' } = transaction.table(kvTable).get(write.key) ?? {};
  writeKv(transaction, write, { lockIndex, session });
}

/** Writes a pair with its lock. If nothing changes, the pair keeps its index. */
export function writeKv(
  transaction: StateTransaction,
  { key, value, flags }: KvWrite,
  { lockIndex, session }: KvLock,
): void {
  const pairs = transaction.table(kvTable);
  const existing = pairs.get(key);
  if (
    existing !== undefined &&
    existing.flags === flags &&
    existing.lockIndex === lockIndex &&
    existing.session === session &&
    isSameBytes(existing.value, value)
  ) {
    return;
  }
  const { index } = transaction;
  const createIndex = existing?.createIndex ?? index;
  pairs.put({ key, value, flags, lockIndex, session, createIndex, modifyIndex: index });
}

/**
 * Writes a pair only if the key was last changed at `expectedIndex`. An `expectedIndex` of 0 means
 * that the key must not exist.
 *
 * @returns whether the condition was met.
 */
export function casKv(
  transaction: StateTransaction,
  write: KvWrite,
  expectedIndex: number,
): boolean {
  const existing = transaction.table(kvTable).get(write.key);
  if ((existing?.modifyIndex ?? 0) !== expectedIndex) return false;
  setKv(transaction, write);
  return true;
}

/** Deletes a key. A missing key is no error. */
export function deleteKv(transaction: StateTransaction, key: ByteString): undefined {
  if (!transaction.table(kvTable).delete(key)) return;
  transaction.table(lockTable).delete(key);
  putTombstone(transaction, key);
}

/**
 * Deletes a key if it was last changed at `expectedIndex`.
 *
 * @returns whether the key is gone: true also if it did not exist.
 */
export function deleteKvCas(
  transaction: StateTransaction,
  key: ByteString,
  expectedIndex: number,
): boolean {
  const existing = transaction.table(kvTable).get(key);
  if (existing === undefined) return true;
  if (existing.modifyIndex !== expectedIndex) return false;
  deleteKv(transaction, key);
  return true;
}

/** Deletes every key with a prefix, except those that begin with `spared`. */
export function deleteKvTree(
  transaction: StateTransaction,
  prefix: ByteString,
  spared?: ByteString,
): undefined {
  const pairs = transaction.table(kvTable);
  const [first] = spared === undefined ? [] : pairs.scan(spared);
  if (spared !== undefined && first !== undefined) {
    deleteBeside(transaction, prefix, spared);
    return;
  }
  if (pairs.deletePrefix(prefix) === 0) return;
  transaction.table(lockTable).deletePrefix(prefix);
  // The new tombstone covers the whole prefix, so the older ones below it can go.
  transaction.table(tombstoneTable).deletePrefix(prefix);
  putTombstone(transaction, prefix);
}

/**
 * Deletes the keys under `prefix`, except those under `spared`. It deletes whole branches of the
 * tree, so the cost does not depend on the number of keys.
 */
function deleteBeside(transaction: StateTransaction, prefix: ByteString, spared: ByteString): void {
  for (let depth = prefix.length; depth < spared.length; depth += 1) {
    const above = spared.slice(0, depth);
    deleteKv(transaction, above);
    for (let code = 0; code < 256; code += 1) {
      if (code === spared.charCodeAt(depth)) continue;
      deleteKvTree(transaction, above + String.fromCharCode(code));
    }
  }
}

/**
 * Reads one pair. The answer carries the pair's index, or the index of the whole table if the key
 * is missing.
 */
export function getKv(
  state: State,
  key: ByteString,
  watch: WatchSet,
): QueryAnswer<KvPair | undefined> {
  const value = treeOf(state, kvTable).getWatched(key, watch);
  return { index: value?.modifyIndex ?? tablesIndex(state, kvTable, tombstoneTable), value };
}

/** The pairs whose keys begin with a prefix, in byte order. */
export function listKv(
  state: State,
  prefix: ByteString,
  watch: WatchSet,
): QueryAnswer<Filtered<KvPair>> {
  const entries = treeOf(state, kvTable).entriesWatched(prefix, watch);
  return { index: prefixIndex(state, prefix), value: filterMap(entries, ({ value }) => value) };
}

interface KeysQuery {
  readonly prefix: ByteString;
  readonly separator?: ByteString;
  /** Other keys count as absent, also for the shortened ones. Default: all are listed. */
  readonly isListed?: (key: ByteString) => boolean;
}

/**
 * The keys that begin with a prefix, in byte order. With a separator, each key is cut off after the
 * first separator that follows the prefix, and each shortened key appears once.
 */
export function listKvKeys(
  state: State,
  query: KeysQuery,
  watch: WatchSet,
): QueryAnswer<Filtered<ByteString>> {
  const { prefix } = query;
  const entries = treeOf(state, kvTable).entriesWatched(prefix, watch);
  return { index: prefixIndex(state, prefix), value: foldedKeys(entries, query) };
}

function foldedKeys(
  entries: Iterable<TreeEntry<KvPair>>,
  { prefix, separator = '', isListed }: KeysQuery,
): Filtered<ByteString> {
  let folded: ByteString | undefined;
  return filterMap(entries, ({ key }) => {
    if (folded !== undefined && key.startsWith(folded)) return filteredOut;
    if (isListed?.(key) === false) return filteredOut;
    const at = separator === '' ? -1 : key.indexOf(separator, prefix.length);
    folded = at < 0 ? undefined : key.slice(0, at + separator.length);
    return folded ?? key;
  });
}

/**
 * The index of the newest write or deletion below a prefix. If deletions did not count, the index
 * would go backwards when the newest key is deleted. Falls back to the index of the whole table if
 * the prefix has neither.
 */
function prefixIndex(state: State, prefix: ByteString): number {
  if (prefix === '') return tablesIndex(state, kvTable, tombstoneTable);
  const newestPair = treeOf(state, kvTable).newestIndex(prefix);
  const index = Math.max(newestPair, treeOf(state, tombstoneTable).newestIndex(prefix));
  return index > 0 ? index : tablesIndex(state, kvTable, tombstoneTable);
}

/** Writes a pair and releases its lock. */
export function unlock(transaction: StateTransaction, { key, value, flags }: KvWrite): void {
  const lockIndex = transaction.table(kvTable).get(key)?.lockIndex ?? 0;
  writeKv(transaction, { key, value, flags }, { session: '', lockIndex });
  transaction.table(lockTable).delete(key);
}

/** Replaces the lock of an existing pair. */
export function putLock(
  transaction: StateTransaction,
  { key, session, lockIndex }: Pick<KvPair, 'key' | 'session' | 'lockIndex'>,
): void {
  const pair = transaction.table(kvTable).get(key);
  if (pair === undefined) return;
  writeKv(transaction, pair, { session, lockIndex });
  if (session === '') transaction.table(lockTable).delete(key);
  else transaction.table(lockTable).put({ key, session });
}

/** Releases all locks on keys with a prefix. */
export function unlockAll(transaction: StateTransaction, prefix: ByteString): void {
  for (const { key } of transaction.table(lockTable).entries(prefix)) {
    const pair = transaction.table(kvTable).get(key);
    if (pair !== undefined) unlock(transaction, pair);
  }
}

/** Records that a key, or everything with a prefix, was deleted at this log index. */
export function putTombstone(transaction: StateTransaction, key: ByteString): void {
  transaction.table(tombstoneTable).put({ key, modifyIndex: transaction.index });
}

/**
 * The number of tombstones that one step scans. Scanning this many takes about as long as deleting
 * one.
 */
const LOOKED_AT_PER_STEP = 100;

/**
 * Deletes the tombstones up to and including `upToIndex`, which the leader chooses by their age.
 * There may be very many, so the work is done in steps, and other work can run between them.
 */
export function reapTombstones(transaction: StateTransaction, upToIndex: number): undefined {
  transaction.later(reaping(transaction, upToIndex));
}

function* reaping(transaction: StateTransaction, upToIndex: number): Generator<undefined> {
  const tombstones = transaction.table(tombstoneTable);
  const old: ByteString[] = [];
  let count = 0;
  for (const { key, value } of tombstones.scan()) {
    if (value.modifyIndex <= upToIndex) old.push(key);
    count += 1;
    if (count % LOOKED_AT_PER_STEP === 0) yield;
  }
  for (const key of old) {
    tombstones.delete(key);
    yield;
  }
}
