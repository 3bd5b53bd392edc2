import { isMalformed } from '../../../../store/codec.js';
import { type Command, defineCommand } from '../../../../store/command.js';
import { commandFailure } from '../../../../store/command-failure.js';
import { indexOffset, setIndexOffset } from '../../../../store/index-offset.js';
import { kvTable, tombstoneTable } from '../../../data/kv/table.js';
import {
  type ImportBatch,
  type ImportResult,
  type ImportRow,
  importBatchCodec,
  importTable,
  type RowRemark,
} from './batch.js';
import { dataImporters } from './data-importers.js';
import { leftOut, type Remark, RowWriter } from './row-writer.js';
import { securityImporters } from './security-importers.js';

/** The most rows in a batch. The federation lists at most 500 items for one log entry. */
export const BATCH_ROW_COUNT_MAX = 200;

/** The highest index that an import keeps. It leaves 2^52 exact integers for later changes. */
const INDEX_MAX = 2 ** 52;

const importers = new Map(
  [...dataImporters, ...securityImporters].map((importer) => [importer.table.number, importer]),
);

/**
 * Merges rows from another program's snapshot into the state. The command line runs the same
 * reducer on a copy of the state first, so it knows all conflicts before the first write.
 */
export const importCommand: Command<'snapshot-import', ImportBatch, ImportResult> = defineCommand({
  type: 'snapshot-import',
  number: 85,
  format: () => 4,
  body: importBatchCodec,
  reduce(transaction, batch) {
    const { id, indexFloor, rows } = batch;
    const { base, index } = transaction;
    if (!/^[\w-]{1,128}$/.test(id) || indexFloor > INDEX_MAX || rows.length > BATCH_ROW_COUNT_MAX) {
      return commandFailure('INVALID', 'the id, the index or the size of the import is invalid');
    }
    if (index <= indexFloor) {
      if (rows.length > 0) return commandFailure('INVALID', 'an import begins without rows');
      setIndexOffset(transaction, indexOffset(base) + indexFloor - index);
    }
    const imports = transaction.table(importTable);
    const keyIndex = Math.max(
      ...[kvTable, tombstoneTable].map(({ name }) => base.tableIndexes[name] ?? 0),
    );
    const begun = batch.isRestart ? undefined : imports.get(id);
    const progress = begun ?? { id, position: 0, keyIndex, isComplete: false };
    const writer = new RowWriter(transaction, batch, progress.keyIndex);
    const remarks: RowRemark[] = [];
    let { position } = progress;
    for (const row of rows) {
      if (row.position <= position) continue;
      position = row.position;
      const remark = importRow(writer, row);
      if (remark !== undefined) remarks.push({ position, ...remark });
    }
    imports.put({ ...progress, position, isComplete: progress.isComplete || batch.isLast });
    return writer.publish() ?? { remarks };
  },
});

function importRow(writer: RowWriter, row: ImportRow): Remark {
  const importer = importers.get(row.table);
  if (importer === undefined) return leftOut(`table ${row.table} cannot be imported`);
  const value = importer.table.record.decode(row.bytes);
  return isMalformed(value) ? leftOut(value.reason) : importer.run(writer, value, row);
}
