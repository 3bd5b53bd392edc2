import {
  type CipherGCMTypes,
  createCipheriv,
  createDecipheriv,
  createSecretKey,
  type KeyObject,
  randomBytes,
} from 'node:crypto';
import type { Rng } from '@konsul/runtime/core';

/** A gossip key, prepared for use. */
export interface CipherKey {
  readonly bytes: Uint8Array;
  readonly cipher: CipherGCMTypes;
  readonly secret: KeyObject;
}

/** Version 0 pads the text to whole blocks, for peers with protocol 1; version 1 does not. */
export type EncryptionVersion = 0 | 1;

/** Length of the random bytes before every encrypted text. */
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const BLOCK_BYTES = 16;
const HEADER_BYTES = 1 + NONCE_BYTES;
const OVERHEAD_BYTES: number = HEADER_BYTES + TAG_BYTES;
const NONCES_PER_DRAW = 256;

const CIPHERS: ReadonlyMap<number, CipherGCMTypes> = new Map([
  [16, 'aes-128-gcm'],
  [24, 'aes-192-gcm'],
  [32, 'aes-256-gcm'],
]);

/** Prepares a copy of a key of 16, 24 or 32 bytes. @returns undefined for any other length. */
export function createCipherKey(bytes: Uint8Array): CipherKey | undefined {
  const cipher = CIPHERS.get(bytes.length);
  return cipher === undefined
    ? undefined
    : { bytes: Uint8Array.from(bytes), cipher, secret: createSecretKey(bytes) };
}

/** The maximum number of bytes that encryption adds. Packet size limits allow for it. */
export function sealOverheadBytesMax(version: EncryptionVersion): number {
  return version === 0 ? OVERHEAD_BYTES + BLOCK_BYTES : OVERHEAD_BYTES;
}

/** The size of an encrypted text. */
export function sealedBytes(version: EncryptionVersion, plainBytes: number): number {
  const paddingBytes = version === 0 ? BLOCK_BYTES - (plainBytes % BLOCK_BYTES) : 0;
  return OVERHEAD_BYTES + plainBytes + paddingBytes;
}

/** The parameters of an encryption. */
export interface SealOptions {
  readonly key: CipherKey;
  readonly version: EncryptionVersion;
  /** 12 bytes that were never used with this key before. */
  readonly nonce: Uint8Array;
  /** Authenticated together with the text, but not part of the result. */
  readonly associatedData: Uint8Array;
  /** Bytes to leave free in front, for an outer envelope. */
  readonly headroomBytes: number;
}

/**
 * Encrypts a text. The result has the version, the nonce, the encrypted text and the tag.
 *
 * Source: NIST SP 800-38D (GCM); RFC 5652 section 6.3 for the padding of version 0.
 */
export function seal(plain: Uint8Array, options: SealOptions): Buffer {
  const { key, version, nonce, headroomBytes } = options;
  const sealed = Buffer.allocUnsafe(headroomBytes + sealedBytes(version, plain.length));
  const cipher = createCipheriv(key.cipher, key.secret, nonce);
  if (options.associatedData.length > 0) cipher.setAAD(options.associatedData);
  sealed[headroomBytes] = version;
  sealed.set(nonce, headroomBytes + 1);
  let offset = headroomBytes + HEADER_BYTES;
  const append = (bytes: Uint8Array): void => {
    sealed.set(bytes, offset);
    offset += bytes.length;
  };
  append(cipher.update(plain));
  if (version === 0) append(cipher.update(padding(plain.length)));
  // `final` returns no more bytes in GCM, but it computes the tag.
  cipher.final();
  append(cipher.getAuthTag());
  return sealed;
}

function padding(plainBytes: number): Buffer {
  const length = BLOCK_BYTES - (plainBytes % BLOCK_BYTES);
  return Buffer.alloc(length, length);
}

/**
 * Whether the first byte is a known encryption version, 0 or 1. If not, the bytes are certainly not
 * encrypted; if so, they may be.
 */
export function looksSealed(bytes: Uint8Array): boolean {
  return bytes[0] === 0 || bytes[0] === 1;
}

/** The parameters of a decryption. */
export interface UnsealOptions {
  /** The keys, in the order in which they are tried. */
  readonly keys: readonly CipherKey[];
  readonly associatedData: Uint8Array;
}

/** Decrypts an envelope. @returns undefined when no key fits, or the bytes are not encrypted. */
export function unseal(envelope: Uint8Array, options: UnsealOptions): Buffer | undefined {
  if (!looksSealed(envelope)) return undefined;
  const isPadded = envelope[0] === 0;
  if (envelope.length < sealedBytes(isPadded ? 0 : 1, 0)) return undefined;
  for (const key of options.keys) {
    const plain = decrypt(envelope, key, options.associatedData);
    if (plain !== undefined) return isPadded ? withoutPadding(plain) : plain;
  }
  return undefined;
}

function decrypt(envelope: Uint8Array, key: CipherKey, associated: Uint8Array): Buffer | undefined {
  const tagStart = envelope.length - TAG_BYTES;
  const nonce = envelope.subarray(1, HEADER_BYTES);
  const decipher = createDecipheriv(key.cipher, key.secret, nonce, { authTagLength: TAG_BYTES });
  if (associated.length > 0) decipher.setAAD(associated);
  decipher.setAuthTag(envelope.subarray(tagStart));
  const plain = decipher.update(envelope.subarray(HEADER_BYTES, tagStart));
  try {
    decipher.final();
    return plain;
  } catch {
    // The key is wrong, or the message is not from a member. The caller tries the next key.
    return undefined;
  }
}

function withoutPadding(plain: Buffer): Buffer | undefined {
  const length = plain[plain.length - 1] ?? 0;
  const isPossible = length >= 1 && length <= BLOCK_BYTES && length <= plain.length;
  return isPossible ? plain.subarray(0, plain.length - length) : undefined;
}

/** Returns random nonces of the operating system, drawn in blocks. */
export function createRandomNonce(): () => Uint8Array {
  let drawn: Uint8Array = new Uint8Array(0);
  let offset = 0;
  return () => {
    if (offset === drawn.length) {
      drawn = randomBytes(NONCES_PER_DRAW * NONCE_BYTES);
      offset = 0;
    }
    offset += NONCE_BYTES;
    return drawn.subarray(offset - NONCE_BYTES, offset);
  };
}

/**
 * Returns nonces that a seed reproduces. Only for simulation: the same seed repeats the nonces, and
 * GCM is insecure if a nonce is used twice with one key.
 */
export function createSeededNonce(rng: Rng): () => Uint8Array {
  return () => new Uint8Array(Uint32Array.of(rng.uint32(), rng.uint32(), rng.uint32()).buffer);
}
