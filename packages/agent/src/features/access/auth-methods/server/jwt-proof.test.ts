import { generateKeyPairSync } from 'node:crypto';
import { SignJWT } from 'jose';
import { expect, test } from 'vitest';
import type { JwtConfig } from '../proof/jwt-config.js';
import { signedClaims } from './jwt-proof.js';
import type { KeySets } from './key-sets.js';

const keyOf = (modulusLength: number) => generateKeyPairSync('rsa', { modulusLength });

test('an RSA key that is too small does not prevent the use of the other keys', async () => {
  const [small, other, own] = [keyOf(1024), keyOf(2048), keyOf(2048)];
  const pems = [small, other, own].map(({ publicKey }) =>
    publicKey.export({ type: 'spki', format: 'pem' }).toString(),
  );
  const token = await new SignJWT({ sub: 'web' })
    .setProtectedHeader({ alg: 'RS256' })
    .sign(own.privateKey);
  const claimsBy = (known: readonly string[]) =>
    signedClaims(
      token,
      { keys: { type: 'keys', pems: known }, algorithms: [] } as unknown as JwtConfig,
      { keySets: {} as KeySets, offload: (work) => work() },
    );
  expect(await claimsBy(pems)).toEqual({ sub: 'web' });
  expect(await claimsBy(pems.slice(0, 2))).toMatch(/2048 bits/);
});
