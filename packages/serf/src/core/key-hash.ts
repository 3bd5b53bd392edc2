// The hash functions of the placement of keys. Members of all releases must agree on them, so they
// never change; docs/adr/0043-keys-are-placed-by-rendezvous.md specifies them.
import { encodeUtf8, isAscii } from '@konsul/runtime/core/internal';

/** A key of a hash ring. A text stands for its bytes in UTF-8. */
export type RingKey = string | Uint8Array;

/** The two numbers that stand for a member in its draws. */
export interface MemberSeeds {
  readonly mask: number;
  /** Odd, so that multiplying by it loses no bits. */
  readonly factor: number;
}

export function hashKey(key: RingKey): number {
  return murmur3(key, 0);
}

export function seedsOf(name: string): MemberSeeds {
  return { mask: murmur3(name, 1), factor: murmur3(name, 2) | 1 };
}

/** A member's draw for a key: an even spread over 0 to 2^32 - 1, independent of other members. */
export function drawOf(keyHash: number, mask: number, factor: number): number {
  return avalanche(Math.imul(keyHash ^ mask, factor)) >>> 0;
}

/**
 * MurmurHash3 with 32 bits, as a signed number. A lone surrogate counts as U+FFFD, as in
 * `TextEncoder`. Source: Austin Appleby's MurmurHash3_x86_32.
 */
export function murmur3(key: RingKey, seed: number): number {
  const bytes = typeof key === 'string' && !isAscii(key) ? encodeUtf8(key) : key;
  let hash = seed;
  let block = 0;
  for (let at = 0; at < bytes.length; at += 1) {
    const byte = typeof bytes === 'string' ? bytes.charCodeAt(at) : (bytes[at] as number);
    block |= byte << (8 * (at & 3));
    if ((at & 3) === 3) {
      hash = (Math.imul(rotate(hash ^ scramble(block), 13), 5) + 0xe6546b64) | 0;
      block = 0;
    }
  }
  return avalanche(hash ^ scramble(block) ^ bytes.length);
}

function scramble(block: number): number {
  return Math.imul(rotate(Math.imul(block, 0xcc9e2d51), 15), 0x1b873593);
}

function rotate(value: number, bits: number): number {
  return (value << bits) | (value >>> (32 - bits));
}

/** MurmurHash3's `fmix32`. */
function avalanche(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}
