import type { HttpResponse } from './http-transport.js';

/**
 * Whether access control (`some`) or a `region` has removed something from an answer. `unknown`:
 * the agent does not say.
 */
export type HiddenParts = 'none' | 'some' | 'region' | 'unknown';

/**
 * Determines from the headers of an answer whether access control has removed something. The agent
 * never tells this to a caller who sends no token, or the anonymous token. If the default policy is
 * `deny`, such a caller may well be missing items, so the result is `unknown`.
 */
export function hiddenParts(
  { headers }: Pick<HttpResponse, 'headers'>,
  token: string | undefined,
): HiddenParts {
  const header = (name: string): string => String(headers[name] ?? '').toLowerCase();
  if (header('x-konsul-filtered-by-region') === 'true') return 'region';
  if (header('x-consul-results-filtered-by-acls') === 'true') return 'some';
  const isAnonymous = token === undefined || token === '' || token === 'anonymous';
  return isAnonymous && deniesByDefault({ headers }) ? 'unknown' : 'none';
}

export function deniesByDefault({ headers }: Pick<HttpResponse, 'headers'>): boolean {
  return String(headers['x-consul-default-acl-policy']).toLowerCase() === 'deny';
}

/** Paths below `/v1/` that answer with a list, from which access control removes items. */
const LISTS =
  /^(?:catalog\/(?:nodes?|services?|connect|node-services)\b|health\/|agent\/(?:members|services|checks)$|session\/(?:list|node)|query$|event\/list$|config\/[^/]+$|connect\/intentions$|coordinate\/nodes?\b)/;

/** Whether access control can remove items from the answer to a call. */
export function asksForList(path: string, query: Readonly<Record<string, unknown>> = {}): boolean {
  if (path.startsWith('kv/')) return query['recurse'] !== undefined || query['keys'] !== undefined;
  return LISTS.test(path);
}

/**
 * Returns the warning for an answer that is, or may be, incomplete. Returns undefined if the answer
 * is complete.
 */
export function hiddenPartsWarning(hidden: HiddenParts): string | undefined {
  if (hidden === 'none') return undefined;
  if (hidden === 'region') {
    return 'Warning: the answer is not complete: a region hides a part of it from callers outside.';
  }
  return hidden === 'some'
    ? 'Warning: the answer is not complete: access control hides a part of it from this token.'
    : 'Warning: the answer may not be complete: access control is on, and no token was given.';
}
