import { randomUuid } from '@konsul/runtime/internal';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { done, json, text, withHeaders } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { readMetadata } from '../../../kit/http/read-metadata.js';
import { consistencyOf } from '../../../kit/http/read-options.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { uuidProblem } from '../../../kit/http/uuid.js';
import type { RouteContext } from '../../route-context.js';
import { queryOfBody } from './body.js';
import { queryApply, queryExecute, queryExplain, queryGet, queryList } from './endpoints.js';
import { executionView, queryView } from './views.js';

const MISSING = text(404, 'Query not found');

/** Routes for prepared queries. */
export function queryRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/query',
      summary: 'Lists prepared queries; POST creates one.',
      methods: {
        GET: (request) =>
          answerRead(context, request, {
            endpoint: queryList,
            query: { nodeMeta: {}, near: '' },
            answer: (queries) => json(queries.map(queryView)),
          }),
        POST: (request) => createQuery(context, request),
      },
    },
    {
      path: '/v1/query/:id',
      summary: 'Reads, replaces or deletes a prepared query.',
      methods: {
        GET: (request) => getQuery(context, request),
        PUT: (request) => replaceQuery(context, request),
        DELETE: (request) => deleteQuery(context, request),
      },
    },
    {
      path: '/v1/query/:id/import',
      summary: 'Creates a prepared query with the id that it had before, such as in a backup.',
      methods: { PUT: (request) => importQuery(context, request) },
      rights: { PUT: ['acl:write', 'query:write'] },
    },
    {
      path: '/v1/query/:id/execute',
      summary: 'Runs the prepared query with this id or name.',
      methods: { GET: (request) => executeQuery(context, request) },
    },
    {
      path: '/v1/query/:id/explain',
      summary: 'The prepared query that would be run for a name, its template filled in.',
      methods: { GET: (request) => explainQuery(context, request) },
    },
  ];
}

async function createQuery(
  { requester, rng }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'POST /v1/query'>> {
  const { query: given } = await queryOfBody(request);
  if (given.id !== '') {
    throw new HttpError(400, 'ID must be empty when creating a new prepared query');
  }
  const query = { ...given, id: randomUuid(rng) };
  const command = { type: 'query-set', query, isNew: true, isCalledLocal: false } as const;
  await requester.write(queryApply, command, request.options);
  return json({ ID: query.id });
}

function getQuery(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/query/:id'>> {
  const id = request.parameter('id');
  const problem = uuidProblem(id);
  if (problem !== undefined) {
    throw new HttpError(500, `failed prepared query lookup: index error: ${problem}`);
  }
  return answerRead(context, request, {
    endpoint: queryGet,
    query: { name: id },
    answer: (queries) => (queries.length === 0 ? MISSING : json(queries.map(queryView))),
  });
}

async function replaceQuery(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/query/:id'>> {
  const id = request.parameter('id');
  const { query: given, isCalledLocal } = await queryOfBody(request);
  if (given.id !== '' && given.id.toLowerCase() !== id.toLowerCase()) {
    throw new HttpError(400, `the body names another ID than the path: "${given.id}"`);
  }
  const command = {
    type: 'query-set',
    query: { ...given, id },
    isNew: false,
    isCalledLocal,
  } as const;
  await requester.write(queryApply, command, request.options);
  return done();
}

async function importQuery(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'PUT /v1/query/:id/import'>> {
  // A caller who chooses the id gets the lookups of all that still use it.
  await request.demand({ resource: 'acl', name: '', access: 'write' });
  const id = request.parameter('id').toLowerCase();
  const problem = uuidProblem(id);
  if (problem !== undefined) throw new HttpError(400, `the ID is invalid: ${problem}`);
  const { query: given, isCalledLocal } = await queryOfBody(request);
  const command = {
    type: 'query-set',
    query: { ...given, id },
    isNew: true,
    isCalledLocal,
  } as const;
  await requester.write(queryApply, command, request.options);
  return done();
}

async function deleteQuery(
  { requester }: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'DELETE /v1/query/:id'>> {
  const id = request.parameter('id');
  await requester.write(queryApply, { type: 'query-delete', id }, request.options);
  return done();
}

async function executeQuery(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/query/:id/execute'>> {
  const { requester, config } = context;
  const pieces = await requester.serve(
    queryExecute,
    {
      idOrName: request.parameter('id'),
      segment: config.segment,
      near: request.text('near'),
      limit: limitOf(request),
      isOfMesh: request.isOn('connect'),
      node: config.nodeName,
      datacenter: config.datacenter,
      clientAddress: request.clientAddress,
      ...consistencyOf(request, config.discoveryMaxStaleMs),
    },
    request.options,
  );
  const view = executionView(pieces, (datacenter) => ({
    isTranslated: config.translateWanAddresses && datacenter !== config.datacenter,
  }));
  const outcome = pieces[0]?.outcome;
  const unreachable = outcome?.unreachable?.join(', ');
  return withHeaders(json({ ResultsFilteredByACLs: request.isTrimmed, ...view }), {
    'X-Consul-Index': '1',
    'X-Consul-Knownleader': String(outcome?.isLeaderKnown ?? false),
    'X-Consul-Lastcontact': String(outcome?.lastContactMs ?? 0),
    'X-Consul-Effective-Consistency': outcome?.consistency ?? 'leader',
    ...(unreachable ? { 'X-Konsul-Unreachable-Datacenters': unreachable } : {}),
    // Always report a cache miss. Results are not cached, because failover and the random order can
    // make every run different.
    ...(request.isOn('cached') ? { 'X-Cache': 'MISS' } : {}),
  });
}

function limitOf(request: ApiRequest): number {
  const limit = request.text('limit') || '0';
  if (!/^-?\d{1,9}$/.test(limit)) {
    throw new HttpError(400, `limit must be a number, got ${JSON.stringify(limit)}`);
  }
  return Math.max(0, Number(limit));
}

function explainQuery(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/query/:id/explain'>> {
  return answerRead(context, request, {
    endpoint: queryExplain,
    query: { idOrName: request.parameter('id'), segment: context.config.segment },
    answer({ query, problem }, read) {
      if (problem !== '') throw new HttpError(500, problem);
      if (query === undefined) return MISSING;
      return json({ Query: queryView(query), ...(read && readMetadata(read, request)) });
    },
  });
}
