import { generateKeyPairSync } from 'node:crypto';
import { checkServerIdentity } from 'node:tls';
import { requestConditionsOf } from '@konsul/mesh/core/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { clientSubjectOf } from '../../src/features/mesh/authority/server/sign-client.js';
import { startTestAgent } from '../../src/testing/index.js';

// Each test replays an input that Consul's changelog lists as a vulnerability of an earlier release.

const SCRIPT = '<html><script>alert(1)</script></html>';
let agent: Awaited<ReturnType<typeof startTestAgent>>;

function call(token: string, line: string, body?: unknown, headers = {}): Promise<Response> {
  const [method, path] = line.split(' ') as [string, string];
  return fetch(`${agent.address}/v1/${path}`, {
    method,
    headers: { 'X-Consul-Token': token, ...headers },
    body: typeof body === 'string' ? body : (JSON.stringify(body) ?? null),
  });
}

async function tokenWith(Rules: string): Promise<string> {
  const Name = crypto.randomUUID();
  await call(agent.token, 'PUT acl/policy', { Name, Rules });
  const answer = await call(agent.token, 'PUT acl/token', { Policies: [{ Name }] });
  return ((await answer.json()) as { SecretID: string }).SecretID;
}

beforeAll(async () => {
  agent = await startTestAgent({ acl: true });
  const Service = { Service: 'secret', Meta: { word: 'hidden' } };
  await call(agent.token, 'PUT catalog/register', { Node: 'n', Address: '10.0.0.1', Service });
});

afterAll(() => agent.stop());

test('CVE-2020-12758: a route without a destination is stored, and harms no server', async () => {
  const token = await tokenWith('service "web" { policy = "write" }');
  for (const Routes of [[{ Match: { HTTP: { PathPrefix: '/a' } } }], [{}], [null]]) {
    const answer = await call(token, 'PUT config', { Kind: 'service-router', Name: 'web', Routes });
    expect([200, 400]).toContain(answer.status);
    expect((await call(token, 'GET config/service-router/web')).status).toBe(200);
  }
});

test("CVE-2020-28053: operator:read does not show the CA's private key", async () => {
  const token = await tokenWith('operator = "read"');
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const Config = { PrivateKey: privateKey.export({ type: 'sec1', format: 'pem' }) };
  const change = () =>
    call(agent.token, 'PUT connect/ca/configuration', { Provider: 'consul', Config });
  await expect.poll(async () => (await change()).status).toBe(200);
  const shown = await (await call(token, 'GET connect/ca/configuration')).text();
  expect(shown).toContain('"Provider"');
  expect(shown).not.toContain(String(Config.PrivateKey).split('\n')[1]);
});

test('CVE-2020-25864: a browser runs no raw value', async () => {
  await call(agent.token, 'PUT kv/page', SCRIPT);
  const { headers } = await call(agent.token, 'GET kv/page?raw', undefined, {
    Accept: 'text/html',
  });
  expect(headers.get('Content-Type')).toMatch(/^text\/plain/);
  expect(headers.get('X-Content-Type-Options')).toBe('nosniff');
});

test.each([
  `GET ${encodeURIComponent(SCRIPT)}`,
  `GET kv/a?dc=${encodeURIComponent(SCRIPT)}`,
  `GET catalog/nodes?filter=${encodeURIComponent(SCRIPT)}`,
  `GET agent/service/${encodeURIComponent(SCRIPT)}`,
  `GET agent/health/service/id/${encodeURIComponent(SCRIPT)}?format=text`,
  `PUT event/fire/${encodeURIComponent(SCRIPT)}`,
  'PUT config',
])('the caller cannot make the answer to %s a page', async (line) => {
  const body = line.startsWith('PUT') ? SCRIPT : undefined;
  const answer = await call(agent.token, line, body, {
    'Content-Type': 'text/html',
    Accept: 'text/html',
  });
  const isEmpty = (await answer.text()) === '';
  const type = answer.headers.get('Content-Type') ?? (isEmpty ? 'text/plain' : '');
  expect(type).toMatch(/^(text\/plain|application\/json)/);
});

test('a transaction registers no proxy for a foreign service', async () => {
  const token = await tokenWith(
    'service "mine" { policy = "write" } node "n" { policy = "write" }',
  );
  const register = async (DestinationServiceName: string) => {
    const Service = { ID: 'mine', Service: 'mine', Kind: 'connect-proxy', Port: 1 };
    const operation = {
      Verb: 'set',
      Node: 'n',
      Service: { ...Service, Proxy: { DestinationServiceName } },
    };
    return await (await call(token, 'PUT txn', [{ Service: operation }])).text();
  };
  expect(await register('secret')).toContain('Permission denied');
  expect(await register('mine')).toContain('"Errors": null');
});

test('CVE-2021-36213: an intention that only denies some requests allows no other', async () => {
  const Permissions = [{ Action: 'deny', HTTP: { PathPrefix: '/admin' } }];
  const Sources = [{ Name: 'web', Permissions }];
  await call(agent.token, 'PUT config', { Kind: 'service-intentions', Name: 'api', Sources });
  const ClientCertURI = 'spiffe://x.consul/ns/default/dc/dc1/svc/web';
  const answer = await call(agent.token, 'POST agent/connect/authorize', {
    Target: 'api',
    ClientCertURI,
  });
  const decision = (await answer.json()) as { Permissions: []; DefaultAllow: boolean };
  expect(decision).toMatchObject({ Authorized: false, DefaultAllow: false });
  const rules = { permissions: decision.Permissions, isAllowedByDefault: decision.DefaultAllow };
  expect(requestConditionsOf(rules)).toMatchObject({ ifSimple: false, otherwise: false });
});

test.each([
  'catalog/services?filter=ServiceMeta.word==',
  'catalog/service/secret?filter=ServiceMeta.word==',
  'catalog/node-services/n?filter=Meta.word==',
  'health/service/secret?filter=Service.Meta.word==',
  'health/connect/secret?filter=Service.Meta.word==',
  'internal/ui/services?filter=Service.Meta.word==',
  'internal/ui/nodes?filter=Services.Meta.word==',
])('the filter of %s tells nothing about a hidden service', async (path) => {
  const token = await tokenWith('node_prefix "" { policy = "read" }');
  const [right, wrong] = await Promise.all(
    ['hidden', 'other'].map(async (guess) => {
      const answer = await call(token, `GET ${path}${guess}`);
      const isFiltered = answer.headers.get('X-Consul-Results-Filtered-By-ACLs');
      return { status: answer.status, isFiltered, text: await answer.text() };
    }),
  );
  expect(right).toEqual(wrong);
});

test('CVE-2022-3920: the lists of the web interface hide services from a token', async () => {
  const token = await tokenWith('node_prefix "" { policy = "read" }');
  for (const path of ['services', 'nodes', 'node/n']) {
    expect(await (await call(agent.token, `GET internal/ui/${path}`)).text()).toContain('"secret"');
    expect(await (await call(token, `GET internal/ui/${path}`)).text()).not.toContain('"secret"');
  }
});

test('a new policy cannot turn a deny into a write by a repeated key', async () => {
  const policy = { Name: 'twice', Rules: 'acl = "deny"\nacl = "write"' };
  expect(await (await call(agent.token, 'PUT acl/policy', policy)).text()).toContain('given twice');
});

test('the CA takes no RSA key below 2048 bits', async () => {
  const Config = { PrivateKeyType: 'rsa', PrivateKeyBits: 1024 };
  const answer = await call(agent.token, 'PUT connect/ca/configuration', {
    Provider: 'consul',
    Config,
  });
  expect(await answer.text()).toContain('RSA key length');
});

const subjectFor = (names: { dns?: string[]; uris?: string[] }) =>
  clientSubjectOf(
    { dns: [], ips: [], uris: [], otherCount: 0, ...names },
    { name: 'a', datacenter: 'dc1' },
    { trustDomain: 'x.consul', datacenter: 'dc1', domain: 'consul' },
  );

test("a client's request for a certificate cannot add a service's identity", () => {
  const uris = ['spiffe://x.consul/ns/default/dc/dc1/svc/secret'];
  expect(subjectFor({ uris })).toContain('DNS names and IP addresses only');
});

test.each([
  'server.dc1.consul',
  'SERVER.dc1.consul.',
  '*.dc1.consul',
  's*.dc1.consul',
  '*r.dc1.consul',
])(
  'CVE-2021-37219: a client gets no certificate for %s, which would let it call Raft as a server',
  (name) => {
    const certificate = { subject: {}, subjectaltname: `DNS:${name}` } as never;
    expect(checkServerIdentity('server.dc1.consul', certificate)).toBeUndefined();
    expect(subjectFor({ dns: [name] })).toContain('only servers have');
    expect(subjectFor({ dns: ['*.apps.example'] })).toMatchObject({
      commonName: 'client.dc1.consul',
    });
  },
);
