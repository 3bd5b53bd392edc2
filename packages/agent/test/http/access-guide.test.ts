import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSystemRng, silentLogger, silentMetrics } from '@konsul/runtime';
import { exportJWK, SignJWT } from 'jose';
import { expect, test } from 'vitest';
import { createAuthority } from '../../../../test/support/certificate-authority.js';
import { nodeHttpTransport } from '../../src/cli/http-transport.js';
import { FakeHost } from '../../src/cli/testing/fake-host.js';
import { LoginHandler } from '../../src/features/access/auth-methods/server/login-handler.js';
import { AclHarness } from './acl-harness.js';

const page = readFileSync(new URL('../../../../docs/guides/access.md', import.meta.url), 'utf8');

/** The files that the page shows. The text right before each file gives its name. */
function filesOf(text: string): Record<string, string> {
  const shown = text.matchAll(/in `([\w.]+)`:\n\n```\w+\n([\s\S]*?)```/g);
  return Object.fromEntries(Array.from(shown, ([, name, content]) => [name, content]));
}

/** The commands on the page, each split into words as a shell does it. */
function commandsOf(text: string): readonly (readonly string[])[] {
  const blocks = Array.from(text.matchAll(/^```sh\n([\s\S]*?)^```$/gm), ([, block = '']) => block);
  const lines = blocks.flatMap((block) => block.trimEnd().split('\n'));
  return lines.map((line) =>
    Array.from(line.matchAll(/(?:'[^']*'|[^\s'])+/g), ([word]) => word.replaceAll("'", '')),
  );
}

test('the commands of the guide work as described, in its order', async () => {
  const acl = await new AclHarness().open();
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const keys = { keys: [await exportJWK(publicKey)] };
  const handler = new LoginHandler({
    rng: createSystemRng(),
    offload: (work) => work(),
    ...acl.log,
    datacenter: 'dc1',
    clock: acl.api.clock,
    logger: silentLogger,
    metrics: silentMetrics,
    fetch: async ({ url }) => (url === 'https://ci.example.com/keys' ? keys : {}),
  });
  acl.api.requester.served.set('ACL.Login', (request: never) => handler.login(request));
  const iat = Math.floor(acl.api.clock.wallMs() / 1000);
  const claims = { iss: 'https://ci.example.com', aud: 'konsul', sub: 'web', team: 'shop', iat };
  const files: FakeHost['files'] = {
    ...filesOf(page),
    'ci.jwt': await new SignJWT(claims).setProtectedHeader({ alg: 'ES256' }).sign(privateKey),
    'ca.pem': (await createAuthority('Kubernetes')).pem,
    'reviewer.jwt': 'e30.e30.c2ln\n',
  };
  const { host: address, port } = acl.api.endpoint;
  const commands = commandsOf(page);
  expect(commands.length).toBeGreaterThan(10);
  let accessorId = '';
  for (const [program, ...typed] of commands) {
    expect(program).toBe('konsul');
    const words = typed.map((word) => word.replace('ACCESSOR_ID', accessorId));
    const host = Object.assign(new FakeHost(), { files, http: nodeHttpTransport });
    host.env = { CONSUL_HTTP_ADDR: `${address}:${port}` };
    if (files['manager'] !== undefined) host.env['CONSUL_HTTP_TOKEN_FILE'] = 'manager';
    const result = await host.run(...words);
    expect([words.join(' '), result]).toMatchObject([expect.any(String), { code: 0, stderr: '' }]);
    const secret = /^SecretID: +(\S+)$/m.exec(result.stdout)?.[1] ?? '';
    files['manager'] ??= secret;
    if (words.includes('-description=web')) files['leaked.txt'] = secret;
    accessorId = /^AccessorID: +(\S+)$/m.exec(result.stdout)?.[1] ?? '';
  }
  await acl.stop();
});
