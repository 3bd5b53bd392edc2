import { kvGet, kvKeys } from '../../features/data/kv/endpoints.js';
import type { ApiRequest } from '../../kit/http/api-request.js';
import { consistencyOf } from '../../kit/http/read-options.js';
import { isCleanPath } from '../../kit/http/url-path.js';
import { hasReason, RequestError } from '../../request/request-error.js';
import type { Requester } from '../../request/requester.js';

/**
 * Whether a request means its key exactly as it is spelled, although its path is not clean. It does
 * if the caller can read a key or a folder of that name, or one around it, so the result tells nothing of hidden keys.
 *
 * @throws RequestError if the servers cannot tell. A guess could send a write to another key.
 */
export async function meansExactKey(
  requester: Requester,
  request: ApiRequest,
  method: string,
): Promise<boolean> {
  const { tailBytes: key, query } = request;
  // Otherwise `app/$UNSET/` would delete all of `app/`, and so would a repeated delete of `/app/`.
  if (method === 'DELETE' && query.has('recurse')) return true;
  // Konsul's clients drop only leading slashes. All who spell a lock alike must get the same one.
  const isLock = query.has('acquire') || query.has('release');
  if (isLock && !isCleanPath(key.replace(/^\/*/, '/'))) return true;
  const options = { ...request.options, ...(method === 'GET' && consistencyOf(request)) };
  const pair = await requester.read(kvGet, { key }, options).catch(unlessDenied);
  if (pair?.value !== undefined) return true;
  const isPrefix = query.has('recurse') || query.has('keys') || key.endsWith('/');
  const prefix = uncleanFolderOf(key) ?? (isPrefix ? key : `${key}/`);
  const keys = await requester
    .read(kvKeys, { prefix, separator: '/' }, options)
    .catch(unlessDenied);
  return keys !== undefined && keys.value.length > 0;
}

/**
 * The outermost named folder of a key that is not clean, such as `/app/` or `a//`. If it has keys, a new
 * one must join them, or the folder's list would lack it.
 */
function uncleanFolderOf(key: string): string | undefined {
  return [...key.matchAll(/\//g)]
    .map(({ index }) => key.slice(0, index + 1))
    .find((folder) => /[^/]/.test(folder) && !isCleanPath(`/${folder}`));
}

function unlessDenied(error: unknown): undefined {
  const isDenied = error instanceof RequestError && error.code === 'DENIED';
  if (!isDenied || hasReason(error, 'RIGHTS_UNKNOWN')) throw error;
  return undefined;
}
