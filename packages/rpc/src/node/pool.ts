import type { PeerIdentity, ProtocolName } from '../core/hello.js';
import type { Body } from './body.js';
import type { PeerContact } from './call-channel.js';
import type { DialledConnection, Peer } from './dialer.js';
import type { CallOptions, StreamingCallOptions } from './outgoing-call.js';
import type { Gateways } from './peer-paths.js';
import type { PooledStream } from './pooled-stream.js';
import type { ReverseConnections } from './reverse-connections.js';
import type { DatacenterTraffic } from './traffic.js';
import type { TypedMethod } from './typed-method.js';

/** Selects one of the connections to a peer. */
export interface ConnectionOptions {
  /** The network area that the connection belongs to. Default none. */
  readonly area?: string;
  /** The time limit for dialling, in milliseconds. Default: that of the pool. */
  readonly dialTimeoutMs?: number;
}

/** Connections to other servers, shared by all their users in a process. */
export interface ConnectionPool {
  /** The identity that this process shows to its peers. */
  readonly identity: PeerIdentity;
  /**
   * True when the pool has certificates. It then dials with TLS, unless `useTls` of a peer is
   * false.
   */
  readonly usesTls: boolean;
  /**
   * Calls a method and waits for its answer. The pool repeats a call only if it has certainly not
   * run because its connection was closing, and only once.
   *
   * Rejects with RpcError; check `mayHaveRun` before you repeat a write.
   */
  call(peer: Peer, method: string, body: Uint8Array, options?: CallOptions): Promise<Uint8Array>;
  /**
   * Calls a method that gives a stream of answers. The call begins when the first answer is asked
   * for; leaving the loop cancels it.
   */
  callStreaming(
    peer: Peer,
    method: string,
    body: Uint8Array,
    options?: StreamingCallOptions,
  ): AsyncIterableIterator<Uint8Array>;
  /**
   * The shared connection to a peer for a protocol that sends whole messages. A peer without the
   * `pooling` capability gets a new connection for each message.
   */
  acquire(peer: Peer, protocol: ProtocolName, options?: ConnectionOptions): Promise<PooledStream>;
  /** Dials a separate connection, which belongs to the caller. */
  open(peer: Peer, protocol: ProtocolName, options?: ConnectionOptions): Promise<DialledConnection>;
  /**
   * Replaces the pooled connections to a silent peer: a NAT or firewall may have dropped them while
   * the peer is healthy. It first dials a new connection, and uses it for further calls if the peer
   * answers on it. If the peer is still silent on the old connection, all old connections to it are
   * closed, and their open calls fail with `CONNECTION_CLOSED`. Never rejects.
   *
   * @returns whether the peer has answered on the new connection.
   */
  renew(peer: Peer): Promise<boolean>;
  /**
   * Calls back when {@link renew} finds that the network has dropped a peer's connections.
   *
   * @returns a function that removes the listener.
   */
  onRenewed(listener: (peer: Peer) => void): () => void;
  /** The signs of life on the connection for calls, if one is open. This package always sets it. */
  contactWith?(peer: Peer): PeerContact | undefined;
  /** The live totals of all dialled connections, by other datacenter. This package always sets it. */
  traffic?(): ReadonlyMap<string, DatacenterTraffic>;
  /** Idle connections that dial-only peers have opened to us, so that we can call those peers. */
  readonly returnWays: ReverseConnections;
  /** The gateways in front of peers. */
  readonly gateways: Gateways;
  /** The number of open connections, both pooled ones and those opened for a single message. */
  readonly connectionCount: number;
  /**
   * Cancels dials and closes the pool's connections; calls under way fail. Connections from `open`
   * stay.
   */
  close(): Promise<void>;
}

/**
 * The pool that `createConnectionPool` makes: it also takes typed methods, and texts as bodies. A program
 * that fakes or wraps a pool implements only {@link ConnectionPool}.
 */
export interface TypedConnectionPool extends ConnectionPool, AsyncDisposable {
  /** Calls a method of `defineMethod`, like a method that is given by its name. */
  call<Request, Answer>(
    peer: Peer,
    method: TypedMethod<Request, Answer>,
    request: NoInfer<Request>,
    options?: CallOptions,
  ): Promise<Answer>;
  /** See {@link ConnectionPool.call}. */
  call(peer: Peer, method: string, body: Body, options?: CallOptions): Promise<Uint8Array>;
  /** See {@link ConnectionPool.callStreaming}. */
  callStreaming(
    peer: Peer,
    method: string,
    body: Body,
    options?: StreamingCallOptions,
  ): AsyncIterableIterator<Uint8Array>;
}
