import type { Codec } from '../../../../store/codec.js';
import { count, flag, many, messageCodec, nested, text } from '../../../../store/message.js';
import { ownBytesCodec } from '../../../../store/own-bytes-codec.js';
import { defineTable, type Table } from '../../../../store/table.js';

/** One row of a table, converted from another program's snapshot. */
export interface ImportRow {
  /** Counts from 1 within a snapshot. A row comes after the rows that it refers to. */
  readonly position: number;
  /** The number of the table. */
  readonly table: number;
  /** The row in the table's codec. Indexes of 0 stand for the index of the import. */
  readonly bytes: Uint8Array;
  /** For a session: the id of its node. */
  readonly nodeId: string;
  /** For a locked key: whether it must not outlive its session. */
  readonly isEphemeral: boolean;
}

/** The choices that hold for all batches of an import. */
export interface ImportTerms {
  /** Identifies the snapshot, so that a repeated import continues where the last one ended. */
  readonly id: string;
  /** The datacenter that applies the batch. The endpoint sets it. */
  readonly datacenter: string;
  /** Later changes get higher indexes than this one. */
  readonly indexFloor: number;
  readonly nowMs: number;
  /** How long the leader waits for the agents of imported nodes. */
  readonly waitMs: number;
  /** Whether imported roots replace an authority with another trust domain. */
  readonly replacesAuthority: boolean;
}

/** One log entry of an import. The first has no rows: it raises the indexes for the others. */
export interface ImportBatch extends ImportTerms {
  /** Whether to forget an earlier import of the snapshot. */
  readonly isRestart: boolean;
  readonly isLast: boolean;
  readonly rows: readonly ImportRow[];
}

/** Codec of {@link ImportBatch}. */
export const importBatchCodec: Codec<ImportBatch> = messageCodec<ImportBatch>({
  id: text(1),
  datacenter: text(2),
  indexFloor: count(3),
  nowMs: count(4),
  waitMs: count(5),
  replacesAuthority: flag(6),
  isRestart: flag(7),
  isLast: flag(8),
  rows: many(
    9,
    messageCodec<ImportRow>({
      position: count(1),
      table: count(2),
      bytes: nested(3, ownBytesCodec),
      nodeId: text(4),
      isEphemeral: flag(5),
    }),
  ),
});

/** Says that a row was left out, or was stored differently than the snapshot has it. */
export interface RowRemark {
  readonly position: number;
  readonly isLeftOut: boolean;
  readonly text: string;
}

/** The answer to a batch. Rows without a remark are stored as they were sent. */
export interface ImportResult {
  readonly remarks: readonly RowRemark[];
}

/** Codec of {@link ImportResult}. */
export const importResultCodec: Codec<ImportResult> = messageCodec<ImportResult>({
  remarks: many(
    1,
    messageCodec<RowRemark>({ position: count(1), isLeftOut: flag(2), text: text(3) }),
  ),
});

/** The progress of the import of one snapshot. */
export interface ImportProgress {
  readonly id: string;
  /** Rows up to this position are never written again, so a repetition undoes no later change. */
  readonly position: number;
  /** The index of the last change to any key before the import began. */
  readonly keyIndex: number;
  readonly isComplete: boolean;
}

/** Imports by the ids of their snapshots. */
export const importTable: Table<ImportProgress> = defineTable({
  name: 'imports',
  number: 85,
  isIndexed: false,
  indexFields: ['keyIndex'],
  record: messageCodec({
    id: text(1),
    position: count(2),
    keyIndex: count(3),
    isComplete: flag(4),
  }),
  key: ({ id }) => id,
  keys: {},
});
