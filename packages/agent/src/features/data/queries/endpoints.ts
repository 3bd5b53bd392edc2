import { shuffle } from '@konsul/runtime/core/internal';
import { demandAll, listOf } from '../../../kit/access-rules.js';
import { type NameRequest, nameRequestCodec, outcomeCodec } from '../../../kit/plain-codecs.js';
import { outcomeOf } from '../../../kit/write-outcome.js';
import type { AclDemand, AclPermissions } from '../../../request/access-rule.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import type { Tagged } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { entryCodec } from '../../../store/command-set.js';
import type { Filtered } from '../../../store/filtered.js';
import { listCodec } from '../../../store/message.js';
import { listValues } from '../../../store/read-table.js';
import { type State, tablesIndex } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { globalPermissions } from '../../global/federation/global-rights.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import { isVisibleInstance } from '../catalog/instance-query.js';
import { mayHideInstancesOf } from '../catalog/may-hide.js';
import { type NodesRequest, nodesRequestCodec, serviceHealthCodec } from '../catalog/messages.js';
import type { ServiceHealth } from '../catalog/service-health.js';
import { deleteQuery, deleteQueryCommand, setQuery, setQueryCommand } from './commands.js';
import { findQuery, queryOfId } from './find.js';
import { type InstancesRequest, instancesOfQuery } from './instances.js';
import {
  type ExecuteRequest,
  executeRequestCodec,
  instancesRequestCodec,
  type QueryPiece,
  queryPiecesCodec,
  type ResolvedQuery,
  type ResolveRequest,
  resolvedQueryCodec,
  resolveRequestCodec,
} from './messages.js';
import { resolveQuery } from './resolve.js';
import {
  globalQueryKey,
  isNameless,
  type PreparedQuery,
  preparedQueryCodec,
  queryTable,
} from './table.js';
import { HIDDEN_TOKEN, queryProblem } from './validation.js';

/** A change to the prepared queries. */
export type QueryCommand = Tagged<typeof setQueryCommand | typeof deleteQueryCommand>;

const queryCommandCodec: Codec<QueryCommand> = entryCodec(setQueryCommand, deleteQueryCommand);
const managing: AclDemand = { resource: 'acl', name: '', access: 'write' };

/**
 * Whether the caller may see a query in a listing. Queries without a name are listed only for
 * callers with `acl:write`; other callers must know the id.
 */
function maySee(query: PreparedQuery, may: AclPermissions): boolean {
  return may(
    isNameless(query) ? managing : { resource: 'query', name: query.name, access: 'read' },
  );
}

/**
 * Hides a query's token from callers without `acl:write`. For a global query, that right must be
 * valid in all datacenters.
 */
function shown(query: PreparedQuery, may: AclPermissions): PreparedQuery {
  const isManager = query.isGlobal ? globalPermissions(may) : may;
  return query.token === '' || isManager(managing) ? query : { ...query, token: HIDDEN_TOKEN };
}

/** Lists every query. The fields of the request have no effect. */
export const queryList: ReadEndpoint<
  NodesRequest,
  readonly PreparedQuery[],
  Filtered<PreparedQuery>
> = {
  name: 'PreparedQuery.List',
  kind: 'read',
  rule: {
    authorise: () => undefined,
    show(queries, may) {
      const visible = queries.filter((query) => maySee(query, may));
      const isTrimmed = visible.length < queries.length;
      return { value: visible.map((query) => shown(query, may)), isTrimmed };
    },
  },
  request: nodesRequestCodec,
  response: listCodec(preparedQueryCodec),
  read: (state, _request, watch) => listValues(state, queryTable, watch),
};

/** The query with an id, as a list of one or none. */
export const queryGet: ReadEndpoint<NameRequest, readonly PreparedQuery[]> = {
  name: 'PreparedQuery.Get',
  kind: 'read',
  globalRead: () => 'item',
  rule: {
    // Reading a query without a name needs no right: the caller knows its id, which is secret.
    authorise: demandAll<NameRequest>(({ name: id }, state) => {
      const found = queryOfId(state, id);
      if (found === undefined || isNameless(found)) return [];
      return [{ resource: 'query', name: found.name, access: 'read' }];
    }).authorise,
    show: (queries, may) => ({
      value: queries.map((query) => shown(query, may)),
      isTrimmed: false,
    }),
  },
  request: nameRequestCodec,
  response: listCodec(preparedQueryCodec),
  read(state, { name }, watch) {
    watch.addPrefix(queryTable.name, '');
    const query = queryOfId(state, name);
    return { index: tablesIndex(state, queryTable), value: query === undefined ? [] : [query] };
  },
};

/** The query that would run for an id or a name, without running it. */
export const queryExplain: ReadEndpoint<ResolveRequest, ResolvedQuery> = {
  name: 'PreparedQuery.Explain',
  kind: 'read',
  rule: {
    show: ({ query, problem }, may) => ({
      value: { query: query && shown(query, may), problem },
      isTrimmed: false,
    }),
    authorise: demandAll<ResolveRequest>(({ idOrName }, state) => {
      const found = findQuery(state, idOrName, ignoredWatches);
      if (typeof found !== 'object' || isNameless(found)) return [];
      return [{ resource: 'query', name: found.name, access: 'read' }];
    }).authorise,
  },
  request: resolveRequestCodec,
  response: resolvedQueryCodec,
  read: (state, request, watch) => ({
    index: tablesIndex(state, queryTable),
    value: resolveQuery(state, request, watch),
  }),
};

/**
 * The instances in one datacenter that match a query. There is no failover to other datacenters.
 */
export const queryInstances: ReadEndpoint<
  InstancesRequest,
  readonly ServiceHealth[],
  Filtered<ServiceHealth>
> = {
  name: 'PreparedQuery.Instances',
  kind: 'read',
  rule: listOf<ServiceHealth>(isVisibleInstance),
  request: instancesRequestCodec,
  response: serviceHealthCodec,
  mayHide: ({ service: query }, may) => mayHideInstancesOf(query.service, may),
  confine: (_, rights) => ({
    ...queryInstances,
    read: (state, request, watch) => instancesOfQuery(state, request, watch, rights()),
  }),
  read: instancesOfQuery,
};

/**
 * Runs a query. If this datacenter has no matching instances, the query continues in other
 * datacenters.
 */
export const queryExecute: ServerEndpoint<ExecuteRequest, readonly QueryPiece[]> = {
  name: 'PreparedQuery.Execute',
  kind: 'server',
  // No rights are checked here, because the query filters its own result. It returns only instances
  // that the query's token may see, or that the caller's token may see if the query has none.
  rule: {
    authorise: () => undefined,
    show: (pieces) => ({ value: pieces, isTrimmed: pieces[0]?.outcome?.isTrimmed ?? false }),
  },
  request: executeRequestCodec,
  response: queryPiecesCodec,
  isLeaderOnly: false,
  // The server looks up the query in its own state, which must be as fresh as the request demands.
  // It cannot ask the leader for the query, since the leader would only show it to callers with the
  // right to read it.
  freshness: ({ consistency, maxStaleMs }) => ({ consistency, maxStaleMs }),
  // A result that is sorted by distance is never reused.
  reuse: {
    essence: (request) => ({ ...request, clientAddress: '' }),
    vary: (pieces, rng) => [...pieces.slice(0, 1), ...shuffle(rng, pieces.slice(1))],
  },
  isRepeatable: true,
};

/** Creates, changes or deletes a query. */
export const queryApply: GlobalWriteEndpoint<QueryCommand, boolean> = {
  name: 'PreparedQuery.Apply',
  kind: 'write',
  rule: demandAll((command, state) =>
    namesOf(command, state).map((name) => ({ resource: 'query', name, access: 'write' })),
  ),
  request: queryCommandCodec,
  response: outcomeCodec,
  global: {
    isGlobal: isAboutGlobal,
    subjects: (command, state) =>
      namesOf(command, state).map((name) => ({ type: 'change', key: globalQueryKey(name) })),
    run: (transaction, command) =>
      (command.type === 'query-set'
        ? setQuery(transaction, command)
        : deleteQuery(transaction, command)) ?? true,
  },
  command(command) {
    const problem = command.type === 'query-set' ? queryProblem(command.query) : undefined;
    return problem === undefined
      ? queryCommandCodec.encode(command)
      : commandFailure('INVALID', `Invalid prepared query: ${problem}`);
  },
  answer: outcomeOf,
};

function isAboutGlobal(command: QueryCommand, state: State): boolean {
  const isSet = command.type === 'query-set';
  const existing = queryOfId(state, isSet ? command.query.id : command.id);
  return existing?.isGlobal ?? (isSet && command.query.isGlobal);
}

/** The names of queries that a command affects: the present name and the new one. */
function namesOf(command: QueryCommand, state: State): readonly string[] {
  const id = command.type === 'query-set' ? command.query.id : command.id;
  const known = queryOfId(state, id);
  const wanted = command.type === 'query-set' ? [command.query] : [];
  return [...(known === undefined ? [] : [known]), ...wanted]
    .filter((query) => !isNameless(query))
    .map(({ name }) => name);
}
