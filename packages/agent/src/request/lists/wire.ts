import { Buffer } from 'node:buffer';
import { createHash } from 'node:crypto';
import type { Codec } from '../../store/codec.js';
import { count, listCodec, messageCodec, passingBytes } from '../../store/message.js';

const HASH_BYTES = 16;

/** The heaviest list that an agent takes in parts, unless its request names another weight. */
export const LIST_WEIGHT_MAX = 16_777_216;
/** The most that a request may name. */
export const PARTS_WEIGHT_MAX: number = 16 * LIST_WEIGHT_MAX;
/** A server ignores further hashes. The heaviest list has half as many parts. */
const HELD_COUNT_MAX = 65_536;

/**
 * One step in putting a list together: `count` of the caller's parts, beginning at position `from`
 * of its request's `heldParts`, or else one new part.
 */
export interface Step {
  readonly from: number;
  readonly count: number;
  /** The items of a new part, encoded like a whole answer of the endpoint. */
  readonly part: Uint8Array;
}

/** The codec of each message of an answer with `isInParts`. */
export const stepsCodec: Codec<readonly Step[]> = listCodec(
  messageCodec<Step>({ from: count(1), count: count(2), part: passingBytes(3) }),
);

/** The first 128 bits of a part's SHA-256, with one character for each byte. */
export function hashOf(part: Uint8Array | string): string {
  return createHash('sha256').update(part).digest().toString('latin1', 0, HASH_BYTES);
}

export function encodeHashes(hashes: readonly string[]): Uint8Array {
  return Buffer.from(hashes.join(''), 'latin1');
}

/** The position of each hash in a request's `heldParts`. */
export function positionsIn(heldParts: Uint8Array = new Uint8Array(0)): Map<string, number> {
  const text = latin1(heldParts.subarray(0, HELD_COUNT_MAX * HASH_BYTES));
  const positions = new Map<string, number>();
  for (let at = 0; at < text.length; at += HASH_BYTES) {
    positions.set(text.slice(at, at + HASH_BYTES), at / HASH_BYTES);
  }
  return positions;
}

/** Bytes as a text that can be the key of a map. */
export function latin1({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('latin1');
}
