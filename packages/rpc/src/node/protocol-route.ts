import type { X509Certificate } from 'node:crypto';
import type { ByteStream, Endpoint } from '@konsul/runtime';
import type { Hello, ProtocolName } from '../core/hello.js';

/** A connection whose hello has been accepted. */
export interface AcceptedConnection {
  /** True if both ends have agreed to send the large bodies of calls in paced pieces. */
  readonly isPaced?: boolean;
  /** The bytes after the hello. Set its handlers before the connection's handler returns. */
  readonly stream: ByteStream;
  readonly hello: Hello;
  readonly remote: Endpoint;
  /** The version of the port's own messages for this connection. */
  readonly version: number;
  readonly isEncrypted: boolean;
  /** The peer's own certificate, if it has shown one from a trusted authority. */
  readonly peerCertificate?: X509Certificate | undefined;
  /** Resolves when the connection has closed. A listener always sets it. */
  readonly closed?: Promise<void>;
  /**
   * Set if the peer's certificate is below the intermediate authority of one datacenter. The hello then
   * names that datacenter, or none if it is ours.
   */
  readonly certifiedDatacenter?: string | undefined;
}

/** The connections that a handler serves. */
export interface ProtocolRoute {
  readonly protocol: ProtocolName;
  /**
   * The network area. Default none. Connections of an area reach only the handlers of that area.
   */
  readonly area?: string;
  /**
   * Accepts only servers of these datacenters. With TLS, each must have a server certificate of the
   * datacenter that its hello names. The empty text stands for servers without a datacenter.
   * Default: every peer that the port accepts.
   */
  readonly fromDatacenters?: readonly string[];
  /**
   * If true, and the port has TLS, the handler's `hello.datacenter` is empty unless the peer's
   * certificate proves it: by the name `server.<datacenter>.<domain>` or `client.<datacenter>.<domain>`,
   * or by the datacenter's intermediate. Default true. If false, a certificate that is no server's may
   * claim the listener's own datacenter.
   */
  readonly hidesUnprovenDatacenter?: boolean;
  /**
   * If true, accepts only connections with TLS; if false, only those without. Default: whatever the
   * port accepts.
   */
  readonly isEncrypted?: boolean;
  /**
   * Asked for each connection without TLS, so the answer may change while the route is served. If it
   * returns true, the peer is refused with `TLS_REQUIRED`. Default: `isEncrypted` decides alone.
   */
  readonly requiresTls?: (hello: Hello) => boolean;
  /**
   * Decides whether to accept a stranger (a peer without a trusted certificate), if the port has
   * `areStrangersHeard` set. It gets the peer's certificate chain in DER, which is empty if the
   * peer has none. Return a reason to refuse the peer, or undefined to accept it. Default: all
   * strangers are refused.
   */
  readonly strangerObjection?: (certificates: readonly Uint8Array[]) => string | undefined;
  /**
   * Checks a certificate from a trusted authority, for example against a list of revoked ones.
   * Return a reason to refuse the peer like a stranger, or undefined to accept it.
   */
  readonly certificateObjection?: (certificate: X509Certificate) => string | undefined;
  /**
   * A final check of a peer that all other rules accept. Return a reason to refuse it, which is
   * sent to the peer, or undefined to accept it. Default: every such peer is accepted. The second
   * argument is that of {@link AcceptedConnection}.
   */
  readonly peerObjection?: (hello: Hello, certifiedDatacenter?: string) => string | undefined;
  /**
   * If false, a connection stops counting towards `connectionCountPerSourceMax` once its hello is
   * accepted, and the handler must limit such connections itself. Default true.
   */
  readonly isCountedBySource?: boolean;
}

export type ConnectionHandler = (connection: AcceptedConnection) => void;
