import { Buffer } from 'node:buffer';
import { type ClientRequest, type IncomingMessage, request as requestHttp } from 'node:http';
import { connect as connectTcp, type Socket } from 'node:net';
import { type ConnectionOptions, connect as connectTls } from 'node:tls';
import { type Endpoint, lookUpHost, type Network, systemReason } from '@konsul/runtime/internal';
import { shownUrl } from '../config/shown-url.js';
import { type HttpExpectation, resultOf } from './http-result.js';
import { HEAD_BYTES_MAX, lenientConnection } from './lenient-answer.js';
import type { Probe, ResolveTarget } from './probe.js';
import { dialOver } from './probe-dial.js';
import { endpointOfUrl, parseProbeUrl } from './probe-target.js';
import { type ProbeTls, tlsOptionsOf } from './probe-tls.js';

const REDIRECT_COUNT_MAX = 10;

/** The request that an HTTP check sends. */
export interface HttpTarget extends HttpExpectation {
  readonly url: string;
  /** The request method. Default GET. */
  readonly method: string;
  readonly header: Readonly<Record<string, readonly string[]>>;
  readonly body: string;
  readonly followsRedirects: boolean;
  /** Whether to take the loose answers that Go's client takes. Default false. */
  readonly isLenient?: boolean;
  /** Default: {@link HEAD_BYTES_MAX}. */
  readonly headBytesMax?: number | undefined;
  /** Whether outputs lack the URL's path, too. The path of a webhook is its secret. Default false. */
  readonly hidesPath?: boolean;
  readonly tls: ProbeTls;
  /** Carries requests without TLS. Default: the real machine's network. */
  readonly network?: Network | undefined;
  /** Default: the system resolves the name, and any address is dialled. */
  readonly resolve?: ResolveTarget | undefined;
}

/** One request of a probe. A redirect leads to another one. */
interface Hop {
  readonly url: URL;
  readonly method: string;
  readonly header: Readonly<Record<string, readonly string[]>>;
  readonly body: string;
}

/**
 * Sends an HTTP request, and follows redirects unless their status is an expected one.
 *
 * Source: Consul's documentation of HTTP checks; redirects follow RFC 9110 section 15.4.
 */
export function createHttpProbe(target: HttpTarget): Probe {
  return async (signal) => {
    const { url, body, header } = target;
    const method = target.method === '' ? 'GET' : target.method.toUpperCase();
    let hop: Hop = { url: parseProbeUrl(url) ?? new URL(url), method, header, body };
    const label = labelOf(hop, target, url);
    for (let redirectCount = 0; ; redirectCount += 1) {
      const response = await exchange(hop, target, signal);
      const isExpected = target.expectedStatuses?.includes(response.statusCode ?? 0);
      const next = target.followsRedirects && !isExpected ? redirectOf(hop, response) : undefined;
      if (next === undefined) return await resultOf(label, response, target);
      response.destroy();
      if (redirectCount === REDIRECT_COUNT_MAX) {
        throw new Error(`${label}: stopped after ${REDIRECT_COUNT_MAX} redirects`);
      }
      hop = next;
    }
  };
}

/** Names a request in outputs, which all readers of the service see. */
function labelOf({ method, url }: Hop, { hidesPath }: HttpTarget, spelled = url.href): string {
  // A parser also finds a login where the slashes after the scheme are odd.
  const text = url.username === '' && url.password === '' ? spelled : url.href;
  return `HTTP ${method} ${hidesPath === true ? url.origin : shownUrl(text)}`;
}

async function exchange(
  hop: Hop,
  target: HttpTarget,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  // The options name the server, or Node would use the name in the header `Host`.
  const secured =
    hop.url.protocol === 'https:' ? await tlsOptionsOf(target.tls, hop.url.hostname) : undefined;
  const named = endpointOfUrl(hop.url);
  const to = target.resolve ? { host: await target.resolve(named), port: named.port } : named;
  return await new Promise((resolve, reject) => {
    const request = openRequest(hop, { to, secured }, signal, target);
    request.once('response', resolve);
    // Keep this listener even after the response has arrived. A later error is irrelevant, but
    // without a listener it would crash the process.
    request.on('error', (error) => {
      reject(new Error(`${labelOf(hop, target)}: ${systemReason(error)}`, { cause: error }));
    });
    // Also reject on `close`: if the server switches to another protocol, the request closes
    // without an error event.
    request.once('close', () => reject(new Error(`${labelOf(hop, target)}: closed`)));
    request.end(hop.body === '' ? undefined : Buffer.from(hop.body));
  });
}

function openRequest(
  hop: Hop,
  { to, secured }: { readonly to: Endpoint; readonly secured: ConnectionOptions | undefined },
  signal: AbortSignal,
  { network, isLenient = false, headBytesMax = HEAD_BYTES_MAX }: HttpTarget,
): ClientRequest {
  const defaultPort = secured === undefined ? 80 : 443;
  const dial = (): Socket => {
    const options = { lookup: lookUpHost, ...to };
    if (secured !== undefined) return connectTls({ ...options, ...secured });
    return network === undefined ? connectTcp(options) : dialOver(network, to);
  };
  return requestHttp(hop.url, {
    // `dial` does the encryption.
    protocol: 'http:',
    defaultPort,
    method: hop.method,
    headers: headersOf(hop),
    maxHeaderSize: headBytesMax,
    // For chunks whose lines end in LF.
    insecureHTTPParser: isLenient,
    // Open a new connection each time: a reused connection could keep working while the service
    // refuses new ones.
    createConnection: () => (isLenient ? lenientConnection(dial(), headBytesMax) : dial()),
    signal,
  });
}

/** Names keep their capitals, and values are sent as UTF-8. Of two equal names, Node sends the last. */
function headersOf({ header, body }: Hop): Record<string, string | string[]> {
  const headers = new Map<string, string | string[]>([
    ['User-Agent', 'Konsul Health Check'],
    ['Accept', 'text/plain, text/*, */*'],
  ]);
  if (body !== '') headers.set('Content-Length', String(Buffer.byteLength(body)));
  for (const [name, texts] of Object.entries(header)) {
    const values = texts.map((text) => Buffer.from(text).toString('latin1'));
    const [first = ''] = values;
    headers.set(name, values.length === 1 || name.toLowerCase() === 'host' ? first : values);
  }
  return Object.fromEntries(headers);
}

function redirectOf(hop: Hop, { statusCode = 0, headers }: IncomingMessage): Hop | undefined {
  const isRedirect = [301, 302, 303, 307, 308].includes(statusCode);
  if (!isRedirect || headers.location === undefined) return undefined;
  const url = new URL(Buffer.from(headers.location, 'latin1').toString(), hop.url);
  if (url.protocol !== 'http:' && url.protocol !== 'https:') return undefined;
  const header = url.host === hop.url.host ? hop.header : withoutSecrets(hop.header);
  if (statusCode === 307 || statusCode === 308 || ['GET', 'HEAD'].includes(hop.method)) {
    return { ...hop, url, header };
  }
  return { url, header, method: 'GET', body: '' };
}

/**
 * The headers for a redirect to another host, without the secrets that only the first host may get.
 */
function withoutSecrets(header: Hop['header']): Hop['header'] {
  const secret = ['authorization', 'cookie', 'host', 'proxy-authorization', 'www-authenticate'];
  return Object.fromEntries(
    Object.entries(header).filter(([name]) => !secret.includes(name.toLowerCase())),
  );
}
