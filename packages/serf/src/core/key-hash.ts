// The hash functions of the placement of keys. Members of all releases must agree on them, so they
// never change; docs/adr/0043-keys-are-placed-by-rendezvous.md specifies them.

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
  const isText = typeof key === 'string';
  let hash = seed;
  let block = 0;
  let length = 0;
  for (let at = 0; at < key.length; at += 1) {
    let bytes = isText ? key.charCodeAt(at) : (key[at] as number);
    if (isText && bytes >= 0x80) {
      const point = key.codePointAt(at) as number;
      if (point > 0xffff) at += 1;
      bytes = utf8Of(point);
    }
    // No byte of a longer sequence is 0, so the loop ends with the sequence.
    do {
      block |= (bytes & 0xff) << (8 * (length & 3));
      length += 1;
      if ((length & 3) === 0) {
        hash = (Math.imul(rotate(hash ^ scramble(block), 13), 5) + 0xe6546b64) | 0;
        block = 0;
      }
      bytes >>>= 8;
    } while (bytes !== 0);
  }
  return avalanche(hash ^ scramble(block) ^ length);
}

/** The bytes of a code point above 127, the first one in the lowest bits. */
function utf8Of(point: number): number {
  const tail = (shift: number): number => 0x80 | ((point >> shift) & 0x3f);
  if (point < 0x800) return 0xc0 | (point >> 6) | (tail(0) << 8);
  if (point >= 0xd800 && point <= 0xdfff) return utf8Of(0xfffd);
  if (point <= 0xffff) return 0xe0 | (point >> 12) | (tail(6) << 8) | (tail(0) << 16);
  return 0xf0 | (point >> 18) | (tail(12) << 8) | (tail(6) << 16) | (tail(0) << 24);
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
