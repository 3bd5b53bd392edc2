import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../../../../../../test/support/eventually.js';
import { loadAgentConfig } from '../../../agent/load-agent-config.js';
import { startTestAgent, type TestAgent } from '../../../testing/index.js';

const SHARED = 'aaaaaaaa-0000-4000-8000-000000000001';
const READ_ALL = ['node', 'service', 'key', 'query']
  .map((word) => `${word}_prefix "" { policy = "read" }`)
  .join('\n');

let own: TestAgent;
/** An agent of dc2. The proxy before it hides that it is not Consul. */
let far: TestAgent;
let proxy: Server;
let mode: 'consul' | 'blocked' | 'down' = 'consul';
const seen: { line: string; token: unknown }[] = [];

async function ask(agent: TestAgent, line: string, body?: string | object, token = agent.token) {
  const [method = '', path] = line.split(' ');
  const response = await fetch(`${agent.address}/v1/${path}`, {
    method,
    headers: { 'X-Consul-Token': token },
    body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
  });
  return { status: response.status, headers: response.headers, text: await response.text() };
}

async function ok(...call: Parameters<typeof ask>) {
  const { status, text } = await ask(...call);
  expect(status, `${call[1]}: ${text}`).toBe(200);
  return JSON.parse(text);
}

function register(agent: TestAgent, Node: string, Service: string, Status = 'passing') {
  const Check = { CheckID: Service, Name: 'up', ServiceID: Service, Status };
  const Address = agent === own ? '10.1.0.1' : '10.2.0.1';
  return ok(agent, 'PUT catalog/register', {
    Node,
    Address,
    Service: { Service, Port: 80, Tags: ['v1'] },
    Check,
  });
}

async function tokenAt(agent: TestAgent, Name: string, Rules: string, SecretID: string) {
  await ok(agent, 'PUT acl/policy', { Name, Rules });
  return await ok(agent, 'PUT acl/token', { SecretID, Policies: [{ Name }] });
}

function lookUp(name: string): Promise<string> {
  const resolver = new Resolver({ tries: 1, timeout: 60_000 });
  resolver.setServers([`127.0.0.1:${own.dnsPort}`]);
  return resolver.resolve4(name).then(String, ({ code }) => code);
}

async function whileIn(wanted: typeof mode, work: () => Promise<void>): Promise<void> {
  mode = wanted;
  await work().finally(() => {
    mode = 'consul';
  });
}

const mirrored = async (): Promise<string[]> => {
  const checks: { ServiceName: string; Status: string }[] = await ok(
    far,
    'GET health/node/konsul-mirror-dc1',
  );
  return checks.map(({ ServiceName, Status }) => `${ServiceName} ${Status}`).sort();
};

beforeAll(async () => {
  far = await startTestAgent({ acl: true, config: 'datacenter = "dc2"' });
  proxy = createServer((incoming, outgoing) => {
    const { method, url, headers } = incoming;
    seen.push({ line: `${method} ${url}`, token: headers['x-consul-token'] });
    if (mode === 'down') return void outgoing.writeHead(502).end('bad gateway');
    if (mode === 'blocked' || url?.startsWith('/v1/agent/self'))
      return void outgoing.writeHead(403).end();
    const passed = request(far.address + url, { method, headers }, (answer) => {
      answer.pipe(outgoing.writeHead(answer.statusCode ?? 500, answer.headers));
    });
    incoming.pipe(passed.on('error', () => outgoing.destroy()));
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  const link = `consul_link {
    datacenter = "DC2", insecure = true, token = "${far.token}", mirror = ["web", "payments"]
    addresses = ["http://127.0.0.1:${(proxy.address() as AddressInfo).port}"]
  }`;
  own = await startTestAgent({
    acl: true,
    config: `${link}\nacl { tokens { dns = "${SHARED}" } }`,
  });
  for (const agent of [own, far]) await tokenAt(agent, 'reader', READ_ALL, SHARED);
  await register(far, 'db-1', 'db');
  await register(own, 'web-1', 'web');
  await ok(far, 'PUT kv/app/cr%C3%A8me%20a?flags=18446744073709551615', 'x');
  await eventually(async () => expect(await mirrored()).toEqual(['web-dc1 passing']));
});

afterAll(async () => {
  await own.stop();
  proxy.closeAllConnections();
  proxy.close();
  await far.stop();
});

describe('reads through a link', () => {
  test.each([
    'health/service/db?tag=v1&passing',
    'health/service/none?',
    'health/checks/db?',
    'health/node/db-1?',
    'catalog/service/db?',
    'catalog/node/db-1?',
    'catalog/node/none?',
    'kv/app/cr%C3%A8me%20a?',
    'kv/app/?recurse',
    'kv/?keys&separator=/',
    'kv/none?',
  ])('%s answers as the datacenter itself', async (path) => {
    const [linked, direct] = await Promise.all(
      [own, far].map((agent) => ask(agent, `GET ${path}&dc=dc2`, undefined, SHARED)),
    );
    expect([linked?.status, linked?.text]).toEqual([direct?.status, direct?.text]);
    expect(Number(linked?.headers.get('x-consul-index'))).toBeGreaterThan(0);
  });

  test("never use the link's token, and skip the mirror", async () => {
    const read = (path: string) => ok(own, `GET ${path}?dc=dc2`, undefined, SHARED);
    expect(Object.keys(await read('catalog/services'))).toEqual(['consul', 'db']);
    expect(await read('health/service/web-dc1')).toEqual([]);
    expect(
      JSON.stringify([await read('catalog/nodes'), await read('health/state/any')]),
    ).not.toContain('mirror');
    const ofLink = seen.filter(({ token }) => token === far.token).map(({ line }) => line);
    expect(
      ofLink.filter((line) => !/^PUT .*register|agent\/self|node\/konsul-mirror/.test(line)),
    ).toEqual([]);
    expect(await ok(own, 'GET catalog/datacenters')).toEqual(['dc1', 'dc2']);
  });

  test('wait for a change', async () => {
    await ok(far, 'PUT kv/watched', '1');
    const index = (await ask(own, 'GET kv/watched?dc=dc2', undefined, SHARED)).headers.get(
      'x-consul-index',
    );
    const watch = ask(own, `GET kv/watched?dc=dc2&raw&index=${index}`, undefined, SHARED);
    await eventually(() =>
      expect(seen.some(({ line }) => line.includes(`index=${index}`))).toBe(true),
    );
    await ok(far, 'PUT kv/watched', '2');
    expect((await watch).text).toBe('2');
  });

  test('send no name with dot segments, which would lead to another route', async () => {
    const name = encodeURIComponent('app/../../acl/tokens');
    for (const path of [`kv/${name}?`, `kv/${name}?keys&`, `health/service/${name}?`]) {
      expect((await ask(own, `GET ${path}dc=dc2`, undefined, SHARED)).status).toBe(400);
    }
    expect(seen.filter(({ line }) => line.includes('acl'))).toEqual([]);
  });

  test('obey the rights here first, and those there, too', async () => {
    const secret = SHARED.replace(/1$/, '2');
    await tokenAt(far, 'wide', READ_ALL, secret);
    const statusOf = async (path: string, token = secret) =>
      (await ask(own, `GET ${path}dc=dc2`, undefined, token)).status;
    expect(await statusOf('health/service/db?')).toBe(403);
    expect(seen.map(({ token }) => token)).not.toContain(secret);
    await tokenAt(own, 'narrow', 'key "app/other" { policy = "read" }', secret);
    expect([await statusOf('kv/watched?'), await statusOf('kv/app/?recurse&')]).toEqual([403, 404]);
    const unknown = await ask(own, 'GET kv/watched?dc=dc2');
    expect([unknown.status, unknown.text]).toEqual([
      403,
      expect.stringContaining('knows only the tokens'),
    ]);
  });

  test('serve DNS and failover, and give no empty answer while Consul is down', async () => {
    await ok(own, 'POST query', {
      Name: 'db',
      Service: { Service: 'db', Failover: { Datacenters: ['dc2'] } },
    });
    const names = [
      'db.service.dc2.consul',
      'db.service.global.consul',
      'db.query.consul',
      'db-1.node.dc2.consul',
    ];
    expect(await Promise.all(names.map(lookUp))).toEqual(names.map(() => '10.2.0.1'));
    expect(await lookUp('none.service.dc2.consul')).toBe('ENOTFOUND');
    await whileIn('down', async () => {
      await eventually(async () => {
        const answers = await Promise.all(names.map(lookUp));
        expect(answers).not.toContain('10.2.0.1');
      });
      expect(await Promise.all(names.map(lookUp))).toEqual(names.map(() => 'ESERVFAIL'));
      expect(await lookUp('web.service.global.consul')).toBe('10.1.0.1');
    });
  });

  test('take the 403 of a proxy for a failure, and not for a denial', () =>
    whileIn('blocked', async () => {
      expect(await lookUp('db.service.dc2.consul')).toBe('ESERVFAIL');
    }));

  test('refuse writes with the reason, and leave the keyring alone', async () => {
    const { status, headers, text } = await ask(own, 'PUT kv/a?dc=dc2', 'x');
    expect([status, headers.get('x-konsul-error')]).toEqual([400, 'RUNS_CONSUL']);
    expect(text).toContain('"dc2" still runs Consul');
    expect((await ask(own, 'GET operator/keyring')).text).not.toContain('dc2');
  });
});

describe('the mirror', () => {
  test('follows health and removals, writes only differences, and catches up after an outage', async () => {
    const writeCount = () => seen.filter(({ line }) => line.startsWith('PUT')).length;
    const before = writeCount();
    await register(own, 'web-2', 'web', 'critical');
    await eventually(async () =>
      expect(await mirrored()).toEqual(['web-dc1 critical', 'web-dc1 passing']),
    );
    expect(writeCount()).toBe(before + 1);
    await whileIn('down', async () => {
      await ok(own, 'PUT catalog/deregister', { Node: 'web-2' });
      await eventually(() => expect(writeCount()).toBeGreaterThan(before + 1));
    });
    await eventually(async () => expect(await mirrored()).toEqual(['web-dc1 passing']));
  });

  test('withdraws the services of a region, which reads do not leave either', async () => {
    await register(own, 'pay-1', 'payments');
    await eventually(async () => expect(await mirrored()).toContain('payments-dc1 passing'));
    await ok(own, 'PUT config', {
      Kind: 'region',
      Name: 'eu',
      Datacenters: ['dc*'],
      Services: ['payments'],
    });
    await eventually(async () => expect(await mirrored()).toEqual(['web-dc1 passing']));
    const refused = await ask(own, 'GET health/service/payments?dc=dc2', undefined, SHARED);
    expect([refused.status, refused.headers.get('x-konsul-error')]).toEqual([403, 'REGION']);
  });
});

test.each([
  ['addresses = ["http://10.2.0.1:8500"]', 'must be HTTPS'],
  ['addresses = []', 'addresses: must be given'],
  ['addresses = ["a"], cert_file = "c.pem"', 'must be given together'],
])('a link with %s is refused', async (keys, reason) => {
  const hcl = [`consul_link { datacenter = "dc2", ${keys} }`];
  await expect(loadAgentConfig({ isDev: true, hcl })).rejects.toThrow(reason);
});
