import type { WriteOperation } from '@konsul/replicator/core';
import type { GlobalOutcome } from '../../request/endpoint.js';
import { type State, treeOf } from '../../store/state.js';
import { StateTransaction } from '../../store/state-transaction.js';
import { isFederated } from '../federation/table.js';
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
  for (const operation of operations) {
    const { verb, kv } = operation;
    if (kv === undefined) continue;
    if (CONDITIONS.has(verb) && !writes.some((write) => touches(write, kv.key))) {
      const found = treeOf(state, kvTable).get(kv.key);
      const expected = expectationOf(state, kv.key, found?.modifyIndex ?? 0) ?? 'absent';
      checks.push({ type: 'check', key: kv.key, expected });
    }
    writes.push(...writesOf(operation));
  }
  return [...checks, ...writes];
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
