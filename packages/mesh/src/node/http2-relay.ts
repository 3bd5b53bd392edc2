import { once } from 'node:events';
import {
  type ClientHttp2Session,
  connect,
  constants,
  createServer,
  type Http2Stream,
  type OutgoingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import { connect as connectTcp, type Socket } from 'node:net';
import { lookUpHost } from '@konsul/runtime/internal';
import type { RequestHead } from '../core/http-permissions.js';
import { TCP_OPTIONS } from './dial.js';
import {
  CLIENT_CERT_HEADER,
  DENIED,
  type GuardedCaller,
  HEADER_BYTES_MAX,
  IDLE_MS_MAX,
  NO_ANSWER,
} from './guarded-caller.js';
import { pairsOf } from './http1-headers.js';

const { NGHTTP2_FLAG_END_STREAM: END_STREAM, NGHTTP2_INTERNAL_ERROR: INTERNAL_ERROR } = constants;

/** A gRPC channel keeps one stream for each of its watches. */
const STREAM_COUNT_MAX = 10_000;

const OPTIONS = {
  /** In megabytes. Node refuses new streams above it. */
  maxSessionMemory: 100,
  maxHeaderListPairs: 2000,
  settings: {
    maxHeaderListSize: HEADER_BYTES_MAX,
    maxConcurrentStreams: STREAM_COUNT_MAX,
    enablePush: false,
  },
};

type Headers = Readonly<Record<string, string[]>>;
/** The arguments of Node's events for a header block. Its types lack the last one. */
type HeaderBlock = [joined: unknown, flags: number, raw?: readonly string[]];

/** Forwards the allowed requests of an HTTP/2 caller, such as a gRPC client, to a service. */
export function relayHttp2(socket: Socket, caller: GuardedCaller): void {
  const service = new ServiceSessions(caller);
  socket.once('close', () => service.close());
  // HTTP/2 has no half-closed connections: a caller that sends nothing more is gone.
  socket.once('end', () => socket.destroy());
  // This server never listens: it only reads the one connection.
  const server = createServer(OPTIONS);
  server.on('session', (session) => session.setTimeout(IDLE_MS_MAX, () => session.close()));
  server.on('stream', (stream: ServerHttp2Stream, ...[, flags, raw]: HeaderBlock) => {
    stream.on('error', () => undefined);
    const headers = headersOf(raw);
    const hosts = [...new Set([...(headers[':authority'] ?? []), ...(headers['host'] ?? [])])];
    if (hosts.length > 1) answer(stream, 400, 'Host and :authority must not differ');
    else if (!caller.admit(formsOf(headers, hosts), stream)) answer(stream, 403, DENIED);
    else {
      const authority = hosts.length > 0 && { ':authority': hosts };
      const sent = { ...headers, ...authority, [CLIENT_CERT_HEADER]: [caller.clientCert] };
      forward(stream, sent, { service, hasBody: !(flags & END_STREAM) }).catch((error: unknown) => {
        if (!stream.closed) caller.warn(error);
        answer(stream, 502, NO_ANSWER);
      });
    }
  });
  // Node's server takes a TLS socket only if the handshake has named the protocol.
  server.emit('connection', Object.assign(socket, { alpnProtocol: 'h2' }));
}

/**
 * The request as it was sent, and with its method in upper case: many services take `delete` for
 * `DELETE`. The parts of `Cookie` are one line. Source: RFC 9113, section 8.2.3.
 */
function formsOf(sent: Headers, host: readonly string[]): readonly RequestHead[] {
  const [method = '', target = ''] = [sent[':method']?.[0], sent[':path']?.[0]];
  const headers = { ...sent, host, cookie: sent['cookie'] && [sent['cookie'].join('; ')] };
  const methods = new Set([method, method.toUpperCase()]);
  return Array.from(methods, (spelled) => ({ method: spelled, target, headers }));
}

/** The connections of one caller to the service: one for new requests, and those that drain. */
class ServiceSessions {
  readonly #caller: GuardedCaller;
  readonly #open = new Set<ClientHttp2Session>();
  #current: { readonly session: ClientHttp2Session; readonly ready: Promise<unknown> } | undefined;

  constructor(caller: GuardedCaller) {
    this.#caller = caller;
  }

  /**
   * Resolves when the service has shown that it speaks HTTP/2. A service that speaks HTTP/1 could
   * take the body of a request for further requests.
   */
  async get(): Promise<ClientHttp2Session> {
    if (
      this.#current === undefined ||
      this.#current.session.closed ||
      this.#current.session.destroyed
    ) {
      const createConnection = (): Socket =>
        connectTcp({ lookup: lookUpHost, ...this.#caller.local, ...TCP_OPTIONS });
      const session = connect('http://localhost', { ...OPTIONS, createConnection });
      this.#open.add(session);
      const ready = new Promise((resolve, reject) => {
        session.once('remoteSettings', resolve).on('error', reject);
        session.once('close', () => {
          this.#open.delete(session);
          reject(new Error('the service does not speak HTTP/2'));
        });
      });
      this.#current = { session, ready };
    }
    const { session, ready } = this.#current;
    await ready;
    return session;
  }

  close(): void {
    for (const session of this.#open) session.destroy();
  }
}

/** Passes one request on, and its response back. Rejects if the service gives no response. */
async function forward(
  stream: ServerHttp2Stream,
  headers: Headers,
  { service, hasBody }: { readonly service: ServiceSessions; readonly hasBody: boolean },
): Promise<void> {
  const sendRequestBody = bodyOf(stream);
  const session = await service.get();
  if (stream.destroyed) return;
  const passed = session.request(outgoing(headers), {
    endStream: !hasBody,
    waitForTrailers: hasBody,
  });
  passed.on('error', () => undefined);
  stream.once('close', () => passed.close(stream.rstCode));
  if (hasBody) sendRequestBody(passed);
  const sendResponseBody = bodyOf(passed);
  const closed = once(passed, 'close').then(() => {
    throw new Error(`the service ended the request with code ${passed.rstCode}`);
  });
  const [, flags, raw] = (await Promise.race([once(passed, 'response'), closed])) as HeaderBlock;
  const endStream = Boolean(flags & END_STREAM);
  stream.respond(outgoing(headersOf(raw)), { endStream, waitForTrailers: !endStream });
  if (endStream) passed.resume();
  else sendResponseBody(stream);
  // Pass on a reset. Otherwise discard the rest of the request, which the service has left unread.
  const onClosed = (): void => {
    if (passed.rstCode) stream.close(passed.rstCode);
    else stream.unpipe().resume();
  };
  await closed.catch(onClosed);
}

/**
 * Notes the trailers of a stream from now on.
 *
 * @returns a function that copies body and trailers to a stream that waits for trailers. A body that
 * was cut off never arrives as complete.
 */
function bodyOf(from: Http2Stream): (to: Http2Stream) => void {
  let trailers: Headers = {};
  from.once('trailers', (...[, , raw]: HeaderBlock) => {
    trailers = headersOf(raw);
  });
  return (to) => {
    to.once('wantTrailers', () => {
      try {
        if (from.rstCode || !from.readableEnded) to.close(from.rstCode || INTERNAL_ERROR);
        else to.sendTrailers(outgoing(trailers));
      } catch {
        to.close(INTERNAL_ERROR);
      }
    });
    from.pipe(to);
  };
}

/** All values of each header. Node's own object joins repeated headers, or drops them. */
function headersOf(raw: readonly string[] = []): Headers {
  const headers: Record<string, string[]> = Object.create(null);
  for (const [name, value] of pairsOf(raw)) {
    headers[name] ??= [];
    headers[name].push(value);
  }
  return headers;
}

function outgoing(headers: Headers): OutgoingHttpHeaders {
  const entries = Object.entries(headers);
  return Object.fromEntries(entries.map(([name, all]) => [name, all.length === 1 ? all[0] : all]));
}

function answer(stream: ServerHttp2Stream, status: number, text: string): void {
  if (stream.closed || stream.destroyed) return;
  if (stream.headersSent) {
    stream.close(INTERNAL_ERROR);
    return;
  }
  stream.respond({ ':status': status, 'content-type': 'text/plain' });
  stream.unpipe().resume();
  // The response to a HEAD request has ended with its headers.
  if (!stream.writableEnded) stream.end(`${text}\n`);
}
