import type { X509Certificate } from 'node:crypto';
import { Cancellation, type CancelSignal, type Endpoint } from '@konsul/runtime/internal';
import type { Hello } from '../core/hello.js';
import type { AbortReason, CallMetadata } from '../core/index.js';
import type { CallProgress } from '../core/progress.js';
import type { Body, BodyCodec } from './body.js';
import type { AcceptedConnection } from './protocol-route.js';

/**
 * Answers one method, either with a single answer or with a stream of them. An exception becomes
 * the caller's error, see `methodError`.
 */
export type RpcHandler = (
  context: CallContext,
  body: Uint8Array,
) => Promise<Uint8Array> | AsyncIterable<Uint8Array>;

/** A handler as a server takes it: it need not be `async`, and may answer with a text or nothing. */
export type MethodHandler = (
  context: CallContext,
  body: Uint8Array,
) => Body | Promise<Body> | AsyncIterable<Body>;

/** Information on a call for its handler. */
export interface CallContext {
  /**
   * The caller's own description from its hello. With TLS its certificate has been checked, too,
   * unless the port or the route accepts peers without a trusted one. The certificate does not prove
   * `nodeName`. On a port with TLS, `datacenter` is empty unless the certificate proves it, or the route
   * sets `hidesUnprovenDatacenter: false`.
   */
  readonly peer: Hello;
  /**
   * The datacenter that began the call. If it differs from `peer.datacenter`, that peer is a hub which
   * has relayed the call, and vouches for the name. Only `startFederatedServer` sets it.
   */
  readonly origin?: string;
  readonly remote: Endpoint;
  readonly isEncrypted: boolean;
  /** Set if the caller's certificate is below the intermediate authority of one datacenter. */
  readonly certifiedDatacenter?: string | undefined;
  /** The caller's certificate, if it has shown one from a trusted authority. Each read parses it. */
  readonly peerCertificate?: X509Certificate | undefined;
  readonly method: string;
  /**
   * The option `metadata` of the call; empty if it had none. Nothing checks that its texts are true.
   * This package always sets it.
   */
  readonly metadata?: CallMetadata;
  /** The time left when the call arrived, in milliseconds; 0 for no limit. */
  readonly deadlineMs: number;
  /** Aborted when the answer is no longer needed. It is created only if the handler reads it. */
  readonly signal: AbortSignal;
  /** Like `signal`, and cheaper, but not accepted by the APIs of Node. This package always sets it. */
  readonly cancellation?: CancelSignal;
  /**
   * Set if the caller follows the call's progress. A handler that passes the call on gives it to its
   * own call as `onProgress`.
   */
  readonly reportProgress?: ((progress: CallProgress) => void) | undefined;
  /**
   * Set if the caller is in another datacenter. It lets a small answer overtake the bursts of other
   * classes. Without it, only the answer of an unordered call does, and its class is the method's name.
   */
  readonly setTrafficClass?: ((name: string) => void) | undefined;
  /** A handler from `defineMethod` uses it in place of JSON. This package never sets it. */
  readonly codec?: BodyCodec<unknown> | undefined;
}

const NO_METADATA: CallMetadata = Object.freeze({});

/** The context of a running call, whose connection may abort it. */
export class RunningCallContext implements CallContext {
  readonly peer: Hello;
  readonly remote: Endpoint;
  readonly isEncrypted: boolean;
  readonly certifiedDatacenter: string | undefined;
  readonly method: string;
  readonly metadata: CallMetadata;
  readonly deadlineMs: number;
  reportProgress: CallContext['reportProgress'];
  setTrafficClass: CallContext['setTrafficClass'];
  readonly cancellation: Cancellation = new Cancellation();
  readonly #connection: AcceptedConnection;

  constructor(options: {
    readonly connection: AcceptedConnection;
    readonly method: string;
    readonly metadata: CallMetadata | undefined;
    readonly deadlineMs: number;
  }) {
    const { connection, method, metadata = NO_METADATA, deadlineMs } = options;
    this.#connection = connection;
    this.peer = connection.hello;
    this.remote = connection.remote;
    this.isEncrypted = connection.isEncrypted;
    this.certifiedDatacenter = connection.certifiedDatacenter;
    this.method = method;
    this.metadata = metadata;
    this.deadlineMs = deadlineMs;
  }

  get peerCertificate(): X509Certificate | undefined {
    return this.#connection.peerCertificate;
  }

  get signal(): AbortSignal {
    return this.cancellation.abortSignal;
  }

  abort(reason: AbortReason): void {
    this.cancellation.abort(new Error(reason));
  }
}
