import { type passedOver, type Sifted, sift } from '../../../store/sifted.js';
import type { QueryAnswer } from '../../../store/state.js';
import { type State, tablesIndex } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { ignoredWatches, type WatchSet } from '../../../store/watch-set.js';
import { checkTable, nodeTable, serviceTable } from '../catalog/table.js';
import { listKv } from '../kv/pairs.js';
import { kvTable, tombstoneTable } from '../kv/table.js';
import { noRecord, type TxnItem, type TxnOperation, type TxnRecord } from './messages.js';
import { step } from './run.js';
import { txnError } from './txn-error.js';

const TABLES = [kvTable, tombstoneTable, nodeTable, serviceTable, checkTable];

/**
 * Executes a read-only transaction. The keys of a `get-tree` operation are read lazily, while the
 * answer is sent.
 */
export function readTxn(
  state: State,
  operations: readonly TxnOperation[],
  watch: WatchSet,
): QueryAnswer<Sifted<TxnItem>> {
  for (const { name } of TABLES) watch.addPrefix(name, '');
  const index = tablesIndex(state, ...TABLES);
  const scratch = new StateTransaction(state, index);
  const outcomes = operations.map((operation) =>
    operation.verb === 'get-tree' && operation.kv !== undefined
      ? treeOfKeys(state, operation.kv.key)
      : step(scratch, operation),
  );
  const errors = outcomes.flatMap((outcome, at) =>
    typeof outcome === 'string' ? [txnError(at, outcome)] : [],
  );
  return { index, value: errors.length > 0 ? errors : itemsOf(outcomes) };
}

function treeOfKeys(state: State, prefix: string): Sifted<TxnRecord> {
  return sift(listKv(state, prefix, ignoredWatches).value, (kv) => ({ ...noRecord, kv }));
}

function* itemsOf(
  outcomes: readonly (Sifted<TxnRecord> | string)[],
): Generator<TxnItem | typeof passedOver> {
  for (const outcome of outcomes) {
    if (typeof outcome === 'string') continue;
    yield* sift(outcome, (record) => ({ ...record, error: undefined }));
  }
}
