import { ApiError } from '../errors.js';
import type { UntypedOptions } from './call-options.js';
import { stringifyJson } from './json.js';
import type { HttpRequest } from './transport.js';

/**
 * Turns a call into an HTTP request.
 *
 * @throws ApiError `INVALID_ARGUMENT` if the name is none of a route, or a part of the path is missing.
 */
export function buildRequest(name: string, options: UntypedOptions): HttpRequest {
  const [, method, path = '', fixed] =
    /^(GET|PUT|POST|DELETE) (\/[^?]*)(?:\?(.+))?$/.exec(name) ?? [];
  if (method === undefined) {
    throw new ApiError(
      'INVALID_ARGUMENT',
      `a route is named like "GET /v1/agent/self", got "${name}"`,
    );
  }
  const { body, signal, timeoutMs, onData, token, headers = {} } = options;
  const query = queryText(fixed, options.query);
  return {
    method: method as HttpRequest['method'],
    target: filledPath(path, options.params) + (query === '' ? '' : `?${query}`),
    token,
    headers,
    body: isSentAsItIs(body) ? body : stringifyJson(body),
    signal,
    timeoutMs,
    isBackground: options.isBackground === true,
    onData,
  };
}

function isSentAsItIs(body: unknown): body is HttpRequest['body'] {
  return body === undefined || typeof body === 'string' || body instanceof Uint8Array;
}

function filledPath(path: string, params: UntypedOptions['params'] = {}): string {
  return path.replace(/([:*])(\w+)/g, (_part, kind: string, name: string) => {
    const value = params[name];
    // Without its segment, a path could name another route, such as the list in place of one item.
    if (typeof value !== 'string' || (kind === ':' && value === '')) {
      const got = JSON.stringify(value);
      throw new ApiError('INVALID_ARGUMENT', `${path} needs a text for "${name}", got ${got}`);
    }
    try {
      return (kind === '*' ? value.split('/') : [value]).map(encodeURIComponent).join('/');
    } catch (cause) {
      throw new ApiError('INVALID_ARGUMENT', `"${name}" is not well-formed Unicode`, { cause });
    }
  });
}

function queryText(fixed: string | undefined, query: object = {}): string {
  const parameters = new URLSearchParams(fixed);
  for (const [name, value] of Object.entries(query)) {
    // Many parameters count by their presence, so `recurse=false` would mean true.
    if (value === undefined || value === false) continue;
    for (const item of Array.isArray(value) ? value : [value])
      parameters.append(name, String(item));
  }
  return parameters.toString();
}
