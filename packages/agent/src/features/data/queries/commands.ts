import { formatOfPlain } from '../../../config/plain-fields.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { flag, messageCodec, nested, text } from '../../../store/message.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import { type Session, sessionTable } from '../sessions/table.js';
import {
  globalQueryKey,
  type PreparedQuery,
  type QueryDefinition,
  queryDefinitionCodec,
  queryFields,
  queryServiceFields,
  queryTable,
  queryTemplateFields,
} from './table.js';

/** The request to create or replace a query. */
export interface SetQuery {
  readonly query: QueryDefinition;
  /**
   * True to create the query, false to replace an existing one. A replacement cannot switch the
   * query between global and local.
   */
  readonly isNew: boolean;
  /** Whether the client explicitly says that the query is not global. */
  readonly isCalledLocal: boolean;
}

/** Creates a query or replaces one. */
export const setQueryCommand: Command<'query-set', SetQuery> = defineCommand({
  type: 'query-set',
  number: 26,
  format: ({ query }) =>
    Math.max(
      formatOfPlain(queryFields, query, 2),
      formatOfPlain(queryTemplateFields, query.template),
      formatOfPlain(queryServiceFields, query.service),
    ),
  body: messageCodec<SetQuery>({
    query: nested(1, queryDefinitionCodec),
    isNew: flag(2),
    isCalledLocal: flag(3),
  }),
  reduce: (transaction, input) =>
    refuseGlobal(transaction, input.query) ?? setQuery(transaction, input),
});

/** Deletes a query. */
export const deleteQueryCommand: Command<'query-delete', { readonly id: string }> = defineCommand({
  type: 'query-delete',
  number: 27,
  growth: 'none',
  format: () => 2,
  body: messageCodec({ id: text(1) }),
  reduce: (transaction, input) =>
    refuseGlobal(transaction, input) ?? deleteQuery(transaction, input),
});

/**
 * Refuses a change to a global query in the datacenter's own log if the datacenter is federated.
 * Such a change only gets here if the datacenter joined the federation after the command was sent.
 */
function refuseGlobal(
  transaction: StateTransaction,
  { id, isGlobal = false }: Pick<QueryDefinition, 'id'> & { readonly isGlobal?: boolean },
): CommandFailure | undefined {
  const existing = findById(transaction, id);
  return (existing?.isGlobal ?? isGlobal) ? refuseMember(transaction) : undefined;
}

/**
 * Creates or replaces a query, either by a command of the datacenter's own log or by a global write
 * of its federation.
 */
export function setQuery(
  transaction: StateTransaction,
  { query: wanted, isNew, isCalledLocal }: SetQuery,
): CommandFailure | undefined {
  const queries = transaction.table(queryTable);
  const existing = findById(transaction, wanted.id);
  if (!isNew && existing === undefined) return missing(wanted.id);
  const isGlobal = existing?.isGlobal ?? wanted.isGlobal;
  // Refuse to switch a query between global and local. A missing `Global` field is not such a
  // switch, because Consul's clients do not know the field and leave it out.
  if (isGlobal ? isCalledLocal : wanted.isGlobal) return commandFailure('INVALID', FIXED);
  const query = { ...wanted, isGlobal };
  const problem = findConflict(transaction, query);
  if (problem !== undefined) return commandFailure('INVALID', problem);
  const { index } = transaction;
  const { createIndex, modifyIndex } = existing ?? { createIndex: index, modifyIndex: index };
  const changed: PreparedQuery = { ...query, createIndex, modifyIndex };
  if (isSame(changed, existing)) return undefined;
  // A new name changes the key of a global query, so delete the row with the old key.
  if (existing !== undefined && queryTable.key(existing) !== queryTable.key(changed)) {
    queries.delete(queryTable.key(existing));
  }
  queries.put({ ...changed, modifyIndex: index });
  return undefined;
}

/**
 * Deletes a query, either by a command of the datacenter's own log or by a global write of its
 * federation.
 */
export function deleteQuery(
  transaction: StateTransaction,
  { id }: { readonly id: string },
): CommandFailure | undefined {
  const existing = findById(transaction, id);
  if (existing === undefined) return missing(id);
  transaction.table(queryTable).delete(queryTable.key(existing));
  return undefined;
}

const FIXED =
  'whether a query is Global is decided when it is created: delete it and create it again';

function findById(transaction: StateTransaction, id: string): PreparedQuery | undefined {
  const queries = transaction.table(queryTable);
  return queries.get(tableKey(id)) ?? queries.entriesBy('globalId', tableKey(id))[0]?.value;
}

/**
 * Returns why a query conflicts with its session or with other stored queries, or undefined if
 * there is no conflict.
 */
function findConflict(transaction: StateTransaction, query: QueryDefinition): string | undefined {
  const { id, name, session, template, isGlobal } = query;
  const queries = transaction.table(queryTable);
  const isOther = (found: PreparedQuery | undefined): boolean =>
    found !== undefined && found.id !== id;
  if (session !== '' && transaction.table(sessionTable).get(tableKey(session)) === undefined) {
    return `invalid session ${JSON.stringify(session)}`;
  }
  const known = isGlobal ? queries.get(globalQueryKey(name)) : queries.find('name', tableKey(name));
  if (name === '') {
    const catchAll = isGlobal ? known : queries.find('template', tableKey(''));
    return template.type !== '' && isOther(catchAll)
      ? 'a query template with an empty name already exists'
      : undefined;
  }
  if (isOther(known)) {
    return `name '${name}' aliases an existing query name`;
  }
  return findById(transaction, name) === undefined
    ? undefined
    : `name '${name}' aliases an existing query ID`;
}

function missing(id: string): CommandFailure {
  return commandFailure('INVALID', `Cannot modify non-existent prepared query: '${id}'`);
}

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
