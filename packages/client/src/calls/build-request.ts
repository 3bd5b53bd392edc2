import { ApiError } from '../errors.js';
import type { UntypedOptions } from './call-options.js';
import { stringifyJson } from './json.js';
import type { HttpRequest } from './transport.js';

/** The longest delay of a timer. */
const TIMEOUT_MS_MAX = 0x7fffffff;

/**
 * Finds an empty segment, `.` or `..` in a name. Agents, browsers and proxies remove these from a
 * path, which would then name another key. Only then are slashes escaped, since some proxies refuse `%2F`.
 */
const UNCLEAN_NAME = /(?:^|\/)(?:\/|\.\.?(?:\/|$))/;

/**
 * Turns a call into an HTTP request.
 *
 * @throws ApiError `INVALID_ARGUMENT` for a wrong name of a route, part of the path, or time limit.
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
  const query = queryText(
    fixed,
    isDurableWrite(name, options) ? { ...options.query, durable: true } : options.query,
  );
  return {
    method: method as HttpRequest['method'],
    target: filledPath(path, options.params) + (query === '' ? '' : `?${query}`),
    token,
    headers,
    body: isSentAsItIs(body) ? body : stringifyJson(body),
    signal,
    timeoutMs: timeLimitOf(timeoutMs),
    isBackground: options.isBackground === true,
    ...(options.isWatch === true && { isWatch: true }),
    ...(options.queue !== undefined && { queue: options.queue }),
    onData,
  };
}

export function isDurableWrite(name: string, { durable }: UntypedOptions): boolean {
  return durable === true && !name.startsWith('GET ');
}

/** @returns a delay that timers accept, or undefined for no limit. */
function timeLimitOf(timeoutMs: unknown = 0): number | undefined {
  if (typeof timeoutMs !== 'number' || !(timeoutMs >= 0)) {
    const detail = `timeoutMs must be a number of at least 0; it is ${String(timeoutMs)}`;
    throw new ApiError('INVALID_ARGUMENT', detail);
  }
  return timeoutMs === 0 || timeoutMs > TIMEOUT_MS_MAX ? undefined : Math.ceil(timeoutMs);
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
      throw new ApiError('INVALID_ARGUMENT', `${path} needs a string for "${name}", got ${got}`);
    }
    try {
      if (value === '.' || value === '..') return value.replaceAll('.', '%2E');
      const keepsSlashes = kind === '*' && !UNCLEAN_NAME.test(value);
      return (keepsSlashes ? value.split('/') : [value]).map(encodeURIComponent).join('/');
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
