import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { unknownRights } from '../kit/access-rules.js';
import { proxyFlagOf, proxySettingOf } from './commands/connect/port-advice.js';
import { FakeHost } from './testing/fake-host.js';

const SELF = 'GET /v1/agent/self';

const ANSWERS = {
  [SELF]: { Config: { Datacenter: 'dc1' } },
  'GET /v1/agent/connect/ca/roots': { TrustDomain: 'x.consul', Roots: [] },
};

test.each([
  ['connect proxy', ['connect', 'proxy', '-service=me', '-upstream=db:9191']],
  ['gateway', ['gateway']],
])('%s says why the agent refuses it', async (_, argv) => {
  const refusal = { status: 403, text: 'ACL not found' };
  const host = new FakeHost({ [SELF]: refusal, 'GET /v1/catalog/datacenters': refusal });
  const { code, stderr } = await host.run(...argv);
  expect({ code, stderr }).toEqual({ code: 1, stderr: 'the agent answers 403: ACL not found\n' });
});

test.each([
  ['-sidecar-for=web -proxy-id=p', 'Give either -proxy-id or -sidecar-for'],
  ['-sidecar-for=web -upstream=db:9191', '-upstream needs -service'],
  ['-service=web', '-service needs an -upstream'],
  ['-service=web -upstream=db', '-upstream must be like db:9191'],
  ['-service=web -upstream=db:0', '-upstream must be like db:9191'],
  ['-service=web -listen=:21000', '-listen and -service-addr must be given together'],
  ['-service=web -upstream=db:9191 -register', '-register needs -listen'],
])('connect proxy %s is refused before the agent is asked', async (flags, text) => {
  const { code, stderr, requests } = await new FakeHost().run(
    'connect',
    'proxy',
    ...flags.split(' '),
  );
  expect({ code, stderr, requests }).toEqual({
    code: 1,
    stderr: expect.stringContaining(text),
    requests: [],
  });
});

test("connect proxy takes the service from Consul's variable", async () => {
  const host = new FakeHost({ 'GET /v1/agent/services': {} });
  host.env['CONNECT_SIDECAR_FOR'] = 'web';
  expect((await host.run('connect', 'proxy')).stderr).toContain('for service ID "web"');
});

/**
 * Creates a host whose fake agent answers each certificate request with the next item of `leaves`.
 * It calls `onLast` when it serves the last item.
 */
function hostWithLeaves(leaves: readonly object[], onLast = (_: FakeHost): void => undefined) {
  const left = [...leaves];
  const host: FakeHost = new FakeHost({
    ...ANSWERS,
    'GET /v1/config/service-resolver': [],
    'GET /v1/config/service-splitter': [],
    get 'GET /v1/agent/connect/ca/leaf/me'() {
      if (left.length === 1) onLast(host);
      return left.shift() ?? { status: 403, text: 'asked too often' };
    },
  });
  return host;
}

const PROXY = ['connect', 'proxy', '-service=me', '-upstream=db:9191'];
const NO_LEADER = { status: 500, text: 'No cluster leader' };

test('connect proxy waits while the cluster is not ready, and logs each reason once', async () => {
  const busy = { status: 429, text: 'Rate limit reached' };
  const denied = { status: 403, text: 'Permission denied' };
  const host = hostWithLeaves([NO_LEADER, NO_LEADER, busy, denied]);
  const { code, stdout, stderr } = await host.run(...PROXY);
  expect(stdout.match(/answers \d+/g)).toEqual(['answers 500', 'answers 429']);
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(denied.text) });
});

const NO_RIGHTS_YET = { status: 403, text: unknownRights('No known Consul servers') };

test('connect proxy waits for a server that knows its token, before it looks for its registration', async () => {
  const selves = [NO_RIGHTS_YET, NO_RIGHTS_YET, ANSWERS[SELF]];
  const host = new FakeHost({
    get [SELF]() {
      return selves.shift();
    },
    'GET /v1/agent/services': {},
  });
  const { stdout, requests } = await host.run('connect', 'proxy', '-sidecar-for=web');
  expect(requests).toEqual([SELF, SELF, SELF, 'GET /v1/agent/services']);
  expect(stdout.match(/No known Consul servers/g)).toHaveLength(1);
});

test('connect proxy asks again for a certificate if no server knew its token', async () => {
  const host = hostWithLeaves([NO_RIGHTS_YET, { status: 403, text: 'ACL not found' }]);
  expect((await host.run(...PROXY)).stderr).toContain('ACL not found');
});

test('connect proxy does not wait for a mesh that is switched off', async () => {
  const off = { status: 500, text: 'Connect must be enabled in order to use this endpoint' };
  const { code, stderr } = await hostWithLeaves([off]).run(...PROXY);
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(off.text) });
});

test('a signal ends a proxy that waits for the cluster', async () => {
  const host = hostWithLeaves([NO_LEADER, NO_LEADER], (own) => own.signal('SIGTERM'));
  expect(await host.run(...PROXY)).toMatchObject({ code: 0, stderr: '' });
});

test('a gateway that is stopped while it opens its metrics port deregisters', async () => {
  const host = new FakeHost({ ...ANSWERS, 'PUT /v1/agent/service/register': {} });
  const print = host.stdout;
  host.stdout = (text) => {
    print(text);
    if (String(text).startsWith('Gateway of')) queueMicrotask(() => host.signal('SIGTERM'));
  };
  const { code, requests } = await host.run(
    'gateway',
    '-address=127.0.0.1:0',
    '-metrics=127.0.0.1:0',
  );
  expect(code).toBe(0);
  expect(requests).toContainEqual(expect.stringContaining('/v1/agent/service/deregister/'));
});

test('a gateway whose port is taken names the port, and registers nothing', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as { port: number };
  const host = new FakeHost(ANSWERS);
  const { code, stderr, requests } = await host.run('gateway', `-address=127.0.0.1:${port}`);
  other.close();
  expect(code).toBe(1);
  expect(stderr).toContain(`address already in use 127.0.0.1:${port}`);
  expect(stderr).toContain('choose another address with -address');
  expect(requests.filter((request) => request.startsWith('PUT'))).toEqual([]);
});

test('a gateway is registered and checked at the address where it listens', async () => {
  // The fake agent has no answer for the registration request, so the command fails there and
  // exits.
  const { code, sent } = await new FakeHost(ANSWERS).run('gateway', '-address=localhost:0');
  expect(code).toBe(1);
  const { body } = sent.find(({ method }) => method === 'PUT') ?? {};
  expect(JSON.parse(String(body))).toMatchObject({
    Address: 'localhost',
    Check: { TCP: expect.stringMatching(/^localhost:\d+$/) },
  });
});

test('a gateway whose port for metrics is taken removes its registration and ends', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as { port: number };
  const host = new FakeHost({ ...ANSWERS, 'PUT /v1/agent/service/register': true });
  const argv = ['-address=127.0.0.1:0', `-metrics=127.0.0.1:${port}`];
  const { code, stderr, requests } = await host.run('gateway', ...argv);
  other.close();
  expect({ code, stderr }).toMatchObject({ code: 1, stderr: expect.stringContaining(`:${port}`) });
  expect(stderr).toContain('choose another address with -metrics');
  const [, id = ''] =
    /deregister\/mesh-gateway-127\.0\.0\.1-(\d+)$/.exec(requests.at(-1) ?? '') ?? [];
  const [error] = await once(connect(Number(id), '127.0.0.1'), 'error');
  expect(error).toMatchObject({ code: 'ECONNREFUSED' });
});

test.each([
  'gateway',
  'connect proxy -sidecar-for=web',
  'connect proxy -service=me -upstream=db:1',
])('%s names a token file that cannot be read', async (line) => {
  const { code, stderr } = await new FakeHost(ANSWERS).run(...line.split(' '), '-token-file=nope');
  expect(code).toBe(1);
  expect(stderr).toContain('The token file nope cannot be read: ENOENT');
});

test.each([
  [9191, '-upstream for "db"', 'local_bind_port of the upstream "db"'],
  [21_000, '-listen', 'port in sidecar_service'],
])('the taken port %i of a proxy is traced to its flag or setting', (port, flag, setting) => {
  const listen = { host: '127.0.0.1', port: 9191 };
  const db = { service: 'db', isQuery: false, subset: '', datacenters: [], listen };
  const plan = {
    service: 'web',
    inbound: undefined,
    upstreams: [{ ...db, gatewayMode: '' as const }],
  };
  const error = Object.assign(new Error('listen EADDRINUSE'), { port });
  expect(proxyFlagOf(plan, error)).toBe(flag);
  expect(proxySettingOf(plan, error)).toContain(setting);
});
