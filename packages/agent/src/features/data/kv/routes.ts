import { LOG_ENTRY_BYTES_MAX } from '../../../config/cross-checks.js';
import { answerRead } from '../../../kit/http/answer-read.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json, text } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { indexParameter, uint64Parameter } from '../../../kit/http/index-parameter.js';
import type { AnswerTo, TypedRoute } from '../../../kit/http/typed-route.js';
import { fromByteString, toByteString } from '../../../store/byte-string.js';
import type { RouteContext } from '../../route-context.js';
import type { KvCommand } from './commands.js';
import { kvApply, kvGet, kvKeys, kvList } from './endpoints.js';
import { refuseLongKey } from './key-length.js';
import type { LockCommand } from './locks.js';
import type { KvPair } from './table.js';
import { kvPairView } from './view.js';

/** The KV store. */
export function kvRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/kv/*',
      summary: 'Reads, writes or deletes a key, or all below a prefix.',
      methods: {
        GET: (request) => getPairs(context, request),
        PUT: (request) => putPair(context, request),
        DELETE: (request) => deletePairs(context, request),
      },
    },
  ];
}

function getPairs(
  context: RouteContext,
  request: ApiRequest,
): Promise<AnswerTo<'GET /v1/kv/*key' | 'GET /v1/kv/*key?keys'>> {
  const key = request.tailBytes;
  if (request.query.has('keys')) {
    const separator = toByteString(request.text('separator') || request.text('seperator'));
    return answerRead(context, request, {
      endpoint: kvKeys,
      query: { prefix: key, separator },
      answer: (keys) =>
        keys.length === 0 && key !== '' ? text(404, '') : json(keys.map(fromByteString)),
    });
  }
  if (request.query.has('recurse')) {
    return answerRead(context, request, {
      endpoint: kvList,
      query: { prefix: key, separator: '' },
      answer: (pairs) => (pairs.length === 0 ? text(404, '') : json(pairs.map(kvPairView))),
    });
  }
  return answerRead(context, request, {
    endpoint: kvGet,
    query: { key: requiredKey(request) },
    answer: (pair) => {
      if (pair === undefined) return text(404, '');
      return request.query.has('raw') ? rawValue(pair) : json([kvPairView(pair)]);
    },
  });
}

/**
 * Answers with the raw value. The value could be HTML or a script, so the headers forbid browsers
 * to run it.
 */
function rawValue(pair: KvPair): ApiResponse<never> {
  return {
    type: 'bytes',
    bytes: pair.value,
    contentType: 'text/plain',
    headers: { 'X-Content-Type-Options': 'nosniff', 'Content-Security-Policy': 'sandbox' },
  };
}

async function putPair(context: RouteContext, request: ApiRequest): Promise<ApiResponse<boolean>> {
  refuseConflicts(request, ['cas', 'acquire', 'release']);
  const key = requiredKey(request);
  const flags = request.text('flags') === '' ? 0n : uint64Parameter(request, 'flags');
  const expected = request.query.has('cas') ? indexParameter(request, 'cas') : undefined;
  const value = await request.bytes({
    bytesMax: Math.min(context.config.limits.kvMaxValueBytes, LOG_ENTRY_BYTES_MAX),
    advice: 'See kv_max_value_size in the limits of the configuration.',
  });
  await refuseLongKey(key, context.requester, request);
  const write = { key, value, flags };
  return await apply(context, request, {
    ...write,
    ...(expected === undefined ? lockOf(request) : { type: 'kv-cas', expectedIndex: expected }),
  });
}

async function deletePairs(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<boolean>> {
  refuseConflicts(request, ['recurse', 'cas']);
  if (request.query.has('recurse')) {
    return await apply(context, request, { type: 'kv-delete-tree', prefix: request.tailBytes });
  }
  const key = requiredKey(request);
  if (!request.query.has('cas')) return await apply(context, request, { type: 'kv-delete', key });
  const expectedIndex = indexParameter(request, 'cas');
  return await apply(context, request, { type: 'kv-delete-cas', key, expectedIndex });
}

async function apply(
  { requester }: RouteContext,
  request: ApiRequest,
  command: KvCommand | LockCommand,
): Promise<ApiResponse<boolean>> {
  return json(await requester.write(kvApply, command, request.options));
}

function requiredKey(request: ApiRequest): string {
  const key = request.tailBytes;
  if (key === '') throw new HttpError(400, 'Missing key name');
  return key;
}

function refuseConflicts(request: ApiRequest, names: readonly string[]): void {
  if (names.filter((name) => request.query.has(name)).length < 2) return;
  throw new HttpError(400, `Conflicting flags: ${request.query.toString()}\n`);
}

/** The lock that a write takes or releases, if any. */
function lockOf(
  request: ApiRequest,
): { type: 'kv-set' } | { type: LockCommand['type']; session: string; datacenter: string } {
  // Left empty: the leader fills in its own datacenter.
  const datacenter = '';
  if (request.query.has('acquire'))
    return { type: 'kv-acquire', session: request.text('acquire'), datacenter };
  if (request.query.has('release'))
    return { type: 'kv-release', session: request.text('release'), datacenter };
  return { type: 'kv-set' };
}
