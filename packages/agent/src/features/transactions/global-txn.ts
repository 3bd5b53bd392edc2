import type { WriteOperation } from '@konsul/replicator/core';
import type { GlobalOutcome } from '../../request/endpoint.js';
import type { ByteString } from '../../store/byte-string.js';
import { type State, treeOf } from '../../store/state.js';
import { StateTransaction } from '../../store/state-transaction.js';
import { NAMED_MAX } from '../federation/reduce.js';
import { isFederated, stagedTable } from '../federation/table.js';
import { expectationOf } from '../kv/global-write.js';
import { kvTable } from '../kv/table.js';
import { writesOf } from './locking-txn.js';
import type { TxnItem, TxnOperation, TxnRequest } from './messages.js';
import { isAboutLock, isGlobal, runTxn } from './run.js';
import { txnError } from './txn-error.js';

/**
 * The log index that writes get in a trial run of a transaction. It is higher than any real index.
 */
const TRIED = Number.MAX_SAFE_INTEGER;

/** Verbs whose result depends on the key's present value. */
const CONDITIONS: ReadonlySet<string> = new Set([
  'cas',
  'delete-cas',
  'get',
  'get-or-empty',
  'check-index',
  'check-not-exists',
]);

/**
 * Converts a transaction into the writes to send to the primary. The transaction is first run on
 * this datacenter's copy, and the writes are conditional on the versions in that copy. Returns
 * `conflict` if an operation fails in that run.
 *
 * Returns undefined if the datacenter's own log must execute the transaction instead: outside a
 * federation, or if an operation concerns local data or a lock. Locks on global keys exist only in
 * the primary's log.
 */
export function globalTxnOf(
  { operations }: TxnRequest,
  state: State,
): readonly WriteOperation[] | 'conflict' | undefined {
  if (!isFederated(state) || !operations.every(isGlobal) || operations.some(isAboutLock)) {
    return undefined;
  }
  if (errorsOf(tryTxn(state, operations)).length > 0) return 'conflict';
  const checks: WriteOperation[] = [];
  const writes: WriteOperation[] = [];
  /** The prefixes that `get-tree` has read, and whose keys are all checked. */
  const checkedPrefixes: string[] = [];
  const check = (key: ByteString): void => {
    if (writes.some((write) => touches(write, key))) return;
    const found = treeOf(state, kvTable).get(key);
    const expected = expectationOf(state, key, found?.modifyIndex ?? 0) ?? 'absent';
    checks.push({ type: 'check', key, expected });
  };
  for (const operation of operations) {
    const { verb, kv } = operation;
    if (kv === undefined) continue;
    if (CONDITIONS.has(verb)) check(kv.key);
    const keys = verb === 'get-tree' && keysBelow(state, kv.key, NAMED_MAX - checks.length);
    if (keys) {
      for (const key of keys) check(key);
      checkedPrefixes.push(kv.key);
    }
    const isSeen = verb === 'delete-tree' && checkedPrefixes.some((one) => kv.key.startsWith(one));
    writes.push(...(isSeen ? deletionsOf([...checks, ...writes], kv.key) : writesOf(operation)));
  }
  return [...checks, ...writes];
}

/**
 * The keys that begin with a prefix. Undefined if there are more than `countMax`, or if a rollout
 * has staged one of them here: the primary then holds other keys than this datacenter shows.
 */
function keysBelow(
  state: State,
  prefix: ByteString,
  countMax: number,
): readonly ByteString[] | undefined {
  if (treeOf(state, stagedTable).count(prefix) > 0) return undefined;
  const keys: ByteString[] = [];
  for (const { value } of treeOf(state, kvTable).entries(prefix)) {
    if (keys.push(value.key) > countMax) return undefined;
  }
  return keys;
}

/**
 * Deletes the keys below a prefix that the transaction has read or written. The primary cannot
 * check that a prefix has no further keys, so deleting the prefix would destroy keys that were added
 * meanwhile, and that nobody has read.
 */
function deletionsOf(known: readonly WriteOperation[], prefix: string): readonly WriteOperation[] {
  const keys = new Set<string>();
  for (const one of known) {
    if (one.type === 'delete') keys.delete(one.key);
    else if (one.type !== 'delete-prefix' && one.key.startsWith(prefix)) keys.add(one.key);
  }
  return [...keys].map((key) => ({ type: 'delete', key }));
}

/** The answer to a transaction of global keys. */
export function answerGlobalTxn(
  { operations }: TxnRequest,
  { before, after, isDone }: GlobalOutcome,
): readonly TxnItem[] {
  const tried = tryTxn(before, operations);
  const errors = errorsOf(tried);
  if (errors.length > 0) return errors;
  if (!isDone) {
    return [txnError(0, 'the primary datacenter holds other versions of these keys; try again')];
  }
  return tried.flat().map((item) => {
    const { kv } = item;
    if (kv === undefined || kv.modifyIndex !== TRIED) return item;
    const { createIndex = 0, modifyIndex = 0 } = treeOf(after, kvTable).get(kv.key) ?? {};
    return { ...item, kv: { ...kv, createIndex, modifyIndex } };
  });
}

function tryTxn(
  state: State,
  operations: readonly TxnOperation[],
): readonly (readonly TxnItem[])[] {
  return runTxn(new StateTransaction(state, TRIED), operations);
}

function errorsOf(tried: readonly (readonly TxnItem[])[]): readonly TxnItem[] {
  return tried.flat().filter(({ error }) => error !== undefined);
}

function touches(write: WriteOperation, key: string): boolean {
  return write.type === 'delete-prefix' ? key.startsWith(write.prefix) : write.key === key;
}
