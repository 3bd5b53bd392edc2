import { generateKeyPairSync, sign } from 'node:crypto';

const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const pem = keys.publicKey.export({ type: 'spki', format: 'pem' }).toString();
/** An auth method with global tokens, which accepts the proofs of {@link proofAt}. */
export const globalMethod: object = {
  Name: 'ci',
  Type: 'jwt',
  TokenLocality: 'global',
  Config: { JWTValidationPubKeys: [pem], JWTSupportedAlgs: ['ES256'] },
};

/** A JWT that is valid for an hour. A library would sign it in the thread pool, outside the simulation. */
export function proofAt(wallMs: number): string {
  const iat = Math.floor(wallMs / 1000);
  const signed = [{ alg: 'ES256' }, { iat, exp: iat + 3600 }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signature = sign('sha256', Buffer.from(signed), {
    key: keys.privateKey,
    dsaEncoding: 'ieee-p1363',
  });
  return `${signed}.${signature.toString('base64url')}`;
}
