import { type OptionRule, option } from '@konsul/runtime';
import { SwimError } from './errors.js';
import { type CipherKey, createCipherKey } from './wire/encryption.js';

/**
 * The keys of an encrypted cluster. The first key is the primary one and encrypts all messages. To decrypt,
 * all keys are tried in order. To replace the key without interruption, add the new key on all members, then
 * use it on all members, then remove the old one.
 *
 * Changes take effect with the next packet.
 *
 * @example
 * ```ts
 * const keyring = new Keyring([currentKey]);
 * keyring.add(nextKey);
 * keyring.use(nextKey);
 * keyring.remove(currentKey);
 * ```
 */
export class Keyring {
  #keys: readonly CipherKey[] = [];

  /**
   * @param keys - the keys, the primary one first; each has 16, 24 or 32 bytes (AES-128,
   * 192 or 256) and is copied.
   * @throws SwimError INVALID_KEY.
   */
  constructor(keys: readonly Uint8Array[] = []) {
    for (const key of keys) this.add(key);
  }

  get size(): number {
    return this.#keys.length;
  }

  /** Copies of the keys, the primary one first. */
  list(): readonly Uint8Array[] {
    return this.#keys.map((key) => Uint8Array.from(key.bytes));
  }

  /** The keys as the codec uses them, the primary one first. */
  cipherKeys(): readonly CipherKey[] {
    return this.#keys;
  }

  /**
   * Installs a key. The first key becomes the primary one. Adding an installed key has no effect.
   *
   * @throws SwimError INVALID_KEY when it is not 16, 24 or 32 bytes long.
   */
  add(key: Uint8Array): void {
    requireBytes(key);
    const cipherKey = createCipherKey(key);
    if (cipherKey === undefined) {
      throw new SwimError('INVALID_KEY', `key must be 16, 24 or 32 bytes long, not ${key.length}`);
    }
    if (this.#indexOf(key) === -1) this.#keys = [...this.#keys, cipherKey];
  }

  /**
   * Makes an installed key the primary one.
   *
   * @throws SwimError KEY_NOT_INSTALLED; INVALID_KEY when the key is not a Uint8Array.
   */
  use(key: Uint8Array): void {
    const index = this.#indexOf(key);
    const primary = this.#keys[index];
    if (primary === undefined) {
      throw new SwimError('KEY_NOT_INSTALLED', 'requested key is not in the keyring');
    }
    this.#keys = [primary, ...this.#keys.filter((other) => other !== primary)];
  }

  /**
   * Removes a key. Removing a key that is not installed has no effect.
   *
   * @throws SwimError KEY_IS_PRIMARY; INVALID_KEY when the key is not a Uint8Array.
   */
  remove(key: Uint8Array): void {
    const index = this.#indexOf(key);
    if (index === 0) {
      throw new SwimError('KEY_IS_PRIMARY', 'removing the primary key is not allowed');
    }
    this.#keys = this.#keys.filter((_, other) => other !== index);
  }

  #indexOf(key: Uint8Array): number {
    requireBytes(key);
    return this.#keys.findIndex((installed) => Buffer.from(installed.bytes).equals(key));
  }
}

/**
 * Throws unless the key is a Uint8Array. The error message shows only the type, because even a key
 * of the wrong type is a secret.
 */
function requireBytes(key: unknown): void {
  if (option.bytes(key, 'key') === undefined) return;
  throw new SwimError('INVALID_KEY', `key must be a Uint8Array, not of type ${typeof key}`);
}

const KEYRING_METHODS = option.methods<Keyring>('list', 'add', 'use', 'remove', 'cipherKeys');

/** Accepts a keyring, also one of another installed copy of this package. */
export const keyringRule: OptionRule = option.rule(
  'a Keyring, such as new Keyring([key])',
  (value) => KEYRING_METHODS(value, 'keyring') === undefined,
);
