import type { Answer } from '../calls/answer.js';
import type { AnswerOptions } from '../calls/call-options.js';
import { type ApiErrorCode, isApiError } from '../errors.js';
import type { CallLimits, Context } from './context.js';
import type { Lease } from './lease.js';

const GLOBAL_PREFIX = 'global/';

/** The answers of a datacenter that stands alone, and of Consul. */
const WITHOUT_GLOBAL_LOCKS: readonly ApiErrorCode[] = ['NOT_FEDERATED', 'NOT_FOUND', 'UNSUPPORTED'];

type Limits = CallLimits & { readonly signal?: AbortSignal };

/** The same limits for a call that the primary answers. */
function atPrimary<Given extends Limits>(limits: Given): Given {
  return { ...limits, queue: { ...limits.queue, to: 'primary' } };
}

/** Whether a key takes a global lock, rather than a session's. Rejects if that is not known yet. */
export async function takesGlobalLock(
  { api }: Context,
  key: string,
  limits: Limits,
): Promise<boolean> {
  if (!key.startsWith(GLOBAL_PREFIX)) return false;
  try {
    await api.call('GET /v1/global/lock/*key', { params: { key }, ...atPrimary(limits) });
    return true;
  } catch (error) {
    if (isApiError(error) && WITHOUT_GLOBAL_LOCKS.includes(error.code)) return false;
    throw error;
  }
}

/**
 * Tries once to acquire a global lock under the id of the lease's session. On success the lease
 * renews the lock with the session, and ends before the lock can expire.
 *
 * @returns the fencing token, or undefined if the lock is not free.
 */
export async function acquireGlobalLock(
  { api, clock }: Context,
  lease: Lease,
  {
    key,
    body,
    signal,
  }: {
    readonly key: string;
    readonly body: string | Uint8Array | undefined;
    readonly signal: AbortSignal;
  },
): Promise<number | undefined> {
  const id = lease.sessionId;
  const limits = atPrimary(lease.limits);
  const route = 'PUT /v1/global/lock/*key';
  const params = { key };
  const sentAtMs = clock.nowMs();
  const query = { acquire: id, ttl: `${lease.delayMs}ms` };
  const { Held, FencingToken } = await api.call(route, { params, query, body, signal, ...limits });
  if (!Held) return undefined;
  lease.include(sentAtMs, async () => {
    const renewal = {
      params,
      query: { renew: id },
      signal: lease.signal,
      ...atPrimary(lease.limitsOf('renewal')),
    };
    return (await api.call(route, renewal)).FencingToken === FencingToken;
  });
  return FencingToken;
}

/** Releases a global lock, if this holder has it. */
export function releaseGlobalLock(
  { api }: Context,
  { key, holder }: { readonly key: string; readonly holder: string },
  limits: Limits & AnswerOptions,
): Promise<Answer<unknown>> {
  const query = { release: holder };
  return api.request('PUT /v1/global/lock/*key', { params: { key }, query, ...atPrimary(limits) });
}
