import type { StateTransaction } from '../../../store/state-transaction.js';
import { currentRole } from '../../global/federation/table.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import { kvTable } from '../kv/table.js';
import { endSession } from '../sessions/end-sessions.js';
import { stepCheck, stepNode, stepService } from './catalog-steps.js';
import { kvReadVerbs, stepKv } from './kv-steps.js';
import { applyLockingTxn } from './locking-txn.js';
import {
  type LoggedTxn,
  noRecord,
  type TxnItem,
  type TxnOperation,
  type TxnRecord,
} from './messages.js';
import { txnError } from './txn-error.js';

/**
 * Maximum number of keys that `get-tree` operations may return in a transaction that writes, since
 * its answer is sent in one piece.
 */
export const TREE_COUNT_MAX = 4096;
const READ_BYTES_MAX = 4_194_304;

/** Whether an operation changes nothing. An unknown verb does not count as a read. */
export function isRead({ verb, kv, sessionId }: TxnOperation): boolean {
  if (sessionId !== undefined) return false;
  if (kv !== undefined) return kvReadVerbs.has(verb);
  return verb === 'get';
}

/** Whether an operation concerns a global key, which every datacenter of a federation has. */
export function isGlobal({ kv }: TxnOperation): boolean {
  return kv?.key.startsWith(GLOBAL_PREFIX) === true;
}

/** Whether an operation concerns the lock of a key. */
export function isAboutLock({ verb, kv }: TxnOperation): boolean {
  return kv !== undefined && ['lock', 'unlock', 'check-session'].includes(verb);
}

/**
 * Executes all operations of a transaction, or none if one fails. @returns the answer; if there are
 * errors, it contains nothing else.
 */
export function applyTxn(transaction: StateTransaction, logged: LoggedTxn): readonly TxnItem[] {
  const { operations } = logged;
  const run = (): readonly TxnItem[] => runTxn(transaction, operations).flat();
  const items = isOfFederation(transaction, operations)
    ? operations.every(isGlobal) && operations.some(isAboutLock)
      ? applyLockingTxn(transaction, logged, run)
      : refuseGlobal(operations)
    : run();
  const errors = items.filter(({ error }) => error !== undefined);
  if (errors.length === 0) return items;
  transaction.undo();
  return errors;
}

/**
 * Executes the operations one after the other, even after a failure. Each one sees the changes of
 * those before it.
 */
export function runTxn(
  transaction: StateTransaction,
  operations: readonly TxnOperation[],
): readonly (readonly TxnItem[])[] {
  let bytesLeft = READ_BYTES_MAX;
  let treeCount = 0;
  let isNodeRemoved = false;
  return operations.map((operation, at) => {
    const { kv, node, check, verb } = operation;
    // Finish the deferred work of earlier operations before this operation reads the state. They
    // may have ended sessions, which changes keys and checks, or removed a node with its services.
    const mayRead = kv !== undefined || (check !== undefined && verb !== 'set');
    if (mayRead || isNodeRemoved) transaction.settle();
    isNodeRemoved = node !== undefined && verb !== 'get';
    if (verb === 'get-tree' && kv !== undefined) {
      treeCount += transaction.table(kvTable).count(kv.key);
      if (treeCount > TREE_COUNT_MAX) {
        return [
          txnError(at, `${treeCount} keys are more than the ${TREE_COUNT_MAX} ${READ_ADVICE}`),
        ];
      }
    }
    const outcome = step(transaction, operation);
    if (typeof outcome === 'string') return [txnError(at, outcome)];
    for (const record of outcome) bytesLeft -= record.kv?.value.length ?? 0;
    return bytesLeft < 0
      ? [txnError(at, `the values have more than the ${READ_BYTES_MAX} bytes ${READ_ADVICE}`)]
      : outcome.map((record) => ({ ...record, error: undefined }));
  });
}

const READ_ADVICE = 'that a transaction which writes may read; read them in one of its own';

/** Executes one operation. @returns the records of the answer, or the reason for a failure. */
export function step(
  transaction: StateTransaction,
  { verb, kv, node, service, check, sessionId }: TxnOperation,
): readonly TxnRecord[] | string {
  if (kv !== undefined) {
    return records(stepKv(transaction, verb, kv), (found) => ({ ...noRecord, kv: found }));
  }
  if (node !== undefined) {
    return records(stepNode(transaction, verb, node), (found) => ({ ...noRecord, node: found }));
  }
  if (service !== undefined) {
    const found = stepService(transaction, verb, service);
    return records(found, (one) => ({ ...noRecord, service: one }));
  }
  if (check !== undefined) {
    return records(stepCheck(transaction, verb, check), (found) => ({ ...noRecord, check: found }));
  }
  if (sessionId === undefined) return 'the operation is about nothing that this server knows';
  if (verb !== 'delete') return `unknown Session verb ${JSON.stringify(verb)}`;
  endSession(transaction, sessionId);
  return [];
}

function isOfFederation(
  transaction: StateTransaction,
  operations: readonly TxnOperation[],
): boolean {
  return currentRole(transaction).record !== undefined && operations.some(isGlobal);
}

/**
 * Refuses a transaction with global keys that has reached the datacenter's own log. Global keys
 * must be written through the federation, which cannot write local data in the same step.
 */
function refuseGlobal(operations: readonly TxnOperation[]): readonly TxnItem[] {
  // If all keys are global, the transaction should have gone to the federation. It only gets here
  // if the datacenter joined after the transaction was sent.
  const what = operations.every(isGlobal)
    ? 'global keys are written by the primary datacenter; try again'
    : `keys below "${GLOBAL_PREFIX}" belong to the federation: change them in a transaction of their own`;
  return operations.flatMap((operation, at) => (isGlobal(operation) ? [txnError(at, what)] : []));
}

function records<Value>(
  outcome: readonly Value[] | string,
  recordOf: (value: Value) => TxnRecord,
): readonly TxnRecord[] | string {
  return typeof outcome === 'string' ? outcome : outcome.map(recordOf);
}
