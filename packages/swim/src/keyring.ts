import { invariant, type OptionRule, option } from '@konsul/runtime/internal';
import { isSwimError, SwimError } from './errors.js';
import { type GossipKey, keysInText, readGossipKey } from './key-text.js';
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
   * @param keys - one key, a list with the primary key first, or the text of a keyring file. Each key
   * has 16, 24 or 32 bytes (AES-128, 192 or 256) and is copied.
   * @throws SwimError INVALID_KEY.
   */
  constructor(keys: GossipKey | readonly GossipKey[] = []) {
    for (const key of listOf(keys)) this.add(key);
  }

  get size(): number {
    return this.#keys.length;
  }

  /** Copies of the keys, the primary one first. */
  list(): readonly Uint8Array[] {
    return this.#keys.map((key) => Uint8Array.from(key.bytes));
  }

  /**
   * The text of a keyring file, which the constructor, Serf and Consul read: a JSON list of the keys
   * in base64, the primary one first. Store it as a secret.
   */
  toText(): string {
    return JSON.stringify(this.#keys.map(({ bytes }) => Buffer.from(bytes).toString('base64')));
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
  add(key: GossipKey): void {
    const cipherKey = createCipherKey(readGossipKey(key));
    invariant(cipherKey !== undefined, 'a key that was read has the length of a cipher');
    if (this.#indexOf(key) === -1) this.#keys = [...this.#keys, cipherKey];
  }

  /**
   * Makes an installed key the primary one.
   *
   * @throws SwimError KEY_NOT_INSTALLED; INVALID_KEY when the key is neither bytes nor base64.
   */
  use(key: GossipKey): void {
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
   * @throws SwimError KEY_IS_PRIMARY; INVALID_KEY when the key is neither bytes nor base64.
   */
  remove(key: GossipKey): void {
    const index = this.#indexOf(key);
    if (index === 0) {
      throw new SwimError('KEY_IS_PRIMARY', 'removing the primary key is not allowed');
    }
    this.#keys = this.#keys.filter((_, other) => other !== index);
  }

  #indexOf(given: GossipKey): number {
    // Bytes of a wrong length count as a key that is not installed, as in Serf.
    const isBytes = typeof given !== 'string' && option.bytes(given, 'key') === undefined;
    const key = isBytes ? given : readGossipKey(given);
    return this.#keys.findIndex((installed) => Buffer.from(installed.bytes).equals(key));
  }
}

/** A keyring, or the keys for a new one: one key, a list with the primary key first, or a keyring file's text. */
export type KeyringSource = Keyring | GossipKey | readonly GossipKey[];

const KEYRING_METHODS = option.methods<Keyring>('list', 'add', 'use', 'remove', 'cipherKeys');

/** Also true for a keyring of another installed copy of this package. */
function isKeyring(value: unknown): value is Keyring {
  return KEYRING_METHODS(value, 'keyring') === undefined;
}

/** The keyring itself, or a new one with these keys. @throws SwimError INVALID_KEY. */
export function keyringOf(source: KeyringSource): Keyring {
  return isKeyring(source) ? source : new Keyring(source);
}

/** The rule for an option that is a {@link KeyringSource}. Its messages never show the value. */
export const keyringRule: OptionRule = (value, key) => {
  if (isKeyring(value)) return undefined;
  const wanted = `${key} must be a Keyring, a key or a list of keys`;
  try {
    // Without a key, the member would silently gossip in the clear.
    return new Keyring(value as GossipKey).size > 0 ? undefined : `${wanted}; the list is empty`;
  } catch (error) {
    if (isSwimError(error)) return `${wanted}; ${error.detail}`;
    throw error;
  }
};

function listOf(keys: GossipKey | readonly GossipKey[]): Iterable<GossipKey> {
  if (typeof keys === 'string') return keysInText(keys);
  const isList = !ArrayBuffer.isView(keys) && Symbol.iterator in Object(keys);
  return isList ? keys : [keys as GossipKey];
}
