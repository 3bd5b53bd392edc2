import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { messageCodec, texts } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { checkTable, nodeTable } from '../catalog/table.js';
import { endSession } from './end-sessions.js';
import { updateSessionChecks } from './session-checks.js';
import {
  checksOfSession,
  type SessionDefinition,
  sessionDefinitionCodec,
  sessionTable,
} from './table.js';

const NUMBER = 22;

/** Creates a session. */
export const createSessionCommand: Command<'session-create', SessionDefinition> = defineCommand({
  type: 'session-create',
  number: NUMBER,
  operation: 1,
  growth: 'reserve',
  format: () => 2,
  body: sharedBody(1, sessionDefinitionCodec),
  reduce: (transaction, definition) => createSession(transaction, definition),
});

/**
 * Ends sessions, because a client asked for it or because nobody renewed them. Missing sessions are
 * no error.
 */
export const endSessionsCommand: Command<'session-end', { readonly ids: readonly string[] }> =
  defineCommand({
    type: 'session-end',
    number: NUMBER,
    operation: 2,
    growth: 'none',
    format: () => 2,
    body: sharedBody(2, messageCodec<{ readonly ids: readonly string[] }>({ ids: texts(1) })),
    reduce(transaction, { ids }) {
      for (const id of ids) endSession(transaction, id);
      return undefined;
    },
  });

/** A command of a client that creates or ends sessions. */
export type SessionCommand = Tagged<typeof createSessionCommand | typeof endSessionsCommand>;

/**
 * Creates a session. Returns a failure if its node or one of its checks is not in the catalogue, or
 * if a check is critical. Only a check of the type `session` may be critical.
 */
export function createSession(
  transaction: StateTransaction,
  definition: SessionDefinition,
): CommandFailure | undefined {
  const { id, node } = definition;
  if (id === '') return commandFailure('INVALID', 'Must provide ID');
  const sessions = transaction.table(sessionTable);
  if (sessions.get(tableKey(id)) !== undefined) {
    return commandFailure('INVALID', `Session "${id}" already exists`);
  }
  if (transaction.table(nodeTable).get(tableKey(node)) === undefined) {
    return commandFailure('NODE_MISSING', MISSING_NODE_TEXT);
  }
  for (const checkId of checksOfSession(definition)) {
    const check = transaction.table(checkTable).get(tableKey(node, checkId));
    if (check === undefined) {
      return commandFailure('INVALID', missingCheckText(checkId));
    }
    // Allow a critical check of the type `session`: it cannot pass until this session exists.
    if (check.status === 'critical' && check.type !== 'session') {
      return commandFailure('INVALID', `Check '${checkId}' is in critical state`);
    }
  }
  const { index } = transaction;
  sessions.put({ ...definition, createIndex: index, modifyIndex: index });
  updateSessionChecks(transaction, definition, true);
  return undefined;
}

/** Consul's text for a node that the catalogue lacks. */
export const MISSING_NODE_TEXT = 'Missing node registration';

/** Consul's text, which the servers of all releases answer with. */
export function missingCheckText(checkId: string): string {
  return `Missing check '${checkId}' registration`;
}
