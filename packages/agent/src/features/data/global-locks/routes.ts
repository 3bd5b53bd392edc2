import type * as api from '@konsul/client/api';
import { parseGoDurationMs } from '@konsul/runtime/internal';
import { LOG_ENTRY_BYTES_MAX } from '../../../config/cross-checks.js';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { type ApiResponse, json } from '../../../kit/http/api-response.js';
import { HttpError } from '../../../kit/http/http-error.js';
import { uint64Parameter } from '../../../kit/http/index-parameter.js';
import type { TypedRoute } from '../../../kit/http/typed-route.js';
import type { RouteContext } from '../../route-context.js';
import { type GlobalLock, LOCK_FLAGS } from '../kv/global-lock-table.js';
import { refuseLongKey } from '../kv/key-length.js';
import { type GlobalLockRequest, globalLockApply } from './endpoints.js';
import { problemOf } from './request-problem.js';

const DEFAULT_TTL = '10s';
const NO_GRANT = { ttlMs: 0, flags: 0n, value: new Uint8Array(0) };

/** Locks on global keys. */
export function globalLockRoutes(context: RouteContext): readonly TypedRoute[] {
  return [
    {
      path: '/v1/global/lock/*',
      summary:
        'Acquires, renews or releases a lock that has one holder in the whole federation, or shows its holder.',
      methods: {
        GET: (request) => showLock(context, request),
        PUT: (request) => changeLock(context, request),
      },
    },
  ];
}

async function showLock(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<api.GlobalLock>> {
  const lock = await send(context, request, { action: 'read', holder: '', ...NO_GRANT });
  return json({
    ...termView(lock),
    Holder: lock?.holder ?? '',
    Datacenter: lock?.datacenter ?? '',
    TTL: lock === undefined ? '' : `${lock.ttlMs / 1000}s`,
  });
}

async function changeLock(
  context: RouteContext,
  request: ApiRequest,
): Promise<ApiResponse<api.GlobalLockTerm>> {
  const [action, ...others] = ['acquire', 'renew', 'release'].filter((name) =>
    request.query.has(name),
  );
  if (action === undefined || others.length > 0) {
    throw new HttpError(400, 'Give exactly one of the parameters acquire, renew and release');
  }
  const holder = request.text(action).toLowerCase();
  const grant = action === 'acquire' ? await grantIn(context, request) : NO_GRANT;
  return json(termView(await send(context, request, { action, holder, ...grant })));
}

async function grantIn(
  { config, requester }: RouteContext,
  request: ApiRequest,
): Promise<Pick<GlobalLockRequest, 'ttlMs' | 'flags' | 'value'>> {
  const ttl = request.text('ttl') || DEFAULT_TTL;
  const ttlMs = parseGoDurationMs(ttl);
  if (ttlMs === undefined) {
    throw new HttpError(400, `ttl must be a duration such as 10s, got ${JSON.stringify(ttl)}`);
  }
  const flags = request.text('flags') === '' ? LOCK_FLAGS : uint64Parameter(request, 'flags');
  const value = await request.bytes({
    bytesMax: Math.min(config.limits.kvMaxValueBytes, LOG_ENTRY_BYTES_MAX),
    advice: 'See kv_max_value_size in the limits of the configuration.',
  });
  await refuseLongKey(request.tailBytes, requester, request);
  return { ttlMs: Math.ceil(ttlMs), flags, value };
}

async function send(
  { requester }: RouteContext,
  { tailBytes: key, options }: ApiRequest,
  parts: Omit<GlobalLockRequest, 'key'>,
): Promise<GlobalLock | undefined> {
  const request = { key, ...parts };
  const problem = problemOf(request);
  if (problem !== undefined) throw new HttpError(400, problem);
  return (await requester.serve(globalLockApply, request, options)).lock;
}

function termView(lock: GlobalLock | undefined): api.GlobalLockTerm {
  return { Held: lock !== undefined, FencingToken: lock?.fencingToken ?? 0 };
}
