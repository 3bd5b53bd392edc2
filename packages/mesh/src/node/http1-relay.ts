import {
  Agent,
  type ClientRequest,
  createServer,
  IncomingMessage,
  type OutgoingMessage,
  ServerResponse,
  request as sendRequest,
} from 'node:http';
import type { Socket } from 'node:net';
import { pipeline } from 'node:stream';
import {
  CLIENT_CERT_HEADER,
  DENIED,
  type GuardedCaller,
  HEADER_BYTES_MAX,
  IDLE_MS_MAX,
  NO_ANSWER,
} from './guarded-caller.js';
import {
  endToEnd,
  formsOf,
  hasBody,
  namesWebSocket,
  pairsOf,
  requestProblem,
} from './http1-headers.js';
import { splice } from './splice.js';

/** Maximum number of pipelined requests. A caller that sends more loses its connection. */
const RUNNING_COUNT_MAX = 100;
const TO_WEBSOCKET = ['Connection', 'Upgrade', 'Upgrade', 'websocket'];

const askedToUpgrade = new WeakSet<object>();

/**
 * A request for which Node gives up the connection only if it opens a WebSocket. Any other upgrade,
 * such as `h2c`, is served as an ordinary request, because the requests inside would go unchecked.
 */
class CallerRequest extends IncomingMessage {
  get upgrade(): boolean {
    const isHandshake = (): boolean =>
      this.method === 'GET' && namesWebSocket(this) && !hasBody(this);
    return askedToUpgrade.has(this) && (this.method === 'CONNECT' || isHandshake());
  }

  set upgrade(isAsked: boolean) {
    if (isAsked) askedToUpgrade.add(this);
    else askedToUpgrade.delete(this);
  }
}

interface Connection {
  readonly caller: GuardedCaller;
  /** Keeps one connection to the service for this caller. */
  readonly agent: Agent;
  /** The forwarded requests whose response is not complete yet. */
  readonly running: Set<ClientRequest>;
  /** Resolves when all responses so far are sent. */
  answered: Promise<unknown>;
}

/**
 * Forwards the allowed HTTP/1 requests of callers to a service, one by one. Bytes that are not
 * HTTP/1 are answered with status 400, and the connection is closed.
 */
export class Http1Relay {
  readonly #connections = new WeakMap<object, Connection>();
  /** This server never listens: it only reads the connections that it is given. */
  readonly #server = createServer({
    IncomingMessage: CallerRequest,
    maxHeaderSize: HEADER_BYTES_MAX,
    keepAliveTimeout: IDLE_MS_MAX,
    requestTimeout: 0,
  });

  constructor() {
    // Lift the limit on the number of headers: by default Node hides the excess headers but still
    // acts on them. The limit on their total size remains.
    this.#server.maxHeadersCount = 0;
    // Answer a caller that has closed its sending side. The timeout ends those that are gone.
    Object.assign(this.#server, { httpAllowHalfOpen: true, timeout: IDLE_MS_MAX });
    this.#server.on('request', (request, response) => this.#onRequest(request, response));
    this.#server.on('upgrade', (request, _, early) => void this.#onWebSocket(request, early));
  }

  /** Takes over a caller's connection. */
  serve(socket: Socket, caller: GuardedCaller): void {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const running = new Set<ClientRequest>();
    this.#connections.set(socket, { caller, agent, running, answered: Promise.resolve() });
    socket.once('close', () => {
      // Requests that still wait for the service must not reach it after their caller was cut off.
      for (const passed of running) passed.destroy();
      agent.destroy();
    });
    this.#server.emit('connection', socket);
    // A listener makes Node feed its parser from the stream. Read directly, TLS delivers further
    // records to a parser that waits for the previous answer to be sent, which fails the request.
    socket.on('data', () => undefined);
  }

  /**
   * Treats the handshake of a WebSocket as the last request of its connection. The caller's further
   * bytes stay unread unless the service agrees with status 101.
   */
  async #onWebSocket(request: CallerRequest, early: Buffer): Promise<void> {
    const { socket } = request;
    socket.pause();
    if (early.length > 0 && !socket.readableEnded) socket.unshift(early);
    await this.#connections.get(socket)?.answered;
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    try {
      response.assignSocket(socket);
    } catch {
      // The response to an earlier request has failed, and still holds the socket.
      socket.destroy();
      return;
    }
    response.once('finish', () => socket.destroySoon());
    socket.on('drain', () => response.emit('drain'));
    this.#onRequest(request, response);
  }

  #onRequest(request: CallerRequest, response: ServerResponse): void {
    const { socket } = request;
    const connection = this.#connections.get(socket);
    if (connection === undefined || connection.running.size >= RUNNING_COUNT_MAX) socket.destroy();
    if (connection === undefined || socket.destroyed) return;
    connection.answered = new Promise((resolve) => response.once('close', resolve));
    const problem = requestProblem(request);
    if (problem !== undefined) answer(response.setHeader('Connection', 'close'), 400, problem);
    else if (!connection.caller.admit(formsOf(request), response)) answer(response, 403, DENIED);
    else forward(request, response, connection);
  }
}

function forward(request: CallerRequest, response: ServerResponse, connection: Connection): void {
  const { caller, agent, running } = connection;
  const { local } = caller;
  let passed: ClientRequest | undefined;
  const fail = (error: unknown): void => {
    const { code } = error as NodeJS.ErrnoException;
    // A service may close an idle connection while a request is on its way. Close the caller's
    // connection too, so that it repeats the request as it would without a proxy.
    const wasIdle = passed?.reusedSocket === true && code === 'ECONNRESET';
    if (wasIdle || response.headersSent || request.socket.destroyed) return void response.destroy();
    caller.warn(error);
    const isTooLarge = code === 'HPE_HEADER_OVERFLOW';
    answer(
      response,
      502,
      isTooLarge ? "The service's response has over 60 KiB of headers" : NO_ANSWER,
    );
  };
  try {
    passed = sendRequest({
      ...('path' in local ? { socketPath: local.path } : local),
      ...{ agent, method: request.method, path: request.url, maxHeaderSize: HEADER_BYTES_MAX },
      headers: [
        ...endToEnd(request, [CLIENT_CERT_HEADER]),
        CLIENT_CERT_HEADER,
        caller.clientCert,
        ...(request.upgrade ? TO_WEBSOCKET : []),
      ] as never,
    });
  } catch (error) {
    fail(error);
    return;
  }
  const sent = passed;
  running.add(sent);
  response.once('close', () => running.delete(sent));
  sent.maxHeadersCount = 0;
  sent.on('error', fail);
  sent.on('response', (given) => respond(given, response, sent));
  sent.on('upgrade', (given, service, early) => {
    if (request.upgrade && namesWebSocket(given)) return tunnel(request.socket, given, early);
    service.destroy();
    fail(new Error('the service changes the protocol unasked'));
  });
  // Discard the rest of the request body, which a service may leave unread. The caller's next
  // request comes after it.
  sent.once('close', () => request.unpipe().resume());
  // Forward a body only if the headers delimit it. Otherwise the service would read its bytes as
  // another request.
  if (hasBody(request)) request.pipe(withTrailers(request, sent));
  else sent.end();
}

function respond(given: IncomingMessage, response: ServerResponse, sent: ClientRequest): void {
  try {
    // Drop `Transfer-Encoding: chunked` and let Node choose the framing, since an HTTP/1.0 caller
    // can read neither chunks nor trailers.
    const isChunked = given.headers['transfer-encoding'] === 'chunked';
    const hasTrailers = isChunked && response.useChunkedEncodingByDefault && sent.method !== 'HEAD';
    const without = [
      ...(isChunked ? ['transfer-encoding'] : []),
      ...(hasTrailers ? [] : ['trailer']),
    ];
    response.writeHead(given.statusCode ?? 502, endToEnd(given, without));
    response.flushHeaders();
    pipeline(given, withTrailers(given, response), () => undefined);
  } catch (error) {
    // Node can parse some responses that it refuses to write, such as those with a status below 100.
    sent.destroy(error as Error);
  }
}

/** Copies the trailers of a message when it ends. Call it before the body is piped, which ends `to`. */
function withTrailers<To extends OutgoingMessage>(from: IncomingMessage, to: To): To {
  from.once('end', () => {
    try {
      if (from.rawTrailers.length > 0) to.addTrailers(pairsOf(from.rawTrailers));
    } catch (error) {
      to.destroy(error as Error);
    }
  });
  return to;
}

/** Passes on the service's 101, and from then on all bytes in both directions. */
function tunnel(caller: Socket, given: IncomingMessage, early: Buffer): void {
  const lines = pairsOf([...endToEnd(given), ...TO_WEBSOCKET]).map((pair) => pair.join(': '));
  caller.write(['HTTP/1.1 101 Switching Protocols', ...lines, '', ''].join('\r\n'), 'latin1');
  caller.write(early);
  given.socket.allowHalfOpen = true;
  splice(caller, given.socket);
}

function answer(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain' }).end(`${text}\n`);
}
