import { generateKeyPairSync, sign } from 'node:crypto';
import { expect, test } from 'vitest';
import { inFederation } from './simulated-calls.js';

const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const pem = keys.publicKey.export({ type: 'spki', format: 'pem' }).toString();
const method = {
  Name: 'ci',
  Type: 'jwt',
  TokenLocality: 'global',
  Config: { JWTValidationPubKeys: [pem], JWTSupportedAlgs: ['ES256'] },
};

/** A JWT that is valid for an hour. A library would sign it in the thread pool, outside the simulation. */
function proofAt(wallMs: number): string {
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

test('an auth method gives tokens for all datacenters in the primary only', async () => {
  const lines: string[] = [];
  await inFederation({ onLog: (_, line) => lines.push(line) }, async (scenario) => {
    const { federation, dc1, dc2, inSync, until } = scenario;
    expect((await dc2.ask('PUT acl/auth-method', method)).text).toContain(
      `Invalid Auth Method: TokenLocality 'global' can only be used in the primary datacenter, which is "dc1"`,
    );
    expect(await dc1.ok('PUT acl/auth-method', method)).toMatchObject(method);
    await dc1.ok('PUT acl/binding-rule', {
      AuthMethod: 'ci',
      BindType: 'service',
      BindName: 'web',
    });
    const logIn = () =>
      dc1.as('').ok<{ Local: boolean; SecretID: string }>('POST acl/login', {
        AuthMethod: 'ci',
        BearerToken: proofAt(federation.world.clock.wallMs()),
      });

    const { Local, SecretID } = await logIn();
    expect(Local).toBe(false);
    await inSync();
    expect((await dc2.as(SecretID).ask('GET kv/a')).text).toMatch(/lacks permission 'key:read'/);

    await dc1.ok('PUT operator/federation/switch?name=dc2&epoch=1');
    await until(
      async () => (await dc1.ok<{ Primary: string }>('GET operator/federation')).Primary === 'dc2',
    );
    expect(await logIn()).toMatchObject({ Local: true });
    expect(lines).toContainEqual(
      expect.stringMatching(/WARN.*logins get local tokens.*authMethod=ci primary=dc2/),
    );
  });
});
