/** The protocols of the server port. Hosts may add names of their own. */
export type ProtocolName =
  'rpc' | 'raft' | 'raft-snapshot' | 'gossip-packet' | 'gossip-stream' | (string & {});

/** The newest and the oldest version of the port's own messages that this release supports. */
export const PROTOCOL_VERSION_MAX = 1;
export const PROTOCOL_VERSION_MIN = 1;

/**
 * Capability: a connection is kept for many messages. Without it, each message needs a connection.
 */
export const POOLING_CAPABILITY = 'pooling';

/** The identity of one end of a connection. */
export interface PeerIdentity {
  /** Empty for a process without a datacenter. */
  readonly datacenter: string;
  readonly nodeName: string;
  readonly nodeId: string;
  readonly capabilities: readonly string[];
  /** The largest frame that this end accepts, in bytes. */
  readonly frameBytesMax: number;
}

/** The first message of the dialling side. */
export interface Hello extends PeerIdentity {
  readonly protocol: ProtocolName;
  readonly versionMin: number;
  readonly versionMax: number;
  /** The network area that the connection belongs to; empty for none. */
  readonly area: string;
}

/** The answer to a hello: the identity of the listener, or the reason for its refusal. */
export type HelloAck =
  (PeerIdentity & { readonly type: 'accepted'; readonly version: number }) | HelloRefusal;

export interface HelloRefusal {
  readonly type: 'refused';
  readonly code: RefusalCode;
  readonly message: string;
}

/** Why a listener refuses a well-formed hello. Unknown codes of newer peers are kept as text. */
export type RefusalCode =
  | 'UNKNOWN_PROTOCOL'
  | 'VERSION_MISMATCH'
  | 'BUSY'
  | 'TLS_REQUIRED'
  | 'TLS_REFUSED'
  | 'WRONG_DATACENTER'
  | 'WRONG_CERTIFICATE'
  | 'CERTIFICATE_REQUIRED'
  | 'UNEXPECTED_PEER'
  | (string & {});

/** Encodes and decodes the payloads of handshake frames. */
export interface HandshakeCodec {
  encodeHello(hello: Hello): Uint8Array;
  /** @returns undefined when the bytes are not a hello. */
  decodeHello(payload: Uint8Array): Hello | undefined;
  encodeHelloAck(ack: HelloAck): Uint8Array;
  /** @returns undefined when the bytes are not an answer to a hello. */
  decodeHelloAck(payload: Uint8Array): HelloAck | undefined;
}

/**
 * Chooses the version of a connection: the highest that both ends support.
 *
 * @returns undefined when they have none in common.
 */
export function negotiateVersion(
  range: Pick<Hello, 'versionMin' | 'versionMax'>,
): number | undefined {
  const version = Math.min(range.versionMax, PROTOCOL_VERSION_MAX);
  return version >= Math.max(range.versionMin, PROTOCOL_VERSION_MIN) ? version : undefined;
}
