import type { PacketMessage, StreamMessage } from './messages.js';

/** The reason to reject bytes from a peer. Rejects are counted by reason and never stop the member. */
export type RejectReason =
  | 'empty'
  | 'truncated'
  | 'malformed'
  | 'unknown-type'
  | 'unexpected-type'
  | 'label-mismatch'
  | 'checksum-mismatch'
  | 'decrypt-failed'
  | 'not-encrypted'
  | 'encrypted-without-key'
  | 'too-large'
  | 'too-deep'
  | 'bad-compression';

/**
 * The content of one packet: its readable messages in order, and a reason for each part that was rejected.
 */
export interface PacketDecoding {
  readonly messages: readonly PacketMessage[];
  readonly rejects: readonly RejectReason[];
}

/** The state of a stream decoder after the latest bytes. */
export type StreamDecoding =
  /** With `resume`, the message has arrived in full, and that function reads its next records. */
  | { readonly type: 'incomplete'; readonly resume?: () => StreamDecoding }
  | { readonly type: 'message'; readonly message: StreamMessage }
  /**
   * The bytes were rejected. `answer` is an encoded error message for the dialler, to be sent
   * before the stream is closed; undefined if none is due.
   */
  | { readonly type: 'reject'; readonly reason: RejectReason; readonly answer?: Uint8Array };

/** Reads one message from one stream. Lengths are checked before memory is allocated for them. */
export interface StreamDecoder {
  /** @param stepNodeCount - lets the decoder pause after so many member records. Default: never. */
  push(bytes: Uint8Array, stepNodeCount?: number): StreamDecoding;
}

/**
 * Encodes and decodes messages in memberlist's format. The core only uses this interface, so tests can use a
 * readable codec, and packet limits still count real bytes.
 */
export interface SwimCodec {
  /** The type byte and the body, without envelopes. */
  encodeMessage(message: PacketMessage): Uint8Array;
  /**
   * One packet with one or more encoded messages, in their envelopes: compound, compression,
   * checksum, encryption, label.
   */
  encodePacket(parts: readonly Uint8Array[], options: EncodePacketOptions): Uint8Array;
  /** Bytes that the envelopes add to every packet: label and encryption. */
  packetOverheadBytes(): number;
  /**
   * Decodes a packet and never throws: malformed parts are reported, and the rest is decoded.
   * Callers keep the decoded addresses and versions for a long time. So these arrays must not
   * change later, and must not be views that keep a large buffer in memory.
   */
  decodePacket(bytes: Uint8Array): PacketDecoding;
  /** A complete stream message in its envelopes. Only the dialling side sends the label. */
  encodeStream(message: StreamMessage, options: EncodeStreamOptions): Uint8Array;
  /** Like `encodeStream`, but yields after each `stepNodeCount` member records of a longer list. */
  encodeStreamInSteps?(
    message: StreamMessage,
    options: EncodeStreamOptions & { readonly stepNodeCount: number },
  ): Generator<undefined, Uint8Array, undefined>;
  /** The longest result of `encodeStream` that a peer with our settings accepts. Absent: any. */
  streamBytesMax?(): number;
  /**
   * Creates a decoder for one stream. The side `accepted` decodes the dialler's message, which
   * begins with the label. The side `dialled` decodes the answer, which has no label.
   */
  createStreamDecoder(side: StreamSide): StreamDecoder;
}

export type StreamSide = 'accepted' | 'dialled';

export interface EncodePacketOptions {
  /** Whether to add a checksum. Set it only if the receiver supports protocol 5 or newer. */
  readonly checksum: boolean;
}

export interface EncodeStreamOptions {
  /** The side that sends the message. */
  readonly side: StreamSide;
}
