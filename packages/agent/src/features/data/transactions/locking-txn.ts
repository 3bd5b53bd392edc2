import { itemKinds, type WriteOperation } from '@konsul/replicator/core/internal';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { globalValue } from '../kv/global-keys.js';
import { publish, refuseElsewhere } from '../kv/global-locks.js';
import { putLock } from '../kv/pairs.js';
import { type KvPair, kvTable } from '../kv/table.js';
import type { LoggedTxn, TxnItem, TxnOperation } from './messages.js';
import { txnError } from './txn-error.js';

/** The writes to send to all datacenters for an operation on a global key. */
function writesOf({ verb, kv }: TxnOperation): readonly WriteOperation[] {
  if (kv === undefined) return [];
  const { key, flags, value } = kv;
  switch (verb) {
    case 'set':
    case 'cas':
    case 'lock':
    case 'unlock':
      return [{ type: 'set', key, kind: itemKinds.kv, value: globalValue(flags, value) }];
    case 'delete':
    case 'delete-cas':
      return [{ type: 'delete', key }];
    case 'delete-tree':
      return [{ type: 'delete-prefix', prefix: key }];
    default:
      return [];
  }
}

/**
 * Executes a transaction that locks or unlocks global keys, which only the primary can do. The
 * written keys are sent to all datacenters; the locks stay in the primary.
 *
 * @param run executes the operations as if the keys were local ones.
 */
export function applyLockingTxn(
  transaction: StateTransaction,
  { operations, datacenter }: LoggedTxn,
  run: () => readonly TxnItem[],
): readonly TxnItem[] {
  const refuse = (what: string): readonly TxnItem[] => [txnError(0, what)];
  const refusal = refuseElsewhere(transaction, datacenter);
  if (refusal !== undefined) return refuse(refusal.message);
  const items = run();
  if (items.some(({ error }) => error !== undefined)) return items;
  const locked = operations.flatMap(({ verb, kv }): readonly KvPair[] => {
    const isChanged = verb === 'lock' || verb === 'unlock';
    const pair = isChanged && kv !== undefined ? transaction.table(kvTable).get(kv.key) : undefined;
    return pair === undefined ? [] : [pair];
  });
  const pairs = transaction.table(kvTable);
  const isLast = items.map(({ kv }) => kv && kv.modifyIndex === pairs.get(kv.key)?.modifyIndex);
  transaction.undo();
  const failure = publish(transaction, operations.flatMap(writesOf), datacenter);
  if (failure !== undefined) return refuse(failure.message);
  for (const pair of locked) putLock(transaction, pair);
  // A write of the same bytes left the key as it was in the first run, but it is a new version.
  return items.map(({ kv, ...item }, at) => {
    const modifyIndex = kv && isLast[at] ? pairs.get(kv.key)?.modifyIndex : undefined;
    return { ...item, kv: kv && { ...kv, modifyIndex: modifyIndex ?? kv.modifyIndex } };
  });
}
