import type { IncomingMessage } from 'node:http';
import { acceptsGzip } from './response-writer.js';

/**
 * The routes whose answers are cached. Each answer comes from one read of the state, and depends
 * only on those parts of the request that are in the cache key.
 */
const CACHED_PATHS = /^\/v1\/(?:kv|catalog|health)\//;
/**
 * Parameters that prevent caching. Distances for `near` change without firing a watch, `cached` has
 * its own cache with different rules, and `consistent` needs a quorum for every read.
 */
const UNKEPT_PARAMETERS = ['near', 'cached', 'consistent'];
/** The datacenters for which these names stand can change. */
const UNKEPT_DATACENTERS = ['*', 'local'];
const KEY_LENGTH_MAX = 4096;

/** The last value of `Accept-Encoding` and its meaning. Most requests have the same value. */
let lastOffer = { text: '', takesGzip: false };

/** Whether the sender of a request accepts gzip. */
export function takesGzip({ headers }: IncomingMessage): boolean {
  const text = headers['accept-encoding'];
  if (text === undefined) return false;
  if (text !== lastOffer.text) lastOffer = { text, takesGzip: acceptsGzip(text) };
  return lastOffer.takesGzip;
}

/** The keys under which the answer to a request may be cached. */
export interface Question {
  /** The key of an answer that is only for this caller's token. */
  readonly ownKey: string;
  /** The key of an answer that has an audience. Undefined if this caller shares no answers. */
  readonly sharedKey: string | undefined;
  /** The token by which an audience judges this caller. */
  readonly token: string;
}

/**
 * Builds the cache keys from all parts of a request that the answer to a read depends on. They
 * include the host, because the agent refuses foreign host names. It accepts those from callers that
 * show a token, so no other caller may share their answers.
 *
 * @param token - the token that the request shows; empty if it shares no answers.
 * @returns undefined if the answer is not cached.
 */
export function questionOf(
  message: IncomingMessage,
  url: string,
  token: string = '',
): Question | undefined {
  if (message.method !== 'GET' || !CACHED_PATHS.test(url)) return undefined;
  const { headers } = message;
  const { host = '', authorization = '', 'x-consul-token': header = '' } = headers;
  const { 'x-consul-namespace': namespace = '', 'x-consul-partition': partition = '' } = headers;
  const coding = takesGzip(message) ? 'z' : '';
  // A line end is a safe separator, because neither a URL nor a header can contain one.
  const common = `${url}\n${host}\n${namespace}\n${partition}\n${coding}`;
  const ownKey = `${common}\n${header}\n${authorization}`;
  if (ownKey.length > KEY_LENGTH_MAX) return undefined;
  return { ownKey, sharedKey: token === '' ? undefined : common, token };
}

/** Whether the answer to a request with this query string may be cached. */
export function isCacheableQuery(query: URLSearchParams, datacenter: string): boolean {
  const asked = askedDatacenter(query, datacenter);
  const isFixed = asked === datacenter || !UNKEPT_DATACENTERS.includes(asked);
  return isFixed && !UNKEPT_PARAMETERS.some((name) => query.has(name));
}

export function askedDatacenter(query: URLSearchParams, own: string): string {
  return (query.get('datacenter') || query.get('dc') || own).toLowerCase();
}

/** The URL of a blocking query without the parameters that make it wait. */
export function withoutWaiting(url: string): string {
  const at = url.indexOf('?');
  if (at < 0) return url;
  const parameters = url.slice(at + 1).split('&');
  const others = parameters.filter((part) => !/^(?:index|wait)=/.test(part));
  return others.length === 0 ? url.slice(0, at) : `${url.slice(0, at)}?${others.join('&')}`;
}
