import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type Server as TlsServer } from 'node:tls';
import {
  type Clock,
  createOccasionalLog,
  disposable,
  type Endpoint,
  hasDescriptorFor,
  hostOutputs,
  type Logger,
  type Metrics,
  type OccasionalLog,
  SourceLimits,
  systemClock,
} from '@konsul/runtime/internal';
import {
  boundedOption,
  COUNT_BOUNDS,
  DEFAULT_HANDSHAKE_TIMEOUT_MS,
  TIMEOUT_BOUNDS,
} from '../config.js';
import type { AcceptRejectReason } from '../core/accept-handshake.js';
import type { PeerIdentity } from '../core/hello.js';
import { encodeFrame } from '../core/index.js';
import { answererIdentity, isPacedBy } from '../core/transfer/transfer-frame.js';
import { RpcError } from '../errors.js';
import { resolveIdentity } from '../identity.js';
import { handshakeCodec } from '../wire/handshake-codec.js';
import { acceptedConnectionOf } from './accepted-connection.js';
import { Arrival, accept, type Greeting, refuse } from './arrival.js';
import { BoundPort } from './bound-port.js';
import { DatacenterLimits } from './datacenter-limits.js';
import type { DialledConnection } from './dialer.js';
import { HandshakeGate } from './handshake-gate.js';
import { watchIdle } from './idle-socket.js';
import {
  type CheckedPortOptions,
  checkedPortOptions,
  type PortListenerOptions,
} from './port-options.js';
import type { ConnectionHandler, ProtocolRoute } from './protocol-route.js';
import { RefusalLog } from './refusal-log.js';
import {
  type Refusal,
  refusalOf,
  routeKey,
  tooManyConnections,
  unknownProtocol,
  withProvenDatacenter,
} from './route-rule.js';
import { meterOf, prepareSocket, remoteOf, socketKey, socketOf } from './sockets.js';
import type { TlsCredentials } from './tls-options.js';
import { type DatacenterTraffic, Traffic } from './traffic.js';

interface ServedRoute extends ProtocolRoute {
  readonly handler: ConnectionHandler;
}

/** The single port of a server. The first message of each connection names its protocol. */
export interface PortListener extends AsyncDisposable {
  /**
   * Begins to accept connections. Rejects with the system's error, or with RpcError `CLOSED` when
   * `close` is called meanwhile.
   *
   * @returns the address and port.
   */
  listen(): Promise<Endpoint>;
  /**
   * Keeps the port to this process, as the option `isExclusive` does. A worker of `node:cluster` that
   * listens already binds again. Rejects with EADDRINUSE, and stops listening, if another one has the port.
   */
  makeExclusive(): Promise<void>;
  /** The address and port; undefined while it does not listen. */
  readonly endpoint: Endpoint | undefined;
  /**
   * Serves a protocol from now on. Can be called at any time, even while connections arrive.
   *
   * @returns a function that stops serving it; accepted connections stay with their handler.
   * @throws RpcError `INVALID_CONFIG` when the route already has a handler.
   */
  handle(route: ProtocolRoute, handler: ConnectionHandler): () => void;
  /**
   * Serves a connection that this process has dialled, as if the peer had dialled it: the peer may
   * send a hello on it at any time. The caller must not have read anything from the connection.
   *
   * @param onEnd - called once: with true when the peer uses the connection, with false when it
   * ends before that.
   */
  adopt(connection: DialledConnection, onEnd: (isUsed: boolean) => void): void;
  /** Turns `areStrangersHeard` on while the port listens. This package always sets it. */
  hearStrangers?(): void;
  /** If set, it gets the datacenter of each peer that is refused for lack of a handler. */
  onUnserved?: ((datacenter: string) => void) | undefined;
  /** The number of open connections, including those whose hello has not arrived. */
  readonly connectionCount: number;
  /**
   * The bytes that wait to be sent on the accepted connections of another datacenter. They are counted
   * only with `connectionCountMaxOf`. This package always sets it.
   */
  unsentBytesOf?(datacenter: string): number;
  /** The live totals of all accepted connections, by other datacenter. This package always sets it. */
  traffic?(): ReadonlyMap<string, DatacenterTraffic>;
  /** Stops accepting and destroys every connection. */
  close(): Promise<void>;
}

const DEFAULT_CONNECTION_COUNT_PER_SOURCE_MAX = 100;
const DEFAULT_CONNECTION_COUNT_MAX = 4096;

/**
 * Creates the listener of a server port. Counts `rpc.port.accepted` by protocol,
 * `rpc.port.rejected` by reason, `rpc.port.handshakes` and `rpc.port.accept_errors`; gauges
 * `rpc.port.connections` and `rpc.port.handshakes_waiting`.
 *
 * @throws RpcError `INVALID_CONFIG`.
 */
export function createPortListener(options: PortListenerOptions): PortListener {
  return disposable(new Listener(checkedPortOptions(options)));
}

class Listener implements Omit<PortListener, keyof AsyncDisposable> {
  onUnserved: PortListener['onUnserved'];
  readonly #options: CheckedPortOptions;
  readonly #identity: PeerIdentity;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #occasionalLog: OccasionalLog;
  readonly #refusals: RefusalLog;
  readonly #metrics: Metrics;
  readonly #handshakeTimeoutMs: number;
  readonly #connectionCountMax: number;
  readonly #sources: SourceLimits;
  readonly #datacenters: DatacenterLimits;
  readonly #traffic: Traffic;
  readonly #gate: HandshakeGate;
  readonly #port: BoundPort;
  readonly #routes = new Map<string, ServedRoute>();
  readonly #sockets = new Set<Socket>();
  /** Connections during their TLS handshake, by the addresses of both ends. */
  readonly #securing = new Map<string, Arrival>();
  #tlsServer: TlsServer | undefined;
  #stopReloading: (() => void) | undefined;
  #areStrangersHeard = false;
  #areStrangersWanted: boolean;

  constructor(options: CheckedPortOptions) {
    this.#options = options;
    this.#areStrangersWanted = options.areStrangersHeard === true;
    this.#identity = resolveIdentity(options.identity);
    this.#clock = options.clock ?? systemClock;
    const { logger, metrics } = hostOutputs(options);
    this.#logger = logger;
    this.#occasionalLog = createOccasionalLog({ logger, clock: this.#clock });
    this.#refusals = new RefusalLog({ logger, clock: this.#clock });
    this.#metrics = metrics;
    this.#datacenters = new DatacenterLimits(
      this.#identity.datacenter,
      options.connectionCountMaxOf,
    );
    this.#traffic = new Traffic(this.#identity.datacenter, this.#clock);
    this.#gate = new HandshakeGate(this.#clock, metrics);
    this.#port = new BoundPort(options, this.#clock, () => this.#createServer());
    const { handshakeTimeoutMs, connectionCountPerSourceMax, connectionCountMax } = options;
    this.#handshakeTimeoutMs = boundedOption(
      { handshakeTimeoutMs },
      DEFAULT_HANDSHAKE_TIMEOUT_MS,
      TIMEOUT_BOUNDS,
    );
    this.#connectionCountMax = boundedOption(
      { connectionCountMax },
      DEFAULT_CONNECTION_COUNT_MAX,
      COUNT_BOUNDS,
    );
    this.#sources = new SourceLimits(
      boundedOption(
        { connectionCountPerSourceMax },
        DEFAULT_CONNECTION_COUNT_PER_SOURCE_MAX,
        COUNT_BOUNDS,
      ),
    );
  }

  get endpoint(): Endpoint | undefined {
    return this.#port.endpoint;
  }

  get connectionCount(): number {
    return this.#sockets.size;
  }

  unsentBytesOf(datacenter: string): number {
    return this.#datacenters.unsentBytesOf(datacenter);
  }

  traffic(): ReadonlyMap<string, DatacenterTraffic> {
    return this.#traffic.read();
  }

  async listen(): Promise<Endpoint> {
    const { tls } = this.#options;
    if (tls !== undefined) this.#prepareTls(tls);
    return await this.#port.listen();
  }

  makeExclusive(): Promise<void> {
    return this.#port.makeExclusive();
  }

  #createServer(): Server {
    const server = createTcpServer({ allowHalfOpen: true }, (socket) => this.#onSocket(socket));
    server.maxConnections = this.#connectionCountMax;
    server.on('drop', (dropped) => this.#reject('too-many-connections', dropped?.remoteAddress));
    // Accepting fails when file descriptors run out; the port continues when some are free again.
    const countError = (): void => this.#metrics.increment('rpc.port.accept_errors');
    return server.once('listening', () => server.on('error', countError));
  }

  handle(route: ProtocolRoute, handler: ConnectionHandler): () => void {
    const key = routeKey(route);
    if (this.#routes.has(key))
      throw new RpcError('INVALID_CONFIG', `protocol ${key} has a handler already`);
    const served = { ...route, handler };
    this.#routes.set(key, served);
    return () => {
      if (this.#routes.get(key) === served) this.#routes.delete(key);
    };
  }

  adopt({ stream, isEncrypted }: DialledConnection, onEnd: (isUsed: boolean) => void): void {
    const socket = socketOf(stream);
    if (this.endpoint === undefined) socket.destroy();
    this.#track(socket);
    const onBytes = (bytes: Buffer): void => {
      onEnd(true);
      socket.unshift(bytes);
      this.#welcome(socket, stream.remote, isEncrypted);
      socket.resume();
    };
    watchIdle(socket, onBytes, () => onEnd(false));
  }

  async close(): Promise<void> {
    this.#stopReloading?.();
    for (const socket of this.#sockets) socket.destroy();
    await this.#port.close();
    this.#refusals.close();
  }

  hearStrangers(): void {
    const { tls } = this.#options;
    if (this.#areStrangersWanted) return;
    this.#areStrangersWanted = true;
    if (tls === undefined || !this.#port.isOpen) return;
    this.#stopReloading?.();
    this.#prepareTls(tls);
  }

  #prepareTls(tls: TlsCredentials): void {
    // The TLS server below never listens on a port. It is handed the sockets whose first byte
    // selects TLS.
    const options = tls.acceptOptions();
    // If certificates are not verified, every peer is accepted and none counts as a stranger (a
    // peer without a trusted certificate).
    const isProofWanted = options.rejectUnauthorized !== false;
    this.#areStrangersHeard = this.#areStrangersWanted && isProofWanted;
    const rejectUnauthorized = isProofWanted && !this.#areStrangersHeard;
    const server = createTlsServer({ ...options, rejectUnauthorized, allowHalfOpen: true });
    server.on('secureConnection', (socket) => {
      socket.on('error', () => undefined);
      this.#securing.get(socketKey(socket))?.onSecured(socket);
    });
    server.on('tlsClientError', (error, { authorizationError }) => {
      this.#logger.debug('tls handshake failed', { error });
      this.#refusals.onTlsError(error, authorizationError);
    });
    this.#stopReloading = tls.onReload(() => server.setSecureContext(tls.acceptOptions()));
    this.#tlsServer = server;
  }

  #onSocket(socket: Socket): void {
    this.#gate.onAccepted();
    if (!hasDescriptorFor('peer')) {
      this.#reject('too-many-connections', remoteOf(socket).host);
      socket.destroy();
      return;
    }
    prepareSocket(socket);
    this.#track(socket);
    this.#welcome(socket, remoteOf(socket), false);
  }

  #track(socket: Socket): void {
    this.#sockets.add(socket);
    this.#metrics.gauge('rpc.port.connections', this.#sockets.size);
    socket.once('close', () => {
      this.#sockets.delete(socket);
      this.#metrics.gauge('rpc.port.connections', this.#sockets.size);
    });
  }

  /** Reads the hello of a peer. `isSecured` is true when the connection already uses TLS. */
  #welcome(socket: Socket, remote: Endpoint, isSecured: boolean): void {
    const { host } = remote;
    if (!this.#sources.take(host)) {
      this.#reject('too-many-connections', host);
      socket.destroy();
      return;
    }
    let isCounted = true;
    const uncount = (): void => {
      if (isCounted) this.#sources.release(host);
      isCounted = false;
    };
    socket.once('close', uncount);
    const { tls, isTlsRequired = tls !== undefined } = this.#options;
    const key = socketKey(socket);
    const arrival: Arrival = new Arrival({
      socket,
      remote,
      isTlsAvailable: this.#tlsServer !== undefined,
      isTlsRequired,
      isSecured,
      handshakeTimeoutMs: this.#handshakeTimeoutMs,
      clock: this.#clock,
      gate: this.#gate,
      isPreferred: () => this.#isPreferred(host),
      startTls: (raw) => {
        this.#securing.set(key, arrival);
        raw.once('close', () => this.#securing.delete(key));
        this.#tlsServer?.emit('connection', raw);
      },
      onGreeting: (greeting) => this.#onGreeting(greeting, remote, uncount),
      onRejected: (reason) => this.#reject(reason, host),
    });
  }

  #isPreferred(address: string): boolean {
    try {
      return this.#options.isPreferred?.(address) === true;
    } catch (error) {
      this.#occasionalLog.warn('isPreferred', 'isPreferred threw', { error });
      return false;
    }
  }

  #onGreeting(greeting: Greeting, remote: Endpoint, uncount: () => void): void {
    const { socket, hello } = greeting;
    const { protocol } = hello;
    const route = this.#routes.get(routeKey(hello));
    const refusal = refusalOf(greeting, route, {
      datacenter: this.#identity.datacenter,
      tls: this.#options.tls,
      areStrangersHeard: this.#areStrangersHeard,
    });
    if (route === undefined || refusal !== undefined) {
      this.#refuse(greeting, refusal ?? unknownProtocol(hello), remote);
      if (refusal === undefined) this.onUnserved?.(hello.datacenter);
      return;
    }
    if (!this.#datacenters.take(greeting)) {
      this.#refuse(greeting, tooManyConnections(hello), remote);
      return;
    }
    this.#metrics.increment('rpc.port.accepted', 1, { protocol });
    this.#refusals.onAccepted(remote.host);
    if (route.isCountedBySource === false) uncount();
    const identity = answererIdentity(this.#identity, hello);
    accept(greeting, identity);
    try {
      const { tls } = this.#options;
      const { hidesUnprovenDatacenter = true } = route;
      const shown = hidesUnprovenDatacenter ? withProvenDatacenter(greeting, tls) : greeting;
      const connection = acceptedConnectionOf(shown, remote, isPacedBy(identity));
      this.#traffic.count(meterOf(connection.stream), shown.hello.datacenter);
      route.handler(connection);
    } catch (error) {
      this.#logger.error('connection handler threw', { protocol, error });
      socket.destroy();
    }
  }

  #refuse({ socket, hello }: Greeting, { reason, ack }: Refusal, remote: Endpoint): void {
    const { nodeName, datacenter, protocol } = hello;
    this.#logger.debug('hello refused', { nodeName, datacenter, protocol, reason: ack.message });
    refuse(socket, encodeFrame(handshakeCodec.encodeHelloAck(ack)));
    this.#reject(reason, remote.host, ack.message);
  }

  #reject(reason: AcceptRejectReason, address = '', detail?: string): void {
    this.#metrics.increment('rpc.port.rejected', 1, { reason });
    this.#refusals.onRefused(reason, address, detail);
  }
}
