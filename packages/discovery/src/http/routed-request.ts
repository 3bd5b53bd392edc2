import { errorMonitor } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { RequestOptions } from 'node:https';
import type { Socket } from 'node:net';
import { type CallOutcome, outcomeOfAbort, outcomeOfStatus } from '../core/call-outcome.js';
import type { ServiceCall } from '../node/service-call.js';

/** The members of a request that Node's agents use, and that Node's types lack. */
export type AgentRequest = ClientRequest & {
  readonly res?: IncomingMessage | null;
  onSocket(socket: Socket | undefined, error?: Error): void;
};

/** The agent's side of a routed request. */
export interface Pool {
  readonly connectTimeoutMs: number;
  /** The event after which a new socket can carry a request. */
  readonly connectEvent: 'connect' | 'secureConnect';
  /** Gives the request an idle socket to this address, or calls `awaitConnection` with a new one. */
  send(address: Pick<RequestOptions, 'host' | 'port'>): void;
}

/**
 * Takes one request of node:http to an instance, and reports how it ended. The request gets a socket
 * only when that is connected. Until then it holds its bytes itself, so any request can go on to
 * another instance.
 *
 * It adds no listener for `error` or `response`, since Node acts differently when these have none.
 */
export class RoutedRequest {
  readonly #request: AgentRequest;
  readonly #pool: Pool;
  readonly #port: number | undefined;
  #call: ServiceCall | undefined;
  /** Defined while the request has no socket; ends the wait for one. */
  #stopWaiting: (() => void) | undefined = () => undefined;
  /** Defined if the caller has ended the request. */
  #abort: { readonly reason: unknown; readonly isPaused: boolean } | undefined;
  #hasTimedOut = false;

  /** @param port the port in the URL, which overrides the one in the catalogue. */
  constructor(request: AgentRequest, pool: Pool, port: number | undefined) {
    this.#request = request;
    this.#pool = pool;
    this.#port = port;
    // The caller learns of the end before `close`, and its next call must see the outcome.
    const report = (): void => this.#call?.end(this.#outcome());
    request.on(errorMonitor, report).prependOnceListener('close', report);
    // No event tells of a destroyed request that has no socket, or gives the reason.
    const destroy = request.destroy;
    request.destroy = (reason?: Error) => {
      const isFirst = !request.destroyed;
      if (isFirst) this.#abort = { reason, isPaused: this.#isPaused() };
      destroy.call(request, reason);
      if (isFirst) this.fail(reason);
      process.nextTick(report);
      return request;
    };
    // The event alone means only silence. It is a timeout if a listener ends the request.
    request.on('timeout', () => {
      if (this.#isPaused()) return;
      process.nextTick(() => {
        this.#hasTimedOut ||= request.destroyed || request.socket?.destroyed === true;
      });
    });
    if (request.destroyed) this.fail(undefined);
  }

  /** Begins the first attempt, unless the request has ended meanwhile. */
  start(call: ServiceCall): void {
    if (this.#stopWaiting === undefined) return;
    this.#call = call;
    this.#send(call);
  }

  /** Ends the request, unless it has a socket or has ended already. */
  fail(error: unknown): void {
    const stopWaiting = this.#stopWaiting;
    if (stopWaiting === undefined) return;
    this.#stopWaiting = undefined;
    stopWaiting();
    this.#request.onSocket(undefined, error as Error | undefined);
  }

  /** Calls `onConnected` if the socket connects in time, and `onDropped` otherwise. */
  awaitConnection(socket: Socket, onConnected: () => void, onDropped: () => void): void {
    const { connectTimeoutMs, connectEvent } = this.#pool;
    const timer =
      connectTimeoutMs === 0
        ? undefined
        : setTimeout(() => onError(connectTimeout(connectTimeoutMs)), connectTimeoutMs);
    const stopListening = (): void => {
      clearTimeout(timer);
      socket.off(connectEvent, onConnect).off('error', onError);
    };
    const drop = (): void => {
      stopListening();
      socket.on('error', () => undefined).destroy();
      onDropped();
    };
    const onConnect = (): void => {
      stopListening();
      this.#stopWaiting = undefined;
      onConnected();
    };
    const onError = (error: Error): void => {
      drop();
      this.#stopWaiting = () => undefined;
      this.#call?.end('failure');
      if (this.#call?.hasNext) this.#send(this.#call);
      else this.fail(error);
    };
    this.#stopWaiting = drop;
    socket.on(connectEvent, onConnect).on('error', onError);
  }

  #send(call: ServiceCall): void {
    const waiting = this.#stopWaiting;
    try {
      const { address, port } = call.next();
      this.#pool.send({ host: address, port: this.#port ?? (port || undefined) });
      // No new socket was needed, so the request has got an idle one.
      if (this.#stopWaiting === waiting) this.#stopWaiting = undefined;
    } catch (error) {
      call.end('unknown');
      this.fail(error);
    }
  }

  /** Whether an answer waits for its reader. A timeout is then not the instance's fault. */
  #isPaused(): boolean {
    return this.#request.res != null && this.#request.socket?.isPaused() === true;
  }

  #outcome(): CallOutcome {
    const { res: response, socket } = this.#request;
    const status = response?.statusCode ?? 0;
    if (response?.complete) return outcomeOfStatus(status);
    if (this.#hasTimedOut) return 'failure';
    if (this.#abort !== undefined) {
      return outcomeOfAbort(this.#abort.isPaused ? undefined : this.#abort.reason, status);
    }
    if (response == null) return 'failure';
    // The answer is cut short: by the instance, or by a reader who has destroyed it.
    const error: NodeJS.ErrnoException | null | undefined = socket?.errored;
    const isBroken = socket?.readableEnded === true || error?.syscall !== undefined;
    return isBroken ? 'failure' : outcomeOfAbort(error, status);
  }
}

function connectTimeout(timeoutMs: number): Error {
  const error = new Error(`the instance accepted no connection within ${timeoutMs} ms`);
  return Object.assign(error, { code: 'ETIMEDOUT' });
}
