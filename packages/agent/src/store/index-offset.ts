import { noteFormat } from './log-format.js';
import { count, messageCodec } from './message.js';
import { type State, treeOf } from './state.js';
import type { StateTransaction } from './state-transaction.js';
import { defineTable, type Table } from './table.js';

/** The log format of a state that has an offset. */
const INDEX_OFFSET_FORMAT = 4;

/** The only row of {@link indexOffsetTable}. */
export interface IndexOffset {
  /** Only a restore or an import changes it, and never lowers it. */
  readonly offset: number;
  /**
   * The index of the last backup that came from another log, or 0. Every later change has a higher one.
   * Snapshots of 0.8 lack this field, so no reducer may decide by it.
   */
  readonly backupIndex: number;
}

/**
 * Stores how far the indexes that clients see are ahead of the Raft log. A backup from another log
 * may have higher indexes than this log has reached. Blocking queries and fencing tokens need later
 * changes to get still higher ones, but Raft's log cannot skip entries. The table is empty until
 * a backup from another log is restored.
 */
export const indexOffsetTable: Table<IndexOffset> = defineTable({
  name: 'index-offsets',
  number: 80,
  isIndexed: false,
  record: messageCodec({ offset: count(1), backupIndex: count(2) }),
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

/** See {@link IndexOffset.backupIndex}. */
export function backupIndexOf(state: State): number {
  return treeOf(state, indexOffsetTable).get('')?.backupIndex ?? 0;
}

/** Replaces the offset. A state in which both numbers are 0 keeps its log format. */
export function setIndexOffset(
  transaction: StateTransaction,
  offset: number,
  backupIndex: number = backupIndexOf(transaction.base),
): void {
  const offsets = transaction.table(indexOffsetTable);
  if (offset === 0 && backupIndex === 0) {
    offsets.delete('');
    return;
  }
  offsets.put({ offset, backupIndex });
  noteFormat(transaction, INDEX_OFFSET_FORMAT);
}
