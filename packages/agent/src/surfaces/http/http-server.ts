import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer, Server as TlsServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { hostOutputs, type Logger, type Metrics, plainAddress } from '@konsul/runtime';
import { allRoutes } from '../../features/registry.js';
import { type ApiResponse, text } from '../../kit/http/api-response.js';
import type { HttpHeaders } from '../../kit/http/http-error.js';
import type { JsonLayout } from '../../kit/http/json-text.js';
import type { HttpConfig } from '../../kit/http/route.js';
import { splitTarget, type UrlTarget } from '../../kit/http/url-path.js';
import { openListener } from '../../kit/open-listener.js';
import { CachedReads } from '../../request/cached-reads.js';
import { Turns } from '../../request/turns.js';
import { waitingRefusal } from '../../request/waiting-room.js';
import { pathWithoutSecret, queryWithoutSecret } from '../../telemetry/audit-line.js';
import { Dispatcher } from './dispatcher.js';
import { DEFAULT_LIMITS, type HttpLimits, type HttpServerOptions } from './http-options.js';
import { type HttpPlace, listenAt, placeText } from './http-place.js';
import { readMachineNames } from './machine-names.js';
import { OpenConnections } from './open-connections.js';
import { acceptsGzip, writeResponse } from './response-writer.js';
import { SiteRule } from './site-rule.js';
import { tracedRoutes } from './traced-routes.js';

/**
 * The HTTP API on one address. Counts `http.connections_refused`, `http.requests_refused`,
 * `http.readers_given_up`, `http.tls_handshakes_failed`, and `http.requests_malformed` by reason.
 */
export interface HttpServer {
  /** Starts the server. Rejects with AgentError LISTEN_FAILED if it cannot use its address. */
  start(): Promise<HttpPlace>;
  /** Uses another certificate for new connections. Has no effect on plain HTTP. */
  useCertificate(tls: NonNullable<HttpServerOptions['tls']>): void;
  /**
   * Refuses new requests and lets running ones finish. Resolves when all connections are closed.
   */
  stop(): Promise<void>;
}

/** Interval at which Node checks the time limits of connections. */
const TIME_LIMIT_GRANULARITY_MS = 1000;

/**
 * Time between two TCP keep-alive probes. They detect clients that are gone, since answers may take
 * minutes.
 */
const KEEP_ALIVE_PROBE_MS = 30_000;

const TOO_MANY_CONNECTIONS =
  'Your IP is issuing too many concurrent connections, please rate limit your calls\n';

/**
 * The last answer on a connection whose client violates HTTP, by the error code of Node's parser.
 */
const BREACHES: Readonly<Record<string, { readonly reason: string; readonly status: string }>> = {
  ERR_HTTP_REQUEST_TIMEOUT: { reason: 'timeout', status: '408 Request Timeout' },
  HPE_HEADER_OVERFLOW: { reason: 'headers', status: '431 Request Header Fields Too Large' },
  HPE_CHUNK_EXTENSIONS_OVERFLOW: { reason: 'chunks', status: '413 Payload Too Large' },
};
const MALFORMED = { reason: 'malformed', status: '400 Bad Request' };

/** Creates an HTTP server, without starting it. */
export function createHttpServer(options: HttpServerOptions): HttpServer {
  return new NodeHttpServer(options);
}

/** A request that is being answered. */
interface Exchange {
  readonly message: IncomingMessage;
  readonly target: UrlTarget;
  readonly abort: AbortController;
  /**
   * Whether the request waits for a change or reads a stream. It may then stay open for long, but
   * only costs memory.
   */
  readonly isWaiting: boolean;
}

class NodeHttpServer implements HttpServer {
  readonly #options: HttpServerOptions;
  readonly #limits: Required<HttpLimits>;
  readonly #logger: Logger;
  readonly #metrics: Metrics;
  readonly #server: Server;
  readonly #dispatcher: Dispatcher;
  readonly #cachedReads: CachedReads;
  readonly #connections: OpenConnections;
  readonly #exchanges = new Set<Exchange>();
  #waitingCount = 0;
  readonly #headers: HttpHeaders;
  readonly #turns: Turns;
  #isStopping = false;

  constructor(options: HttpServerOptions) {
    this.#options = options;
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits };
    const { logger, metrics } = hostOutputs(options);
    this.#logger = logger;
    this.#metrics = metrics;
    const { gateway, local, config, clock, rng } = options;
    this.#cachedReads = new CachedReads(gateway, clock);
    this.#turns = options.turns ?? new Turns();
    const context = {
      ...{ gateway, local, config, clock, rng },
      cachedReads: this.#cachedReads,
      turns: this.#turns,
      logger: this.#logger,
    };
    this.#dispatcher = new Dispatcher(context, {
      routes: tracedRoutes(allRoutes(context), options.tracer),
      metrics: this.#metrics,
      audit: options.audit,
      siteRule: new SiteRule(config, readMachineNames(), isNamedFreely(options)),
    });
    this.#connections = new OpenConnections(
      () => config.limits.httpMaxConnectionsPerClient || Infinity,
    );
    this.#headers = commonHeaders(config);
    this.#server = this.#createServer();
  }

  async start(): Promise<HttpPlace> {
    const { listen, tls } = this.#options;
    const surface = tls === undefined ? 'HTTP' : 'HTTPS';
    const place = await openListener(surface, placeText(listen), () =>
      listenAt(this.#server, listen),
    );
    this.#server.on('error', (error) => {
      this.#logger.error('an HTTP connection could not be taken', { error });
    });
    return place;
  }

  useCertificate(tls: NonNullable<HttpServerOptions['tls']>): void {
    if (this.#server instanceof TlsServer) this.#server.setSecureContext(tls);
  }

  async stop(): Promise<void> {
    this.#cachedReads.stop();
    if (!this.#server.listening) return;
    this.#isStopping = true;
    const { clock } = this.#options;
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    // Cancel reads that wait for a change. A running write may finish.
    for (const { message, abort } of this.#exchanges) if (message.method === 'GET') abort.abort();
    // Wait for one turn of the event loop, so that requests which have already arrived are read and
    // answered. Then close all other connections: Node would not close idle ones, nor those in a
    // TLS handshake.
    setImmediate(() => this.#connections.cutAllBut(this.#busySockets()));
    const cancel = clock.schedule(clock.nowMs() + this.#limits.stopTimeoutMs, () =>
      this.#connections.cutAllBut([]),
    );
    await closed;
    cancel();
  }

  #busySockets(): Socket[] {
    return [...this.#exchanges].map(({ message }) => message.socket);
  }

  #createServer(): Server {
    const { tls, config } = this.#options;
    const settings = {
      headersTimeout: this.#limits.headerTimeoutMs,
      requestTimeout: this.#limits.requestTimeoutMs,
      keepAliveTimeout: this.#limits.keepAliveTimeoutMs,
      connectionsCheckingInterval: Math.min(
        TIME_LIMIT_GRANULARITY_MS,
        this.#limits.headerTimeoutMs,
      ),
      maxHeaderSize: config.http.headerBytesMax,
      keepAlive: true,
      keepAliveInitialDelay: KEEP_ALIVE_PROBE_MS,
    };
    const onRequest = (message: IncomingMessage, response: ServerResponse): void => {
      const giveUp = (error: unknown): void => {
        this.#logger.error('an answer could not be written', { error });
        response.destroy();
      };
      // Listen for errors of the response: if something is written after its end, the error only
      // appears here.
      response.on('error', giveUp);
      this.#onRequest(message, response).catch(giveUp);
    };
    const server =
      tls === undefined
        ? createServer(settings, onRequest)
        : createTlsServer({ ...settings, ...tls }, onRequest);
    return server
      .on('connection', (socket: Socket) => {
        if (!this.#connections.add(socket)) this.#metrics.increment('http.connections_refused');
      })
      .on('clientError', (error, socket) => this.#onBreach(error, socket))
      .prependListener('tlsClientError', (_error: Error, socket: Duplex) => {
        this.#metrics.increment('http.tls_handshakes_failed');
        // Close the connection: without TLS no error can be sent, and a silent client would stay
        // connected.
        socket.destroy();
      });
  }

  /** Handles an incomplete or malformed request. Only its connection is closed. */
  #onBreach({ code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
    if (!socket.writable || code === 'ECONNRESET') {
      socket.destroy();
      return;
    }
    const { reason, status } = BREACHES[code] ?? MALFORMED;
    this.#metrics.increment('http.requests_malformed', 1, { reason });
    socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\n\r\n`, () => socket.destroy());
  }

  async #onRequest(message: IncomingMessage, response: ServerResponse): Promise<void> {
    const target = splitTarget(message.url ?? '');
    const isWaiting = mayWait(target);
    const exchange: Exchange = { message, target, abort: new AbortController(), isWaiting };
    const { signal } = exchange.abort;
    response.once('close', () => {
      if (this.#exchanges.delete(exchange) && isWaiting) this.#waitingCount -= 1;
      // Do not abort after a complete answer: nobody listens for it then, and an abort costs as
      // much as the answer.
      if (!response.writableFinished) exchange.abort.abort();
    });
    const startedAtMs = this.#options.clock.nowMs();
    try {
      const answer = await this.#answer(exchange);
      if (response.destroyed) return;
      await writeResponse(response, this.#unlessStopped(answer, signal), {
        headers: this.#isStopping ? { ...this.#headers, Connection: 'close' } : this.#headers,
        layout: layoutOf(target, this.#options.config),
        acceptsGzip: acceptsGzip(String(message.headers['accept-encoding'] ?? '')),
        signal,
        turns: this.#turns,
        stallTimeoutMs: this.#limits.stallTimeoutMs,
        onStalled: () => this.#metrics.increment('http.readers_given_up'),
      });
    } finally {
      this.#logRequest(exchange, startedAtMs);
    }
  }

  #logRequest({ message, target }: Exchange, startedAtMs: number): void {
    this.#logger.debug('request', {
      method: message.method,
      url: shownInLogs(target),
      from: message.socket.remoteAddress,
      latencyMs: Math.round((this.#options.clock.nowMs() - startedAtMs) * 1000) / 1000,
    });
  }

  #answer(exchange: Exchange): Promise<ApiResponse> | ApiResponse {
    if (this.#connections.isSurplus(exchange.message.socket)) {
      return text(429, TOO_MANY_CONNECTIONS, { Connection: 'close' });
    }
    const refusal = this.#refusal(exchange);
    if (refusal !== undefined) {
      this.#metrics.increment('http.requests_refused');
      return text(429, refusal);
    }
    this.#exchanges.add(exchange);
    if (exchange.isWaiting) this.#waitingCount += 1;
    const { message, target, abort } = exchange;
    const callerAddress = plainAddress(message.socket.remoteAddress ?? '');
    return this.#dispatcher.answer({ message, target, callerAddress, signal: abort.signal });
  }

  /**
   * Why a request is refused because too many are running; undefined: it is not. Waiting requests
   * and others have separate limits, so that they do not block each other.
   */
  #refusal({ isWaiting }: Exchange): string | undefined {
    const { requestCountMax, waitingCountMax } = this.#limits;
    if (isWaiting) {
      return this.#waitingCount < waitingCountMax ? undefined : waitingRefusal(waitingCountMax);
    }
    if (this.#exchanges.size - this.#waitingCount < requestCountMax) return undefined;
    return 'rate limit exceeded, try again later or against a different server';
  }

  /** If the server stops while a request is running, replaces the answer by one that says so. */
  #unlessStopped(answer: ApiResponse, signal: AbortSignal): ApiResponse {
    const isCut = this.#isStopping && signal.aborted && answer.status === 500;
    return isCut ? text(500, 'the agent is shutting down') : answer;
  }
}

/**
 * Whether a web page can reach the listener under any host name. With TLS the browser compares the
 * name with the certificate, and browsers cannot open Unix sockets.
 */
function isNamedFreely({ tls, listen }: HttpServerOptions): boolean {
  return tls === undefined && !('path' in listen);
}

function commonHeaders({ acl, translateWanAddresses, http }: HttpConfig): HttpHeaders {
  return {
    Vary: 'Accept-Encoding',
    'X-Consul-Default-Acl-Policy': acl.isEnabled ? acl.defaultPolicy : 'allow',
    ...(translateWanAddresses ? { 'X-Consul-Translate-Addresses': 'true' } : {}),
    ...http.responseHeaders,
  };
}

/**
 * Whether a request may wait for a change of the state (`index`), of a service (`hash`), or for log
 * lines.
 */
function mayWait({ path, query }: UrlTarget): boolean {
  const index = query.get('index') ?? '';
  return /[1-9]/.test(index) || (query.get('hash') ?? '') !== '' || path === '/v1/agent/monitor';
}

function layoutOf(target: UrlTarget, config: HttpConfig): JsonLayout {
  if (target.query.has('pretty')) return 'pretty';
  return config.isDev ? 'indented' : 'compact';
}

function shownInLogs(target: UrlTarget): string {
  const query = queryWithoutSecret(target.query);
  return pathWithoutSecret(target.path) + (query === '' ? '' : `?${query}`);
}
