import { createPublicKey } from 'node:crypto';
import type { CompactVerifyGetKey, JSONWebKeySet, JWK } from 'jose';
import type { Offload } from '../../../../host.js';
import type { Claims } from '../proof/claims.js';
import { type JwtConfig, SIGNATURE_ALGORITHMS } from '../proof/jwt-config.js';
import type { KeySets } from './key-sets.js';

/**
 * Verifies a token's signature and returns its claims, or a text that says why the signature is
 * invalid. Rejects with a DocumentError if the keys cannot be fetched.
 */
export async function signedClaims(
  token: string,
  config: JwtConfig,
  { keySets, offload }: { readonly keySets: KeySets; readonly offload: Offload },
): Promise<Claims | string> {
  const { keys } = config;
  const verify = (set: JSONWebKeySet): Promise<Claims | string> =>
    offload(() => claimsBy(set, token, config));
  if (keys.type === 'keys') {
    const known = keys.pems.map((pem) => createPublicKey(pem).export({ format: 'jwk' }) as JWK);
    return await verify({ keys: known });
  }
  const claims = await verify(await keySets.get(keys));
  if (typeof claims !== 'string') return claims;
  // The token may be signed with a newer key, so fetch the keys again.
  const newer = await keySets.renew(keys);
  return newer === undefined ? claims : await verify(newer);
}

/**
 * Verifies a token with the keys that fit its header; there may be several. Returns its claims, or
 * a text that says why it is refused.
 */
async function claimsBy(
  set: JSONWebKeySet,
  token: string,
  { algorithms, keys }: JwtConfig,
): Promise<Claims | string> {
  // Load the library only at the first login, since most agents never need it.
  const { compactVerify, createLocalJWKSet, errors } = await import('jose');
  const options = { algorithms: [...(algorithms.length > 0 ? algorithms : SIGNATURE_ALGORITHMS)] };
  const find = createLocalJWKSet(set);
  // Keys from the configuration have no ids, so ignore the id in the token's header.
  const findKey: CompactVerifyGetKey = ({ kid, ...header }, signed) =>
    find(keys.type === 'keys' || kid === undefined ? header : { ...header, kid }, signed);
  try {
    const { payload } = await compactVerify(token, findKey, options);
    return claimsIn(payload);
  } catch (error) {
    if (!(error instanceof errors.JWKSMultipleMatchingKeys)) return reasonOf(error);
    let reason = 'no known key has signed it';
    for await (const key of error) {
      try {
        const { payload } = await compactVerify(token, key, options);
        return claimsIn(payload);
      } catch (wrong) {
        // Go on with the other keys: one unusable key, such as RSA below 2048 bits, does not mean
        // that they are unusable too.
        if (!(wrong instanceof errors.JWSSignatureVerificationFailed)) reason = reasonOf(wrong);
      }
    }
    return reason;
  }
}

function claimsIn(payload: Uint8Array): Claims | string {
  const claims: unknown = JSON.parse(new TextDecoder().decode(payload));
  const isObject = typeof claims === 'object' && claims !== null && !Array.isArray(claims);
  return isObject ? (claims as Claims) : 'it holds no claims';
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
