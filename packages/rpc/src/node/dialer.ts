import { connect as connectTcp, isIP, type Socket } from 'node:net';
import { connect as connectTls, TLSSocket } from 'node:tls';
import {
  type ByteStream,
  type Cancel,
  type Clock,
  type Endpoint,
  labelMessage,
  lookUpHost,
  type Network,
  sourceAddress,
  streamSocket,
  wantsLabels,
} from '@konsul/runtime/internal';
import { DialHandshake, type DialOutcome } from '../core/dial-handshake.js';
import { TLS_BYTE } from '../core/first-byte.js';
import {
  type PeerIdentity,
  PROTOCOL_VERSION_MAX,
  PROTOCOL_VERSION_MIN,
  type ProtocolName,
} from '../core/hello.js';
import { RpcError } from '../errors.js';
import { handshakeCodec } from '../wire/handshake-codec.js';
import { certifiedDatacenterOf, foreignCertificateProblem } from './certified-datacenter.js';
import {
  busyRefusal,
  type DialPhase,
  dialError,
  dialTimeout,
  gatewayRefusal,
  helloRefused,
} from './dial-error.js';
import { type DialFault, withFault } from './dial-fault.js';
import { nameExpiredAuthority } from './expired-authority.js';
import { prepareSocket, stopReading, streamOf } from './sockets.js';
import type { TlsCredentials } from './tls-options.js';
import { certificatesOf, isUnauthenticated } from './unauthenticated-peers.js';

/**
 * The address of a peer, and the identity that it must have. If the peer cannot be dialled, a pool
 * uses its `name` to find a connection that the peer opened; see {@link ReverseConnections}.
 */
export interface Peer extends Endpoint {
  /**
   * The peer's datacenter. A peer of another one is refused; with TLS its certificate must match,
   * too.
   */
  readonly datacenter?: string;
  /**
   * The possible datacenters, if the exact one is not known: a peer of any other one is refused.
   */
  readonly datacenters?: readonly string[];
  /**
   * The peer's `identity.nodeName`. A process with another one, which may have taken over the address,
   * is refused. Certificates do not prove this name. Default: any.
   */
  readonly nodeName?: string;
  /**
   * False dials without TLS even if certificates are configured; a pool still uses them if the peer
   * requires TLS. Default true.
   */
  readonly useTls?: boolean;
  /**
   * Gateways that a pool dials instead of the peer's address. They find the peer by its `name` and
   * `datacenter`, and forward only TLS. Default: those that the pool's `gateways` return for the
   * peer.
   */
  readonly gateways?: readonly Endpoint[];
}

export interface DialOptions {
  readonly peer: Peer;
  readonly protocol: ProtocolName;
  /** The network area that the connection belongs to. Default none. */
  readonly area?: string;
  readonly identity: PeerIdentity;
  readonly tls?: TlsCredentials | undefined;
  /**
   * The source address of the connection. It is ignored unless it is of the same family (IPv4 or
   * IPv6) as the peer's address. Default: the system's choice.
   */
  readonly localHost?: string | undefined;
  /** If false, the process may end while the connection is open. Default true. */
  readonly keepsProcessAlive?: boolean | undefined;
  /** The server name in the TLS hello. It does not change which certificate is accepted. */
  readonly serverName?: string;
  /** The time limit for opening the connection, in milliseconds. */
  readonly timeoutMs: number;
  /** Cancels the dial. */
  readonly signal?: AbortSignal;
  readonly clock: Clock;
  /** Default: the machine's TCP. */
  readonly network?: Network | undefined;
}

/** A connection after its handshake. All further bytes belong to the requested protocol. */
export interface DialledConnection {
  readonly stream: ByteStream;
  readonly identity: PeerIdentity;
  readonly version: number;
  readonly isEncrypted: boolean;
  /** The datacenter to which the peer's certificate is bound by its authority, if there is one. */
  readonly certifiedDatacenter?: string | undefined;
  /** The peer's certificate and its issuers, in DER; none without TLS. Call it while the stream is open. */
  readonly peerCertificates?: () => readonly Uint8Array[];
}

/**
 * Opens one connection to a server port: TCP, TLS if it is configured, the hello and its answer.
 * Set the stream's handlers in the same turn in which the promise resolves.
 *
 * Rejects with RpcError `DIAL_FAILED`, `DIAL_TIMEOUT`, `HANDSHAKE_FAILED` or `CANCELLED`.
 */
export function dial(options: DialOptions): Promise<DialledConnection> {
  return new Promise((resolve, reject) => {
    new Dial(options, { resolve, reject }).start();
  });
}

/**
 * As {@link dial}, over a connection that the peer itself has opened. The same certificates are
 * required: if the connection has no TLS and the peer is dialled with TLS, TLS begins inside it.
 */
export function dialOver(socket: Socket, options: DialOptions): Promise<DialledConnection> {
  return new Promise((resolve, reject) => {
    new Dial(options, { resolve, reject }, socket).start();
  });
}

/** The size of a TLS record with an alert, by which a gateway or a busy port refuses a connection. */
const ALERT_BYTES = 7;

interface Settle {
  readonly resolve: (connection: DialledConnection) => void;
  readonly reject: (error: RpcError) => void;
}

class Dial {
  readonly #options: DialOptions;
  readonly #settle: Settle;
  readonly #handshake = new DialHandshake(handshakeCodec);
  readonly #onData = (bytes: Buffer): void => this.#onBytes(bytes);
  readonly #onAbort = (): void => this.#fail(new RpcError('CANCELLED', 'the dial was given up'));
  readonly #raw: Socket;
  /** How errors identify the peer: by address, or by name if the peer opened this connection. */
  readonly #to: Endpoint;
  #socket: Socket;
  #phase: DialPhase = 'connect';
  #isSettled = false;
  #cancelTimer: Cancel;

  constructor(options: DialOptions, settle: Settle, given?: Socket) {
    this.#options = options;
    this.#settle = settle;
    const { clock, peer, timeoutMs } = options;
    const { host, port } = peer;
    this.#to = given === undefined ? { host, port } : peer;
    this.#raw = given ?? connect(options);
    this.#socket = this.#raw;
    this.#cancelTimer = clock.schedule(clock.nowMs() + timeoutMs, () => {
      this.#fail(dialTimeout(this.#to));
    });
  }

  start(): void {
    this.#watch(this.#raw);
    if (this.#raw.connecting) {
      prepareSocket(this.#raw);
      this.#raw.once('connect', () => this.#attempt(() => this.#onConnected()));
    } else if (this.#raw.destroyed) {
      this.#fail(this.#closedError());
    } else {
      this.#attempt(() => this.#onConnected());
      this.#raw.resume();
    }
    const { signal } = this.#options;
    signal?.addEventListener('abort', this.#onAbort, { once: true });
    if (signal?.aborted === true) this.#onAbort();
  }

  #onConnected(): void {
    const { peer, tls } = this.#options;
    const isEncrypted = this.#raw instanceof TLSSocket;
    if (isEncrypted || tls === undefined || peer.useTls === false) this.#sayHello(this.#raw);
    else this.#startTls(tls);
  }

  /**
   * Runs a step inside a socket's callback. An exception there would end the process; it fails the
   * dial instead.
   */
  #attempt(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#fail(this.#dialError(error));
    }
  }

  #watch(socket: Socket): void {
    socket.once('error', (error) => {
      const isUnanswered = this.#phase === 'tls' && this.#raw.bytesRead === 0;
      const isAlert = this.#phase === 'tls' && this.#raw.bytesRead === ALERT_BYTES;
      const refusal = isAlert
        ? (busyRefusal(this.#to, error) ?? gatewayRefusal(this.#to, error))
        : undefined;
      if (this.#phase === 'hello' && !this.#isSettled) withFault(error, 'CLOSED_AFTER_HELLO');
      this.#fail(refusal ?? (isUnanswered ? this.#closedError() : this.#dialError(error)));
    });
    socket.once('close', () => this.#fail(this.#closedError()));
  }

  #startTls(tls: TlsCredentials): void {
    this.#phase = 'tls';
    if (wantsLabels()) labelMessage(this.#raw, { text: 'TLS handshake', kind: 'handshake' });
    this.#raw.write(Uint8Array.of(TLS_BYTE));
    const { host, datacenter } = this.#options.peer;
    const options = tls.dialOptions(datacenter);
    // Send the host name as the TLS server name (SNI), since some servers choose their certificate
    // by it. TLS does not allow an IP address there.
    const named = isIP(host) === 0 ? { servername: host } : {};
    const { serverName: servername } = this.#options;
    const routed = servername === undefined ? {} : { servername };
    const secured = connectTls({ ...named, ...options, ...routed, socket: this.#raw });
    secured.on('error', () => undefined);
    nameExpiredAuthority(secured, () => this.#options.clock.wallMs());
    this.#watch(secured);
    secured.once('secureConnect', () => this.#attempt(() => this.#sayHello(secured)));
  }

  #sayHello(socket: Socket): void {
    const { identity, protocol } = this.#options;
    const area = this.#options.area ?? '';
    this.#phase = 'hello';
    this.#socket = socket;
    socket.on('data', this.#onData);
    socket.once('end', () => this.#fail(this.#closedError()));
    const versions = { versionMin: PROTOCOL_VERSION_MIN, versionMax: PROTOCOL_VERSION_MAX };
    if (wantsLabels()) labelMessage(socket, { text: `hello for ${protocol}`, kind: 'handshake' });
    socket.write(this.#handshake.firstBytes({ ...identity, ...versions, protocol, area }));
  }

  #onBytes(bytes: Uint8Array): void {
    const outcome = this.#handshake.push(bytes);
    if (outcome !== undefined) this.#onOutcome(outcome);
  }

  #onOutcome(outcome: DialOutcome): void {
    const { peer } = this.#options;
    if (outcome.type === 'malformed') {
      this.#fail(this.#dialError(new Error(outcome.detail)));
      return;
    }
    const { ack } = outcome;
    if (ack.type === 'refused') {
      this.#fail(helloRefused(this.#to, `refused by peer: ${ack.code} ${ack.message}`, ack.code));
      return;
    }
    const refusal = this.#refusal(ack);
    if (refusal !== undefined) {
      this.#fail(refusal);
      return;
    }
    this.#endWaiting();
    stopReading(this.#socket, this.#onData, outcome.rest);
    const { type: _, version, ...identity } = ack;
    const socket = this.#socket;
    const certifiedDatacenter = certifiedDatacenterOf(socket);
    this.#settle.resolve({
      stream: streamOf(socket, peer),
      identity,
      version,
      isEncrypted: socket instanceof TLSSocket,
      certifiedDatacenter,
      peerCertificates: () => (socket instanceof TLSSocket ? certificatesOf(socket) : []),
    });
  }

  /** The error if this side does not accept the peer that has answered. */
  #refusal(ack: PeerIdentity): RpcError | undefined {
    const { tls, peer, identity } = this.#options;
    const { datacenter, datacenters, nodeName = ack.nodeName } = peer;
    const refuse = (fault: DialFault, reason: string): RpcError =>
      this.#dialError(withFault(new Error(reason), fault));
    const expected = datacenter === undefined ? datacenters : [datacenter];
    if (expected?.includes(ack.datacenter) === false) {
      const reason = `peer is in datacenter "${ack.datacenter}", not in "${expected.join('" or "')}"`;
      return refuse('OTHER_DATACENTER', reason);
    }
    if (ack.nodeName !== nodeName)
      return refuse('OTHER_NODE', `peer is the node "${ack.nodeName}", not "${nodeName}"`);
    if (!(this.#socket instanceof TLSSocket)) return undefined;
    const isOwnHandshake = this.#socket !== this.#raw;
    // If the peer opened this connection, our listener may have accepted the peer without a
    // certificate. A peer that we call must have one, so check it here.
    if (!isOwnHandshake && isUnauthenticated(this.#socket))
      return refuse('UNTRUSTED_CERTIFICATE', 'a certificate from one of our CAs is required');
    const claimed = ack.datacenter || identity.datacenter;
    const foreign = foreignCertificateProblem(certifiedDatacenterOf(this.#socket), claimed);
    if (foreign !== undefined) return refuse('OTHER_CERTIFICATE', foreign);
    // If we made the TLS handshake and a datacenter was requested, the handshake has already
    // checked the certificate against that datacenter. Otherwise check the certificate against the
    // datacenter that the peer names, or against ours if it names none.
    if (isOwnHandshake && datacenter) return undefined;
    const objection = tls?.serverObjection?.(this.#socket, claimed);
    return objection === undefined ? undefined : refuse('OTHER_CERTIFICATE', objection);
  }

  #closedError(): RpcError {
    const during = this.#phase === 'connect' ? 'connect' : `${this.#phase} handshake`;
    const isUnanswered = this.#phase === 'tls' && this.#raw.bytesRead === 0;
    // A listener without a certificate just closes the connection, without a TLS alert. So a silent
    // close suggests a port without TLS, unless a gateway was dialled.
    const isToGateway = this.#options.serverName !== undefined;
    const seemsPlain = isUnanswered && !isToGateway;
    const guess = seemsPlain ? ' without an answer: this port seems not to use TLS' : '';
    const closed = this.#phase === 'hello' ? 'CLOSED_AFTER_HELLO' : 'CLOSED_BEFORE_HELLO';
    const cause = new Error(`closed by peer during ${during}${guess}`);
    return this.#dialError(withFault(cause, seemsPlain ? 'NO_TLS' : closed));
  }

  #dialError(cause: unknown): RpcError {
    return dialError(this.#to, this.#phase, cause);
  }

  #fail(error: RpcError): void {
    if (this.#isSettled) return;
    this.#endWaiting();
    this.#socket.destroy();
    this.#raw.destroy();
    this.#settle.reject(error);
  }

  #endWaiting(): void {
    this.#isSettled = true;
    this.#cancelTimer();
    this.#options.signal?.removeEventListener('abort', this.#onAbort);
  }
}

function connect(options: DialOptions): Socket {
  const { peer, network, localHost, timeoutMs, keepsProcessAlive = true } = options;
  const { host, port } = peer;
  // The dial's own timer must be the one that reports a timeout, so the network's ends later.
  if (network !== undefined)
    return streamSocket(network.stream(0).connect({ host, port }, { timeoutMs: 2 * timeoutMs }));
  const localAddress = sourceAddress(localHost, host);
  const from = localAddress === undefined ? {} : { localAddress };
  const socket = connectTcp({ host, port, lookup: lookUpHost, allowHalfOpen: true, ...from });
  return keepsProcessAlive ? socket : socket.unref();
}
