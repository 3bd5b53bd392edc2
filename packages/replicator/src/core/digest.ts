import type { Version } from './version.js';

/** The size of the digest tree: its number of nodes, and of buckets in each node. */
export const NODE_COUNT = 256;
export const BUCKETS_PER_NODE = 256;
export const BUCKET_COUNT: number = NODE_COUNT * BUCKETS_PER_NODE;
/** The size of one digest in bytes. */
export const DIGEST_BYTES = 8;

/**
 * A 64-bit hash, stored as two 32-bit numbers. The digest of several items is the exclusive or of
 * their digests, so an item can be added or removed without reading the others.
 */
export interface Digest {
  readonly high: number;
  readonly low: number;
}

const SEED_HIGH = 0x9e3779b9;
const SEED_LOW = 0x85ebca6b;

/**
 * Computes two 32-bit hashes of the same bytes, with different seeds and factors. They do not
 * protect against forgery.
 */
class Mixer {
  #high = SEED_HIGH;
  #low = SEED_LOW;

  add(word: number): void {
    this.#high = Math.imul(this.#high ^ word, 0x01000193) ^ (this.#low >>> 15);
    this.#low = Math.imul(this.#low ^ word, 0x5bd1e995) ^ (this.#high >>> 13);
  }

  text(text: string): void {
    for (let at = 0; at < text.length; at += 1) this.add(text.charCodeAt(at));
    this.add(text.length);
  }

  /** The same as `add` for each byte, but twice as fast. */
  bytes(bytes: Uint8Array): void {
    let high = this.#high;
    let low = this.#low;
    for (let at = 0; at < bytes.length; at += 1) {
      high = Math.imul(high ^ (bytes[at] ?? 0), 0x01000193) ^ (low >>> 15);
      low = Math.imul(low ^ (bytes[at] ?? 0), 0x5bd1e995) ^ (high >>> 13);
    }
    this.#high = high;
    this.#low = low;
    this.add(bytes.length);
  }

  digest(): Digest {
    return { high: finish(this.#high), low: finish(this.#low) };
  }
}

/**
 * Mixes the bits of a 32-bit hash one last time. Source: the finalizer of MurmurHash3, by Austin
 * Appleby.
 */
function finish(word: number): number {
  let mixed = word ^ (word >>> 16);
  mixed = Math.imul(mixed, 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) >>> 0;
}

/** The bucket that a key belongs to. */
export function bucketOf(key: string): number {
  const mixer = new Mixer();
  mixer.text(key);
  return mixer.digest().low % BUCKET_COUNT;
}

/**
 * The fields of an item from which its digest is computed. `value` is undefined for a deleted item.
 */
export interface DigestedItem {
  readonly key: string;
  readonly version: Version;
  readonly value: Uint8Array | undefined;
}

/** The digest of key, version and value. */
export function digestOf({ key, version, value }: DigestedItem): Digest {
  const mixer = new Mixer();
  mixer.text(key);
  mixer.text(version.run);
  mixer.add(version.index >>> 0);
  mixer.add(Math.floor(version.index / 2 ** 32));
  if (value !== undefined) mixer.bytes(value);
  return mixer.digest();
}
