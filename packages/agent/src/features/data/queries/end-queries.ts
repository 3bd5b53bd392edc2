import { tableKey } from '../../../store/byte-string.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import type { Session } from '../sessions/table.js';
import { queryTable } from './table.js';

/** Deletes the queries of a session that has ended. Yields once for each query. */
export function* endQueriesOfSession(
  transaction: StateTransaction,
  session: Session,
): Generator<undefined> {
  const queries = transaction.table(queryTable);
  for (const { value } of queries.entriesBy('session', tableKey(session.id))) {
    queries.delete(queryTable.key(value));
    yield;
  }
}
