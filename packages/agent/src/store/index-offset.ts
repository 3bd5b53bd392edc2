import { noteFormat } from './log-format.js';
import { count, messageCodec } from './message.js';
import { type State, treeOf } from './state.js';
import type { StateTransaction } from './state-transaction.js';
import { defineTable, type Table } from './table.js';

/** The log format of a state that has an offset. Older releases would compute other indexes. */
export const INDEX_OFFSET_FORMAT = 4;

/** The only row of {@link indexOffsetTable}. */
export interface IndexOffset {
  /** Invariant: above 0. Only a restore or an import changes it, and never lowers it. */
  readonly offset: number;
}

/**
 * Stores how far the indexes that clients see are ahead of the Raft log. A backup from another log
 * may have higher indexes than this log has reached. Blocking queries and fencing tokens need later
 * changes to get still higher ones, but Raft's log cannot skip entries. The table is empty until
 * such a backup is restored.
 */
export const indexOffsetTable: Table<IndexOffset> = defineTable({
  name: 'index-offsets',
  number: 80,
  isIndexed: false,
  record: messageCodec({ offset: count(1) }),
  key: () => '',
  keys: {},
});

/** The index that clients see for an entry of the Raft log. */
export function stateIndex(state: State, raftIndex: number): number {
  return raftIndex + indexOffset(state);
}

/** The distance from the index of a log entry to the index that clients see. */
export function indexOffset(state: State): number {
  return treeOf(state, indexOffsetTable).get('')?.offset ?? 0;
}

/** Replaces the offset. A state without an offset stays readable for older releases. */
export function setIndexOffset(transaction: StateTransaction, offset: number): void {
  const offsets = transaction.table(indexOffsetTable);
  if (offset === 0) {
    offsets.delete('');
    return;
  }
  offsets.put({ offset });
  noteFormat(transaction, INDEX_OFFSET_FORMAT);
}
