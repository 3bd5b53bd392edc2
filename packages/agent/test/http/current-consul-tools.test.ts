import { generateKeyPairSync } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { expect, test } from 'vitest';
import { start, stopAgentsAfterEach } from '../federation/agents.js';

stopAgentsAfterEach();

const publicPem = generateKeyPairSync('ec', { namedCurve: 'P-256' }).publicKey.export({
  type: 'spki',
  format: 'pem',
});

/** The Go client sends every field of the type `oidc`, whatever the method's type is. */
const EMPTY_OIDC = {
  ...{ OIDCClientID: '', OIDCClientSecret: '', OIDCClientAssertion: null, OIDCClientUsePKCE: null },
  ...{ OIDCScopes: null, OIDCACRValues: null, AllowedRedirectURIs: [], VerboseOIDCLogging: false },
  ...{ OIDCPostLogoutRedirectURIs: null, OIDCLogoutURL: '' },
};

test("the defaults that current Consul's tools send are accepted", async () => {
  const agent = await start({
    hcl: `acl { enabled = true tokens { initial_management = "root" } }
      limits { http_max_request_body_size = 524288 rpc_max_header_bytes = 512 }`,
  });
  const put = async (path: string, body: object) => {
    const url = `http://${agent.at('http')}/v1/${path}?token=root`;
    const answer = await fetch(url, { method: 'PUT', body: JSON.stringify(body) });
    const notice = answer.headers.get('X-Konsul-No-Effect');
    return { status: answer.status, notice, text: await answer.text() };
  };
  await expect
    .poll(() => put('acl/token', { Name: '' }))
    .toMatchObject({ status: 200, notice: null });
  expect(await put('acl/token', { Name: 'ci', IDPLogoutURL: '' })).toMatchObject({
    status: 200,
    notice: expect.stringContaining('Name'),
  });

  const Config = { JWTValidationPubKeys: [publicPem], ...EMPTY_OIDC };
  const TokenNameFormat = `\${auth_method_type}-\${auth_method_name}`;
  const method = { Name: 'ci', Type: 'jwt', Config, TokenNameFormat };
  expect(await put('acl/auth-method', method)).toMatchObject({ status: 200 });
  const withClient = { ...method, Config: { ...Config, OIDCClientID: 'app' } };
  expect((await put('acl/auth-method', withClient)).text).toContain(
    'OIDCClientID is not supported',
  );

  const register = (AI: object) => put('agent/service/register', { Name: 'web', AI });
  expect(await register({ Role: '', Agent: {} })).toMatchObject({ status: 200 });
  expect(await register({ Role: 'agent' })).toMatchObject({ status: 400 });
});

test('DNS answers with a named port in the form of current Consul', async () => {
  const agent = await start();
  const Ports = [
    { Name: 'http', Port: 80, Default: true },
    { Name: 'metrics', Port: 9090 },
  ];
  await agent.put('/v1/agent/service/register', { Name: 'web', Ports });
  const resolver = new Resolver({ timeout: 30_000 });
  resolver.setServers([agent.at('dns')]);
  const portsOf = async (name: string) => (await resolver.resolveSrv(name)).map(({ port }) => port);
  await expect.poll(() => portsOf('_web._tcp.service.consul')).toEqual([80]);
  expect(await portsOf('_web._tcp.service.metrics.port.consul')).toEqual([9090]);
  expect(await portsOf('_web._tcp.metrics.port.dc1.dc.consul')).toEqual([9090]);
  await expect(portsOf('web.service.other.port.consul')).rejects.toMatchObject({
    code: 'ENOTFOUND',
  });
});
