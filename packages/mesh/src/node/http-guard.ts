import {
  Agent,
  type ClientRequest,
  createServer,
  type IncomingMessage,
  type ServerResponse,
  request as sendRequest,
} from 'node:http';
import { pipeline } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { type LocalPlace, mayRequest, type Verdict } from '../core/index.js';
import { limitedLog } from './limited-log.js';
import type { MeshWorld } from './mesh-world.js';

/**
 * Hop-by-hop headers, which are not forwarded. Dropping `Upgrade` prevents a request from turning
 * its connection into a tunnel, in which further requests would go unchecked.
 */
const OF_CONNECTION = new Set(['connection', 'keep-alive', 'upgrade', 'http2-settings', 'expect']);

/** Maximum number of pipelined requests. A caller that sends more loses its connection. */
const RUNNING_COUNT_MAX = 100;

interface Guarded {
  verdict: Verdict;
  /** Keeps one connection to the service for this caller. */
  readonly agent: Agent;
  /**
   * The requests whose response is not complete yet, each with the request that was forwarded to
   * the service.
   */
  readonly running: Map<IncomingMessage, ClientRequest>;
}

/**
 * Checks HTTP/1 requests and forwards them to a service one by one, for callers whose intention has
 * `Permissions`. Bytes that are not HTTP/1 never reach the service: they are answered with status
 * 400, and the connection is closed.
 */
export class HttpGuard {
  readonly #world: MeshWorld;
  readonly #service: string;
  readonly #local: LocalPlace;
  readonly #warn: ReturnType<typeof limitedLog>;
  readonly #callers = new WeakMap<object, Guarded>();
  /** This server never listens: it only reads the connections that it is given. */
  readonly #server = createServer((request, response) => this.#onRequest(request, response));

  constructor(world: MeshWorld, service: string, local: LocalPlace) {
    this.#world = world;
    this.#service = service;
    this.#local = local;
    this.#warn = limitedLog(world, 'warn', 'a request could not be passed on');
    // Lift the limit on the number of headers: by default Node hides the excess headers but still
    // acts on them. The limit on their total size remains.
    this.#server.maxHeadersCount = 0;
  }

  /** Takes over a caller's connection. */
  serve(socket: TLSSocket, verdict: Verdict): void {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const running = new Map<IncomingMessage, ClientRequest>();
    this.#callers.set(socket, { verdict, agent, running });
    socket.once('close', () => {
      // Requests that still wait for the service must not reach it after their caller was cut off.
      for (const passed of running.values()) passed.destroy();
      agent.destroy();
    });
    this.#server.emit('connection', socket);
  }

  /**
   * Replaces the rules of a connection after the intentions have changed.
   * @returns whether the connection may stay open: false if this guard does not serve it, or if a
   * running request violates the new rules.
   */
  revise(socket: TLSSocket, verdict: Verdict): boolean {
    const caller = this.#callers.get(socket);
    if (caller === undefined) return false;
    caller.verdict = verdict;
    return [...caller.running.keys()].every((request) => this.#allows(verdict, request));
  }

  #allows(verdict: Verdict, { method = '', url = '', headersDistinct }: IncomingMessage): boolean {
    try {
      return mayRequest(verdict, { method, target: url, headers: headersDistinct });
    } catch (error) {
      this.#warn({ service: this.#service, reason: 'a permission cannot be read', error });
      return false;
    }
  }

  #onRequest(request: IncomingMessage, response: ServerResponse): void {
    if (framingOf(request) === 'unclear') {
      response.setHeader('Connection', 'close');
      answer(response, 400, 'Transfer-Encoding must end with chunked');
      return;
    }
    const caller = this.#callers.get(request.socket);
    const isAllowed = caller !== undefined && this.#allows(caller.verdict, request);
    const labels = { service: this.#service, result: isAllowed ? 'accepted' : 'refused' };
    this.#world.metrics.increment('connect.requests', 1, labels);
    if (!isAllowed) {
      answer(response, 403, 'An intention denies this request');
      return;
    }
    if (caller.running.size >= RUNNING_COUNT_MAX) request.socket.destroy();
    if (request.socket.destroyed) return;
    response.once('close', () => caller.running.delete(request));
    const fail = (error: unknown): void => {
      if (response.headersSent || request.socket.destroyed) return void response.destroy();
      this.#warn({ service: this.#service, error });
      answer(response, 502, 'The service does not answer');
    };
    try {
      caller.running.set(request, this.#pass(request, response, caller.agent, fail));
    } catch (error) {
      fail(error);
    }
  }

  #pass(
    request: IncomingMessage,
    response: ServerResponse,
    agent: Agent,
    fail: (error: unknown) => void,
  ): ClientRequest {
    const local = this.#local;
    const passed = sendRequest({
      ...('path' in local ? { socketPath: local.path } : local),
      ...{ agent, method: request.method, path: request.url },
      // Node also accepts a flat list of header names and values here, which preserves their
      // spelling and order.
      headers: endToEnd(request) as never,
    });
    passed.maxHeadersCount = 0;
    passed.on('error', fail);
    passed.on('upgrade', (_, socket) => {
      socket.destroy();
      fail(new Error('the service changes the protocol unasked'));
    });
    passed.on('response', (given) => {
      try {
        // Drop `Transfer-Encoding: chunked` and let Node choose the framing, since an HTTP/1.0
        // caller cannot read chunks.
        const isChunked = given.headers['transfer-encoding'] === 'chunked';
        response.writeHead(
          given.statusCode ?? 502,
          endToEnd(given, isChunked ? 'transfer-encoding' : ''),
        );
        response.flushHeaders();
        pipeline(given, response, () => undefined);
      } catch (error) {
        // Node can parse some responses that it refuses to write, such as those with a status below
        // 100.
        passed.destroy(error as Error);
      }
    });
    // Discard the rest of the request body, which a service may leave unread. The caller's next
    // request comes after it.
    passed.once('close', () => request.unpipe().resume());
    // Forward a body only if the headers delimit it. Otherwise the service would read its bytes as
    // another request.
    return framingOf(request) === 'framed' ? request.pipe(passed) : passed.end();
  }
}

/** Whether the forwarded headers tell the service where the request's body ends. */
function framingOf({ headers }: IncomingMessage): 'framed' | 'no body' | 'unclear' {
  const encoding = headers['transfer-encoding'];
  if (encoding === undefined) return headers['content-length'] === undefined ? 'no body' : 'framed';
  return encoding.split(',').at(-1)?.trim().toLowerCase() === 'chunked' ? 'framed' : 'unclear';
}

function endToEnd({ rawHeaders }: IncomingMessage, alsoWithout = ''): string[] {
  return rawHeaders.filter((_, at) => {
    const name = rawHeaders[at - (at % 2)]?.toLowerCase() ?? '';
    return !OF_CONNECTION.has(name) && name !== alsoWithout;
  });
}

function answer(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain' }).end(`${text}\n`);
}
