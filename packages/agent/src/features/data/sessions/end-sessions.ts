import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { defineHook, type Hook } from '../../../store/hooks.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { updateSessionChecks } from './session-checks.js';
import type { Session } from './table.js';
import { sessionTable } from './table.js';

/** Called when a session has ended, to release what it held. A handler yields after each step. */
export const sessionEndedHook: Hook<
  (transaction: StateTransaction, session: Session) => Generator<undefined>
> = defineHook('sessionEnded');

/**
 * Ends a session with everything that depends on it; a missing session is no error. Like all
 * functions of this file, it only schedules the work, since thousands of sessions may have
 * thousands of locks. Code that reads sessions, locks or keys later in the same transaction must
 * call `settle` first.
 */
export function endSession(transaction: StateTransaction, id: string): void {
  transaction.later(ending(transaction, id));
}

/** Ends the sessions of a node that is deregistered. */
export function endSessionsOfNode(transaction: StateTransaction, node: string): void {
  transaction.later(endingAll(transaction, 'node', tableKey(node)));
}

/**
 * Ends the sessions that depend on a check, because the check became critical or was deregistered.
 */
export function endSessionsOfCheck(
  transaction: StateTransaction,
  node: string,
  checkId: string,
): void {
  transaction.later(endingAll(transaction, 'check', tableKey(node, checkId)));
}

function* endingAll(
  transaction: StateTransaction,
  by: 'node' | 'check',
  prefix: ByteString,
): Generator<undefined> {
  for (const { value } of transaction.table(sessionTable).entriesBy(by, prefix)) {
    yield* ending(transaction, value.id);
  }
}

function* ending(transaction: StateTransaction, id: string): Generator<undefined> {
  const session = transaction.table(sessionTable).get(tableKey(id));
  if (session === undefined) return;
  transaction.table(sessionTable).delete(tableKey(id));
  for (const checkId of updateSessionChecks(transaction, session, false)) {
    endSessionsOfCheck(transaction, session.node, checkId);
  }
  for (const release of transaction.hooks.of(sessionEndedHook))
    yield* release(transaction, session);
  yield;
}
