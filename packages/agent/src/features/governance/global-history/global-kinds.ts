import type { Indexed } from '../../../store/indexed.js';
import { demand } from '../../../store/message.js';
import { treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { recordKind } from '../../global/federation/record-kind.js';
import type { GlobalKind } from '../../global-kind.js';
import { recordChanges } from './record-changes.js';
import { changesOfEntry } from './revisions.js';
import {
  CHANGE_PREFIX,
  type Change,
  changeCodec,
  changeKey,
  changeTable,
  HEAD_KEY,
  HISTORY_FORMAT,
  type HistoryHead,
  headCodec,
  headTable,
  historySizeTable,
  sizeOf,
} from './table.js';

const changes: GlobalKind<Change & Indexed> = recordKind<Change, 'age' | 'name'>({
  number: 70,
  place: 8,
  format: HISTORY_FORMAT,
  prefix: CHANGE_PREFIX,
  table: changeTable,
  content: changeCodec,
  // Leave the replaced value out: it may hold a secret.
  view: ({ revision }) => ({ Revision: revision }),
});

/**
 * The kind of global data that stores the history's change records. As global data, the records
 * reach every datacenter together with the write that they describe, and survive the loss of the
 * primary.
 */
export const globalChanges: GlobalKind<Change & Indexed> = {
  ...changes,
  isIncidental: true,
  mayBatch: true,
  companionsOf: recordChanges,
  lastCompanionOf(state, key) {
    const change = changesOfEntry(treeOf(state, changeTable), key).at(-1);
    return change && changeKey(change);
  },
  put: (transaction, key, bytes) =>
    measured(transaction, key, () => changes.put(transaction, key, bytes)),
  delete: (transaction, key) => measured(transaction, key, () => changes.delete(transaction, key)),
  deletePrefix(transaction, prefix) {
    let bytes = 0;
    for (const { value } of transaction.table(changeTable).scan(prefix)) bytes += sizeOf(value);
    changes.deletePrefix(transaction, prefix);
    grow(transaction, -bytes);
  },
};

/** The global item that holds the time and the author of the latest write. */
export const globalHistoryHead: GlobalKind<HistoryHead & Indexed> = {
  ...recordKind<HistoryHead, never>({
    number: 71,
    place: 9,
    format: HISTORY_FORMAT,
    prefix: HEAD_KEY,
    table: headTable,
    content: headCodec,
    view: (head) => head,
  }),
  isIncidental: true,
  mayBatch: true,
  withRolloutId: (bytes, rolloutId) =>
    headCodec.encode({ ...demand(headCodec.decode(bytes)), rolloutId }),
};

/** Changes one row, and updates the size of the history. */
function measured(transaction: StateTransaction, key: string, change: () => void): void {
  const size = (): number => {
    const row = transaction.table(changeTable).get(key);
    return row === undefined ? 0 : sizeOf(row);
  };
  const before = size();
  change();
  grow(transaction, size() - before);
}

function grow(transaction: StateTransaction, bytes: number): void {
  if (bytes === 0) return;
  const sizes = transaction.table(historySizeTable);
  sizes.put({ bytes: (sizes.get('')?.bytes ?? 0) + bytes });
}
