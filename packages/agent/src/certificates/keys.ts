import {
  createPrivateKey,
  createPublicKey,
  generateKeyPair,
  type KeyObject,
  type webcrypto,
} from 'node:crypto';
import { promisify } from 'node:util';
import { CURVES, DEFAULT_KEY, type KeyKind } from './key-kind.js';

const generate = promisify(generateKeyPair);

const CURVE_BITS: Readonly<Record<string, number>> = {
  prime256v1: 256,
  secp384r1: 384,
  secp521r1: 521,
};

/** Makes a private key, in PEM. */
export async function createKey({ type, bits }: KeyKind = DEFAULT_KEY): Promise<string> {
  if (type === 'rsa') {
    const { privateKey } = await generate('rsa', { modulusLength: bits });
    return privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();
  }
  const { privateKey } = await generate('ec', { namedCurve: CURVES[bits] ?? 'P-256' });
  return privateKey.export({ type: 'sec1', format: 'pem' }).toString();
}

/** The public half of a private key, in PEM. @throws when the text is no private key. */
export function publicKeyOf(privateKeyPem: string): string {
  return createPublicKey(privateKeyPem).export({ type: 'spki', format: 'pem' }).toString();
}

/** The type and size of a key; undefined for keys of a type that cannot sign certificates. */
export function kindOfKey(key: KeyObject): KeyKind | undefined {
  const { namedCurve = '', modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
  if (key.asymmetricKeyType === 'rsa') return { type: 'rsa', bits: modulusLength };
  const bits = CURVE_BITS[namedCurve];
  return key.asymmetricKeyType === 'ec' && bits !== undefined ? { type: 'ec', bits } : undefined;
}

/** A key in the form that the X.509 library needs, and its signing algorithm. */
export interface SigningKey {
  readonly key: webcrypto.CryptoKey;
  readonly publicKey: webcrypto.CryptoKey;
  readonly algorithm: {
    readonly name: string;
    readonly hash: string;
    readonly namedCurve?: string;
  };
}

/**
 * Converts a private key into the form that can sign. @throws RangeError for a key that cannot sign
 * certificates.
 */
export function signingKeyOf(privateKeyPem: string): SigningKey {
  const key = createPrivateKey(privateKeyPem);
  const kind = kindOfKey(key);
  if (kind === undefined)
    throw new RangeError('the private key is neither RSA nor EC P-256 to P-521');
  const algorithm =
    kind.type === 'rsa'
      ? { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }
      : { name: 'ECDSA', hash: 'SHA-256', namedCurve: CURVES[kind.bits] ?? 'P-256' };
  return {
    algorithm,
    key: key.toCryptoKey(algorithm, false, ['sign']),
    publicKey: createPublicKey(key).toCryptoKey(algorithm, true, ['verify']),
  };
}
