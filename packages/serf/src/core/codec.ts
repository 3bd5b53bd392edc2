import type { Coordinate } from './coordinate.js';
import type { ConflictAnswer, KeyResponse, SerfMessage, Tags } from './messages.js';

/** The reason to reject a Serf message. Rejects are counted by reason and never stop the member. */
export type SerfRejectReason =
  | 'serf-empty'
  | 'serf-malformed'
  | 'serf-too-large'
  | 'serf-unknown-type'
  | 'serf-unexpected-type'
  /** A Lamport time that is too far ahead to be real. */
  | 'serf-time-implausible'
  | 'serf-unusable-coordinate'
  | 'serf-event-too-old'
  | 'serf-event-slot-full'
  | 'serf-query-too-old'
  | 'serf-query-slot-full'
  | 'serf-query-limit'
  | 'serf-relay-refused';

export type SerfDecoding =
  | { readonly type: 'message'; readonly message: SerfMessage }
  | { readonly type: 'reject'; readonly reason: SerfRejectReason };

/**
 * Encodes and decodes messages in Serf's format. No method throws: unreadable input
 * gives a reject or undefined.
 */
export interface SerfCodec {
  encode(message: SerfMessage): Uint8Array;
  decode(bytes: Uint8Array): SerfDecoding;
  /** Encodes tags as a member's meta. Protocol 2 has only the tag `role`. */
  encodeTags(tags: Tags): Uint8Array;
  /** Returns no tags when the bytes cannot be read. */
  decodeTags(meta: Uint8Array): Tags;
  /** Encodes a coordinate as the payload of an ack. */
  encodeCoordinate(coordinate: Coordinate): Uint8Array;
  /** Returns undefined for an unknown version or unreadable bytes. */
  decodeCoordinate(payload: Uint8Array): Coordinate | undefined;
  /** The payload of the query about a name that two members use. */
  encodeConflictQuestion(name: string): Uint8Array;
  decodeConflictQuestion(payload: Uint8Array): string | undefined;
  /**
   * Encodes the reply to a name conflict query: our record of the member with that name, or `none`
   * if we know no such member.
   */
  encodeConflictAnswer(answer: ConflictAnswer | 'none'): Uint8Array;
  decodeConflictAnswer(payload: Uint8Array): ConflictAnswer | 'none' | undefined;
  /** The payload of a query about encryption keys: the key to install, use or remove. Empty in a request for the list. */
  encodeKeyRequest(key: Uint8Array): Uint8Array;
  decodeKeyRequest(payload: Uint8Array): Uint8Array | undefined;
  encodeKeyResponse(response: KeyResponse): Uint8Array;
  decodeKeyResponse(payload: Uint8Array): KeyResponse | undefined;
  /** The length of a text in UTF-8; limits count these bytes. */
  textBytes(text: string): number;
}
