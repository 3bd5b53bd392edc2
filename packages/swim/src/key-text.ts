import { option } from '@konsul/runtime/internal';
import { SwimError } from './errors.js';

/** A gossip key of 16, 24 or 32 bytes: the bytes, or their base64 as `keygen` prints it. */
export type GossipKey = Uint8Array | string;

const KEY_BYTES: readonly number[] = [16, 24, 32];
const BASE64 = /^[\w+/-]+={0,2}$/;
const HEX = /^(?:[0-9a-f]{48}|[0-9a-f]{64})$/i;

/**
 * The bytes of a key. White space around a text is ignored.
 *
 * @throws SwimError INVALID_KEY. Its message never shows the value, because even a wrong key is a secret.
 */
export function readGossipKey(key: GossipKey): Uint8Array {
  if (typeof key === 'string') return decodeKey(key.trim());
  if (option.bytes(key, 'key') !== undefined) {
    refuse(`key must be a Uint8Array or a string in base64, not of type ${typeof key}`);
  }
  if (KEY_BYTES.includes(key.length)) return key;
  const isText = key.length > 24 && BASE64.test(Buffer.from(key).toString('latin1').trim());
  const hint = isText ? '; these bytes look like base64, so pass them as a string' : '';
  return refuse(`key must be 16, 24 or 32 bytes long, not ${key.length}${hint}`);
}

/** The keys in a text: one key, or the JSON list of a keyring file. @throws SwimError INVALID_KEY. */
export function keysInText(text: string): readonly GossipKey[] {
  if (!text.trim().startsWith('[')) return [text];
  try {
    return JSON.parse(text.trim());
  } catch {
    // The parser's error quotes the text.
    return refuse('keys that begin with [ must be a list in JSON');
  }
}

function decodeKey(text: string): Uint8Array {
  if (text === '') refuse('key is an empty string');
  if (!BASE64.test(text)) refuse('key must be in base64, and this string has other characters');
  if (HEX.test(text)) refuse("key must be in base64; convert this one by Buffer.from(key, 'hex')");
  const bytes = Uint8Array.from(Buffer.from(text, 'base64'));
  if (KEY_BYTES.includes(bytes.length)) return bytes;
  return refuse(`key must be the base64 of 16, 24 or 32 bytes, not of ${bytes.length}`);
}

function refuse(problem: string): never {
  throw new SwimError('INVALID_KEY', problem);
}
