import { type ApiResponse, text } from '../../kit/http/api-response.js';
import type { Route } from '../../kit/http/route.js';
import { cleanPath, type UrlTarget } from '../../kit/http/url-path.js';

/** A client whose base URL ends in a slash doubles the one before or after `v1`. */
const DOUBLED_AT_BASE = /^(\/{2,}v1\/+|\/v1\/{2,})/;
const PARENT_SEGMENT = /\/\.\.(?:\/|$)/;
const DOT_SEGMENT = /\/\.\.?(?:\/|$)/;
/** Browsers read a backslash as a slash, so `/\host` would name another host. */
const NOT_IN_LOCATION = /[\\#]/g;

const REDIRECTED =
  'The path has a doubled slash, or . or .. between slashes. Follow the redirect, or write the slashes of such a name as %2F.';
const LEAVES_ROUTE = 'Invalid URL path: .. leads a write out of its route';
const DOTS_AFTER_BASE = 'Invalid URL path: a write has both a doubled slash at /v1/ and . or ..';

/**
 * When a route takes the name in its path as it is spelled, although the path is not clean:
 * - `if-stored`: if the caller can read such a key.
 * - `if-found`: the id of a service or a check may be a URL. One that begins with a slash must exist.
 * - `always`: Consul lacks the route, so no client relies on a redirect. It names a key that may be
 *   deleted or not yet locked, and whose undo or lock must not land on another.
 */
export type ExactNames = 'if-stored' | 'if-found' | 'always' | 'never';

export function exactNamesOf({ path }: Route): ExactNames {
  if (path === '/v1/kv/*') return 'if-stored';
  if (/^\/v1\/agent\/(check|service|health|sidecar)\/.*\*$/.test(path)) return 'if-found';
  return /^\/v1\/(global\/\w+|rollout-prefix)\/\*$/.test(path) ? 'always' : 'never';
}

/**
 * Redirects instead of answering, so that a proxy's rules for paths see the real one. After status
 * 301, many clients would repeat a write as a GET, and take its answer for success.
 */
export function redirectToCleanPath(
  { path, query }: UrlTarget,
  method: string | undefined,
  routeOf: (path: string) => Route | undefined,
): ApiResponse {
  const based = path.replace(DOUBLED_AT_BASE, '/v1/');
  const clean = cleanPath(path);
  const climbs = PARENT_SEGMENT.test(path);
  // A key such as `../agent/leave` must not carry the caller's token and body to that route.
  if (climbs && method !== 'GET' && routeOf(based) !== routeOf(clean)) {
    return text(400, LEAVES_ROUTE);
  }
  // The caller would resolve the dots of the redirect, and could so delete the folder around its prefix.
  if (method !== 'GET' && based !== path && DOT_SEGMENT.test(path)) {
    return text(400, DOTS_AFTER_BASE);
  }
  // The name after a wrong base may be a stored one, which the next request finds out.
  const next = based !== path && !climbs ? based : clean;
  const search = String(query);
  const Location =
    next.replace(NOT_IN_LOCATION, encodeURIComponent) + (search === '' ? '' : `?${search}`);
  return text(307, REDIRECTED, { Location });
}
