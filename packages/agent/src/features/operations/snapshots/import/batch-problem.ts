import { isMalformed } from '../../../../store/codec.js';
import { type CommandFailure, commandFailure } from '../../../../store/command-failure.js';
import type { State } from '../../../../store/state.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { entryProblem } from '../../../mesh/config-entries/read-entry.js';
import { REGION_KIND } from '../../../mesh/config-entries/region-entry.js';
import { configTable } from '../../../mesh/config-entries/table.js';
import type { ImportBatch, ImportRow } from './batch.js';
import { importCommand } from './command.js';

/**
 * Checks a batch before it enters the log. Its rows have passed no reader of the API, and a reducer
 * that throws would stop every server at each start. So the batch is tried on this server's state.
 */
export function batchProblem(batch: ImportBatch, state: State): CommandFailure | undefined {
  try {
    for (const row of batch.rows) {
      const problem = rowProblem(row);
      if (problem !== undefined)
        return commandFailure('INVALID', `row ${row.position}: ${problem}`);
    }
    const transaction = new StateTransaction(state, batch.indexFloor + 1);
    importCommand.reduce(transaction, batch);
    transaction.commit();
    return undefined;
  } catch (error) {
    return commandFailure('INVALID', `the batch has a row that cannot be stored: ${String(error)}`);
  }
}

function rowProblem({ table, bytes }: ImportRow): string | undefined {
  const entry = table === configTable.number ? configTable.record.decode(bytes) : undefined;
  if (entry === undefined || isMalformed(entry)) return undefined;
  // Consul has no regions, and writing one needs the consent of its datacenters.
  return entry.kind === REGION_KIND ? 'a region cannot be imported' : entryProblem(entry)?.message;
}
