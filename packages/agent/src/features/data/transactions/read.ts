import { type Filtered, type filteredOut, filterMap } from '../../../store/filtered.js';
import type { QueryAnswer } from '../../../store/state.js';
import { type State, tablesIndex } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import { ignoredWatches, type WatchSet } from '../../../store/watch-set.js';
import { checkTable, nodeTable, serviceTable } from '../catalog/table.js';
import { listKv } from '../kv/pairs.js';
import { kvTable, tombstoneTable } from '../kv/table.js';
import { noRecord, type TxnItem, type TxnOperation, type TxnRecord } from './messages.js';
import { excessiveRepetition, REPEATED_BYTES_MAX } from './repeated-reads.js';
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
): QueryAnswer<Filtered<TxnItem>> {
  for (const { name } of TABLES) watch.addPrefix(name, '');
  const index = tablesIndex(state, ...TABLES);
  const excessAt = excessiveRepetition(state, operations);
  if (excessAt !== undefined) {
    const what = `the operations return more than ${REPEATED_BYTES_MAX} bytes of the same keys again; read each key once`;
    return { index, value: [txnError(excessAt, what)] };
  }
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

function treeOfKeys(state: State, prefix: string): Filtered<TxnRecord> {
  return filterMap(listKv(state, prefix, ignoredWatches).value, (kv) => ({ ...noRecord, kv }));
}

function* itemsOf(
  outcomes: readonly (Filtered<TxnRecord> | string)[],
): Generator<TxnItem | typeof filteredOut> {
  for (const outcome of outcomes) {
    if (typeof outcome === 'string') continue;
    yield* filterMap(outcome, (record) => ({ ...record, error: undefined }));
  }
}
