import { kvGet, kvKeys } from '../../features/data/kv/endpoints.js';
import type { ApiRequest } from '../../kit/http/api-request.js';
import { consistencyOf } from '../../kit/http/read-options.js';
import { hasReason, RequestError } from '../../request/request-error.js';
import type { Requester } from '../../request/requester.js';

/** The last segment of a name is empty, `.` or `..`. Cleaning such a prefix leaves a shorter one. */
const ENDS_UNCLEAN = /(?:^|\/)(?:\/|\.\.?\/?)$/;

/**
 * Whether a request means its key exactly as it is spelled, although its path is not clean. It does
 * if the caller can read a key or a folder of that name, so the result tells nothing of hidden keys.
 *
 * @throws RequestError if the servers cannot tell. A guess could send a write to another key.
 */
export async function meansExactKey(
  requester: Requester,
  request: ApiRequest,
  method: string,
): Promise<boolean> {
  const { tailBytes: key, query } = request;
  const isPrefix = query.has('recurse') || query.has('keys');
  // Otherwise `app/$UNSET/` would delete all of `app/`.
  if (method === 'DELETE' && isPrefix && ENDS_UNCLEAN.test(key)) return true;
  const options = { ...request.options, ...(method === 'GET' && consistencyOf(request)) };
  const pair = await requester.read(kvGet, { key }, options).catch(unlessDenied);
  if (pair?.value !== undefined) return true;
  const prefix = isPrefix || key.endsWith('/') ? key : `${key}/`;
  const keys = await requester
    .read(kvKeys, { prefix, separator: '/' }, options)
    .catch(unlessDenied);
  return keys !== undefined && keys.value.length > 0;
}

function unlessDenied(error: unknown): undefined {
  const isDenied = error instanceof RequestError && error.code === 'DENIED';
  if (!isDenied || hasReason(error, 'RIGHTS_UNKNOWN')) throw error;
  return undefined;
}
