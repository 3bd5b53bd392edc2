import { createHash } from 'node:crypto';
import type { AclToken } from '../../model.js';

/** 72 bits. A collision makes the primary send a member a token that it will copy anyway. */
const LENGTH = 12;

const known = new WeakMap<AclToken, string>();

/** Names a secret without revealing it. */
export function fingerprintOf(secretId: string): string {
  return createHash('sha256').update(secretId).digest('base64').slice(0, LENGTH);
}

/** The fingerprint of a token's secret, which is computed once. */
export function fingerprintOfToken(token: AclToken): string {
  const fingerprint = known.get(token) ?? fingerprintOf(token.secretId);
  known.set(token, fingerprint);
  return fingerprint;
}
