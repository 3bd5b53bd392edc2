import { tableKey } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { queryTable } from './table.js';

/** Deletes the queries of a session that has ended. Yields once for each query. */
export function* endQueriesOfSession(
  transaction: StateTransaction,
  sessionId: string,
): Generator<undefined> {
  const queries = transaction.table(queryTable);
  for (const { value } of queries.entriesBy('session', tableKey(sessionId))) {
    queries.delete(queryTable.key(value));
    yield;
  }
}
