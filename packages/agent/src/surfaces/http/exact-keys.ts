import { kvGet, kvKeys } from '../../features/data/kv/endpoints.js';
import type { ApiRequest } from '../../kit/http/api-request.js';
import { HttpError } from '../../kit/http/http-error.js';
import { consistencyOf } from '../../kit/http/read-options.js';
import { cleanPath, isCleanPath } from '../../kit/http/url-path.js';
import { hasReason, RequestError } from '../../request/request-error.js';
import type { Requester } from '../../request/requester.js';

const ONLY_CLEAN_PREFIX =
  'Nothing was deleted: no key begins with this prefix as it is spelled. To delete the keys of its clean form, send it without doubled slashes, . and ..';

/**
 * Whether a request means its key exactly as it is spelled, although its path is not clean. It does
 * if the caller can read a key or a folder of that name, or one around it, so the result tells nothing of hidden keys.
 *
 * @throws RequestError if the servers cannot tell. A guess could send a write to another key.
 * @throws HttpError for a recursive delete that only the clean prefix would give an effect.
 */
export async function meansExactKey(
  requester: Requester,
  request: ApiRequest,
  method: string,
): Promise<boolean> {
  const { tailBytes: key, query } = request;
  const options = { ...request.options, ...(method === 'GET' && consistencyOf(request)) };
  const hasKeys = async (prefix: string): Promise<boolean> => {
    const keys = await requester
      .read(kvKeys, { prefix, separator: '/' }, options)
      .catch(unlessDenied);
    return keys !== undefined && keys.value.length > 0;
  };
  if (method === 'DELETE' && query.has('recurse')) {
    // A redirect would let `app/$UNSET/` delete all of `app/`, as would a repeated delete of `/app/`.
    if ((await hasKeys(key)) || !(await hasKeys(cleanPath(`/${key}`).slice(1)))) return true;
    throw new HttpError(400, ONLY_CLEAN_PREFIX);
  }
  const pair = await requester.read(kvGet, { key }, options).catch(unlessDenied);
  if (pair?.value !== undefined) return true;
  const isPrefix = query.has('recurse') || query.has('keys') || key.endsWith('/');
  return await hasKeys(uncleanFolderOf(key) ?? (isPrefix ? key : `${key}/`));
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
