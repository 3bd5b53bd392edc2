import { isUtf8 } from 'node:buffer';
import { hashOf, sameBytes } from './recurring-bytes.js';

const CACHED_BYTES_MAX = 48;
const SLOT_COUNT = 512;

/**
 * Turns UTF-8 bytes into strings, and returns the same string for the same bytes. Names of members
 * and keys repeat in nearly every message: a hit allocates nothing and calls no native code.
 *
 * @remarks Direct-mapped, with 512 slots of at most 48 ASCII bytes; other texts are decoded each
 * time. A peer that provokes collisions only causes cache misses. The bytes are kept beside the
 * strings, about 25 KB in all, because comparing bytes with bytes is faster.
 */
export class StringCache {
  readonly #texts: string[] = new Array<string>(SLOT_COUNT).fill('');
  readonly #bytes: Uint8Array = new Uint8Array(SLOT_COUNT * CACHED_BYTES_MAX);

  /** @returns undefined when the bytes are not UTF-8. */
  read(bytes: Buffer, start: number, end: number): string | undefined {
    const length = end - start;
    if (length > CACHED_BYTES_MAX) return decodeUtf8(bytes, start, end);
    const slot = hashOf(bytes, start, end) & (SLOT_COUNT - 1);
    const cached = this.#texts[slot] as string;
    const own = { bytes: this.#bytes, start: slot * CACHED_BYTES_MAX };
    if (cached.length === length && sameBytes({ bytes, start }, own, length)) return cached;
    if (!isAscii(bytes, start, end)) return decodeUtf8(bytes, start, end);
    const text = bytes.toString('latin1', start, end);
    this.#texts[slot] = text;
    own.bytes.set(bytes.subarray(start, end), own.start);
    return text;
  }
}

function isAscii(bytes: Buffer, start: number, end: number): boolean {
  for (let offset = start; offset < end; offset += 1) {
    if ((bytes[offset] as number) > 0x7f) return false;
  }
  return true;
}

function decodeUtf8(bytes: Buffer, start: number, end: number): string | undefined {
  if (!isUtf8(bytes.subarray(start, end))) return undefined;
  return bytes.toString('utf8', start, end);
}
