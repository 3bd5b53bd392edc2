import { seededRng } from '@konsul/runtime/core';
import { describe, expect, it, test } from 'vitest';
import { Keyring } from '../keyring.js';
import {
  type CipherKey,
  createRandomNonce,
  createSeededNonce,
  seal,
  unseal,
} from './encryption.js';

const NONE = new Uint8Array(0);
const keyOf = (fill: number, length = 32): CipherKey => {
  const [key] = new Keyring([new Uint8Array(length).fill(fill)]).cipherKeys();
  if (key === undefined) throw new Error('the keyring is empty');
  return key;
};
const text = Buffer.from('a message of some length');
const sealed = (version: 0 | 1, associatedData: Uint8Array = NONE): Buffer =>
  seal(text, {
    key: keyOf(1),
    version,
    nonce: new Uint8Array(12),
    associatedData,
    headroomBytes: 0,
  });

describe.each([0, 1] as const)('a text that is encrypted in version %d', (version) => {
  it('can be decrypted with its key at any position of the keyring', () => {
    const keys = [keyOf(2, 16), keyOf(3, 24), keyOf(1)];
    expect(unseal(sealed(version), { keys, associatedData: NONE })?.toString()).toBe(`${text}`);
  });

  it('cannot be decrypted without its key', () => {
    expect(unseal(sealed(version), { keys: [], associatedData: NONE })).toBeUndefined();
    expect(unseal(sealed(version), { keys: [keyOf(2)], associatedData: NONE })).toBeUndefined();
  });

  it('cannot be decrypted with other associated data', () => {
    const label = Buffer.from('prod');
    const options = { keys: [keyOf(1)], associatedData: label };
    expect(unseal(sealed(version, label), options)?.toString()).toBe(`${text}`);
    expect(unseal(sealed(version), options)).toBeUndefined();
  });

  it('cannot be decrypted if any byte was changed', () => {
    const bytes = sealed(version);
    for (let index = 0; index < bytes.length; index += 1) {
      const changed = Buffer.from(bytes);
      changed[index] = (changed[index] ?? 0) ^ 0x80;
      expect(unseal(changed, { keys: [keyOf(1)], associatedData: NONE })).toBeUndefined();
    }
  });

  it('cannot be decrypted if it was cut short', () => {
    const bytes = sealed(version);
    for (let length = 0; length < bytes.length; length += 1) {
      const cut = bytes.subarray(0, length);
      expect(unseal(cut, { keys: [keyOf(1)], associatedData: NONE })).toBeUndefined();
    }
  });

  it('has the requested free space in front', () => {
    const options = { key: keyOf(1), version, nonce: new Uint8Array(12), associatedData: NONE };
    const bytes = seal(text, { ...options, headroomBytes: 7 });
    expect(bytes.subarray(7).equals(sealed(version))).toBe(true);
  });
});

describe('an encrypted text of version 0', () => {
  test.each([0, 17, 25])('is refused if its padding has the value %d', (padding) => {
    // A peer that has the key can produce any padding, by encrypting with version 1 and then
    // changing the version byte to 0.
    const plain = Buffer.alloc(24, padding);
    const bytes = seal(plain, {
      key: keyOf(1),
      version: 1,
      nonce: new Uint8Array(12),
      associatedData: NONE,
      headroomBytes: 0,
    });
    bytes[0] = 0;
    expect(unseal(bytes, { keys: [keyOf(1)], associatedData: NONE })).toBeUndefined();
  });
});

describe('the nonces of encryption', () => {
  it('from the system are all different', () => {
    const nonce = createRandomNonce();
    const seen = new Set(Array.from({ length: 2000 }, () => Buffer.from(nonce()).toString('hex')));
    expect(seen.size).toBe(2000);
    expect(nonce()).toHaveLength(12);
  });

  it('from a seed are the same for the same seed, and differ from each other', () => {
    const draw = (seed: number): string[] => {
      const nonce = createSeededNonce(seededRng(seed));
      return Array.from({ length: 50 }, () => Buffer.from(nonce()).toString('hex'));
    };
    expect(draw(7)).toEqual(draw(7));
    expect(new Set(draw(7)).size).toBe(50);
    expect(draw(7)).not.toEqual(draw(8));
  });
});
