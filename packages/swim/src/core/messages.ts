/**
 * The messages of SWIM members, as plain values. Their names on the wire are those of memberlist; a comment
 * gives the name if it differs by more than case.
 */

/** An IP address as memberlist sends it: 4 or 16 bytes, unchanged. */
export type AddressBytes = Uint8Array;

/**
 * Six version bytes: min, max and current version of memberlist's protocol, then the same for the
 * protocol on top of it. Kept as received; a peer may send fewer.
 */
export type VersionVector = Uint8Array;

/**
 * The address for the answer to a probe; missing in messages of old memberlist releases. Never
 * change such an object, because a codec may cache its encoded bytes.
 */
export interface ProbeSource {
  readonly address: AddressBytes; // SourceAddr
  readonly port: number; // SourcePort
  readonly node: string; // SourceNode
}

export interface PingMessage {
  readonly type: 'ping';
  readonly seqNo: number;
  /**
   * The name of the pinged member; a member with another name does not answer. An empty
   * name stands for any receiver.
   */
  readonly node: string;
  readonly source?: ProbeSource;
}

export interface IndirectPingMessage {
  readonly type: 'indirect-ping';
  readonly seqNo: number;
  readonly target: AddressBytes;
  readonly port: number;
  readonly node: string;
  /** Whether the asking member wants a nack if the target does not answer in time. */
  readonly wantsNack: boolean;
  readonly source?: ProbeSource;
}

export interface AckMessage {
  readonly type: 'ack';
  readonly seqNo: number;
  /** Data of the peer's delegate, for example a coordinate; empty if there are none. */
  readonly payload: Uint8Array;
}

export interface NackMessage {
  readonly type: 'nack';
  readonly seqNo: number;
}

export interface SuspectMessage {
  readonly type: 'suspect';
  readonly incarnation: number;
  readonly node: string;
  /** The name of the accuser. */
  readonly from: string;
}

export interface AliveMessage {
  readonly type: 'alive';
  readonly incarnation: number;
  readonly node: string;
  readonly address: AddressBytes;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly versions: VersionVector;
}

export interface DeadMessage {
  readonly type: 'dead';
  readonly incarnation: number;
  readonly node: string;
  /** The name of the accuser; the member's own name if it leaves. */
  readonly from: string;
}

/** A message of the host, or of the protocol on top of SWIM. */
export interface UserMessage {
  readonly type: 'user';
  readonly payload: Uint8Array;
}

/** All messages of packets. A packet has one or more of them. */
export type PacketMessage =
  | PingMessage
  | IndirectPingMessage
  | AckMessage
  | NackMessage
  | SuspectMessage
  | AliveMessage
  | DeadMessage
  | UserMessage;

/** The state of a member in an exchange. */
export type WireMemberState = 'alive' | 'suspect' | 'dead' | 'left';

export interface NodeStateRecord {
  readonly name: string;
  readonly address: AddressBytes;
  readonly port: number;
  readonly meta: Uint8Array;
  readonly incarnation: number;
  readonly state: WireMemberState;
  readonly versions: VersionVector;
}

export interface PushPullMessage {
  readonly type: 'push-pull';
  readonly isJoin: boolean;
  readonly nodes: readonly NodeStateRecord[];
  /** The state of the protocol on top of SWIM, such as Serf; empty if there is none. */
  readonly userState: Uint8Array;
}

/** The answer of a member that cannot read the outermost layer of a stream. */
export interface StreamErrorMessage {
  readonly type: 'error';
  readonly text: string;
}

/** All messages of streams. Each side sends at most one. */
export type StreamMessage =
  PushPullMessage | PingMessage | AckMessage | UserMessage | StreamErrorMessage;
