import type { IncomingMessage } from 'node:http';
import type { RequestHead } from '../core/http-permissions.js';

/**
 * Hop-by-hop headers, which are not forwarded. Dropping `Upgrade` prevents a request from turning
 * its connection into a tunnel, in which further requests would go unchecked.
 */
const HOP_BY_HOP = new Set(['connection', 'keep-alive', 'upgrade', 'http2-settings', 'expect']);

/**
 * Headers that are forwarded even if `Connection` names them. Without its length, the body of a
 * request would reach the service as another request; without `TE`, a service sends no trailers.
 */
const ALWAYS_FORWARDED = new Set(['host', 'content-length', 'transfer-encoding', 'te']);

/** Why a request is malformed, whatever the intentions say; undefined: it is not. Source: RFC 9112. */
export function requestProblem({ headers, headersDistinct }: IncomingMessage): string | undefined {
  if ((headersDistinct['host']?.length ?? 0) > 1)
    return 'A request must not have several Host headers';
  const last = headers['transfer-encoding']?.split(',').at(-1)?.trim().toLowerCase() ?? 'chunked';
  return last === 'chunked' ? undefined : 'Transfer-Encoding must end with chunked';
}

/** Whether the headers of a request announce a body. */
export function hasBody({ headers }: IncomingMessage): boolean {
  return headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0;
}

/** Whether a message names WebSocket, and nothing else, as the protocol to change to. */
export function namesWebSocket({ headers }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

/**
 * The request as it was sent, and without the headers that its `Connection` names. Rules must allow
 * both, or a caller could show them a header that the service never gets.
 */
export function formsOf(request: IncomingMessage): readonly RequestHead[] {
  const { method = '', url: target = '', headersDistinct: headers } = request;
  const sent = { method, target, headers };
  const named = namedByConnection(request);
  if (named.size === 0) return [sent];
  const rest = Object.entries(headers).filter(([name]) => !named.has(name));
  return [sent, { ...sent, headers: Object.fromEntries(rest) }];
}

/** The headers to forward, as a flat list of names and values, which keeps their spelling and order. */
export function endToEnd(message: IncomingMessage, alsoWithout: readonly string[] = []): string[] {
  const { rawHeaders } = message;
  const named = namedByConnection(message);
  return rawHeaders.filter((_, at) => {
    const name = rawHeaders[at - (at % 2)]?.toLowerCase() ?? '';
    return !HOP_BY_HOP.has(name) && !named.has(name) && !alsoWithout.includes(name);
  });
}

/** The names and values of a flat list, in pairs. */
export function pairsOf(flat: readonly string[]): [string, string][] {
  return flat.flatMap((name, at) => (at % 2 === 0 ? [[name, flat[at + 1] ?? '']] : []));
}

function namedByConnection({ headers }: IncomingMessage): ReadonlySet<string> {
  const names = headers.connection?.toLowerCase().split(',') ?? [];
  const isDropped = (name: string): boolean => !HOP_BY_HOP.has(name) && !ALWAYS_FORWARDED.has(name);
  return new Set(names.map((name) => name.trim()).filter(isDropped));
}
