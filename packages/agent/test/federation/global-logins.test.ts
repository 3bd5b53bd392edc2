import { expect, test } from 'vitest';
import { globalMethod as method, proofAt } from './login-proofs.js';
import { inFederation } from './simulated-calls.js';

test('an auth method gives tokens for all datacenters in the home only, and never local ones instead', async () => {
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
      dc1.as('').ask('POST acl/login', {
        AuthMethod: 'ci',
        BearerToken: proofAt(federation.world.clock.wallMs()),
      });

    const { Local, SecretID } = (await logIn()).json() as { Local: boolean; SecretID: string };
    expect(Local).toBe(false);
    await inSync();
    expect((await dc2.as(SecretID).ask('GET kv/a')).text).toMatch(/lacks permission 'key:read'/);

    await dc1.ok('PUT operator/federation/switch?name=dc2&epoch=1');
    await until(
      async () => (await dc1.ok<{ Primary: string }>('GET operator/federation')).Primary === 'dc2',
    );
    expect(await logIn()).toMatchObject({
      status: 403,
      text: expect.stringMatching(
        /"ci" can give no tokens: .* which is "dc2"; create the method there/,
      ),
    });
    expect(lines).toContainEqual(
      expect.stringMatching(/WARN.*an auth method can give no tokens.*authMethod=ci/),
    );
  });
});
