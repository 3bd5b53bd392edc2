import { expect, test } from 'vitest';
import { type FarScene, inFarScene, ROUND_TRIP_MS } from '../cache/far-scene.js';
import type { MadeToken } from '../federation/global-pair.js';
import type { DatacenterCalls } from '../federation/simulated-calls.js';

const STALE = 'kv/k?raw&dc=dc1&stale';
const THREE = ['dc1', 'dc2', 'dc3'];

function register(
  there: DatacenterCalls,
  at: number,
  service = 'pay',
  status = 'passing',
): Promise<unknown> {
  return there.ok('PUT catalog/register', {
    Node: `m${at}`,
    Address: `192.0.2.${at}`,
    Service: { Service: service, Port: 80 },
    Check: { CheckID: service, Name: 'c', Status: status, ServiceID: service },
  });
}

/** Lets DNS see all services but `secret`, and has every query fail over to dc1, then dc3. */
async function prepareLookups({ dc1, dc2, sleep }: FarScene): Promise<void> {
  const rules =
    'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" } service "secret" { policy = "deny" }';
  await dc1.ok('PUT acl/policy', { Name: 'dns', Rules: rules });
  const { SecretID } = await dc1.ok<MadeToken>('PUT acl/token', { Policies: [{ Name: 'dns' }] });
  await dc2.ok('PUT agent/token/dns', { Token: SecretID });
  await dc2.ok('POST query', {
    Template: { Type: 'name_prefix_match' },
    Service: { Service: `\${name.full}`, Failover: { Datacenters: ['dc1', 'dc3'] } },
  });
  await sleep(3000);
}

async function dig(
  { federation, nowMs }: FarScene,
  name: string,
): Promise<{ code: string; hosts: string[]; tripCount: number }> {
  const startedAtMs = nowMs();
  const { code, answers } = await federation.agent('dc2').resolve(`${name}.consul`);
  const hosts = JSON.stringify(answers).match(/(?<=192\.0\.2\.)\d+/g) ?? [];
  return { code, hosts, tripCount: Math.round((nowMs() - startedAtMs) / ROUND_TRIP_MS) };
}

test('repeated lookups stay in the datacenter and show changes, and fail once the link is cut', () =>
  inFarScene({ datacenters: THREE, topology: 'hub' }, async (scene) => {
    const { federation, dc3, sleep } = scene;
    await Promise.all([register(dc3, 1), register(dc3, 1, 'secret')]);
    await prepareLookups(scene);
    const names = ['pay.service.dc3', 'pay.query', 'pay.service.global'];
    for (const name of [...names, ...names, ...names]) await dig(scene, name);
    await sleep(5000);
    await register(dc3, 2);
    await sleep(5000);
    for (const name of names) {
      const orders = new Set<string>();
      for (let count = 0; count < 12; count += 1) {
        const { hosts, tripCount } = await dig(scene, name);
        expect(tripCount, name).toBe(0);
        orders.add(hosts.join());
      }
      expect([...orders].sort(), name).toEqual(['1,2', '2,1']);
    }
    federation.world.partition([federation.namesIn('dc2'), federation.namesIn('dc1', 'dc3')]);
    await sleep(8000);
    for (const name of names) expect((await dig(scene, name)).code, name).toBe('SERVFAIL');
    for (const name of [
      'none.query',
      'none.service.global',
      'secret.query',
      'secret.service.global',
    ]) {
      expect((await dig(scene, name)).code, name).toBe('NXDOMAIN');
    }
    expect((await scene.get('query/pay/execute')).json()).toMatchObject({ Nodes: [] });
  }));

test('a query skips a datacenter that hangs, and its cached result returns home in steps', () =>
  inFarScene({ datacenters: THREE }, async (scene) => {
    const { federation, dc1, dc2, dc3, sleep } = scene;
    await Promise.all([register(dc1, 1), register(dc3, 3)]);
    await prepareLookups(scene);
    const hostsOf = async (count: number): Promise<string[]> => {
      const hosts: string[] = [];
      while (hosts.length < count) hosts.push((await dig(scene, 'pay.query')).hosts.join());
      return [...new Set(hosts)].sort();
    };
    expect(await hostsOf(4)).toEqual(['1']);
    federation.world.pause('dc1-server1');
    await sleep(1300);
    expect(await dig(scene, 'pay.query')).toMatchObject({ hosts: ['3'], tripCount: 1 });
    expect(await hostsOf(4)).toEqual(['3']);
    federation.world.resume('dc1-server1');
    await sleep(2000);
    expect(await hostsOf(4)).toEqual(['1']);
    await register(dc2, 2);
    expect(await hostsOf(80)).toEqual(['1', '2']);
  }));

test('watchers share a call, each with its own wait', () =>
  inFarScene({ serverCount: 3 }, async ({ dc1, get, sleep, linkBytes, nowMs }) => {
    await dc1.ok('PUT kv/k', 'old');
    const path = `kv/k?raw&dc=dc1&index=${(await dc1.key('k'))?.index}`;
    const startedAtMs = nowMs();
    const first = get(`${path}&wait=2s`);
    await sleep(10);
    const watchers = Array.from({ length: 30 }, () => get(path));
    for (const [seconds, waiting] of [
      [1, get(`${path}&wait=1s`)],
      [2, first],
    ] as const) {
      expect([(await waiting).text, Math.floor((nowMs() - startedAtMs) / 1000)]).toEqual([
        'old',
        seconds,
      ]);
    }
    await sleep(200);
    const before = linkBytes();
    const value = 'x'.repeat(2000);
    await dc1.ok('PUT kv/k', value);
    for (const { text } of await Promise.all(watchers)) expect(text).toBe(value);
    expect(linkBytes() - before).toBeLessThan(3 * value.length);
  }));

test('writes, policies, restores and regions reach followed answers', () =>
  inFarScene({}, async ({ federation, dc1, dc2, get, warm, sleep }) => {
    await dc1.ok('PUT kv/k', 'saved');
    const { bytes: backup } = await dc1.ask('GET snapshot');
    await warm(STALE);
    await dc2.ok('PUT kv/other?dc=dc1', '');
    expect((await get(STALE)).tripCount).toBe(1);
    await dc2.ok('PUT kv/k?dc=dc1', 'own');
    expect((await get(STALE)).text).toBe('own');

    const policy = await dc1.ok<{ ID: string }>('PUT acl/policy', {
      Name: 'k',
      Rules: 'key "k" { policy = "read" }',
    });
    const { SecretID: token } = await dc1.ok<MadeToken>('PUT acl/token', {
      Policies: [{ Name: 'k' }],
    });
    expect(await warm(STALE, { token })).toMatchObject({ text: 'own', tripCount: 0 });
    await dc1.ok(`PUT acl/policy/${policy.ID}`, { Name: 'k', Rules: '' });
    await sleep(ROUND_TRIP_MS);
    expect((await get(STALE, { token })).status).toBe(403);

    await dc1.ok('PUT kv/eu/a', 'a');
    expect((await warm('kv/eu/a?dc=dc1&stale')).tripCount).toBe(0);
    await dc2.ok('PUT config', {
      Kind: 'region',
      Name: 'eu',
      Datacenters: ['dc2'],
      KeyPrefixes: ['eu/'],
    });
    expect((await get('kv/eu/a?dc=dc1&stale')).status).toBe(403);

    await sleep(3000);
    expect(await warm(STALE)).toMatchObject({ text: 'own', tripCount: 0 });
    await federation.agent('dc1').request('PUT', '/v1/snapshot', { body: backup });
    await sleep(ROUND_TRIP_MS);
    expect((await get(STALE)).text).toBe('saved');
  }));

test('hits are counted, a token expires in the caches, and confirmations end after a minute', () =>
  inFarScene(
    { config: () => 'telemetry { prometheus_retention_time = "1h" }' },
    async ({ dc1, get, warm, sleep }) => {
      await dc1.ok('PUT kv/k', 'v');
      const { SecretID: token } = await dc1.ok<MadeToken>('PUT acl/token', {
        Policies: [{ Name: 'global-management' }],
        ExpirationTTL: '61s',
      });
      await sleep(59_000);
      const queryCount = async (): Promise<number> => {
        const { text } = await get('agent/metrics?format=prometheus', { agent: 'dc2-server1' });
        return Number(/^konsul_cross_dc_queries_total\S* (\d+)/m.exec(text)?.[1] ?? 0);
      };
      const before = await queryCount();
      expect(await warm(STALE, { token })).toMatchObject({ status: 200, tripCount: 0 });
      await warm(STALE);
      await sleep(2000);
      expect((await get(STALE, { token })).status).toBe(403);
      // The client agent may count the refused read as a hit before it sends it.
      expect((await queryCount()) - before).toBeOneOf([11, 12]);
      await sleep(61_000);
      expect((await get(STALE)).tripCount).toBe(1);
    },
  ));

test("a relay's new region or refusal ends the answers that are followed through it", () =>
  inFarScene(
    { datacenters: THREE, topology: 'hub', acl: false },
    async ({ dc1, dc3, get, warm, sleep }) => {
      const [confined, free] = ['kv/eu/a?dc=dc3', 'kv/b?dc=dc3'];
      const statusesOf = (path: string, read = get): Promise<number[]> =>
        Promise.all([path, `${path}&stale`].map(async (one) => (await read(one)).status));
      await Promise.all([dc3.ok('PUT kv/eu/a', 'a'), dc3.ok('PUT kv/b', 'b')]);
      // New areas record their peers' addresses, which ends all sessions.
      await sleep(5000);
      expect(await statusesOf(confined, warm)).toEqual([200, 200]);
      await dc1.ok('PUT config', {
        Kind: 'region',
        Name: 'eu',
        Datacenters: ['dc1', 'dc2'],
        KeyPrefixes: ['eu/'],
      });
      await sleep(1000 + 2 * ROUND_TRIP_MS);
      expect((await get(`${confined}&consistent`)).status).toBe(403);
      expect(await statusesOf(confined)).toEqual([403, 403]);

      expect(await statusesOf(free, warm)).toEqual([200, 200]);
      await sleep(1500);
      expect((await get(`${free}&stale`)).tripCount).toBe(0);
      for (const { ID } of await dc1.ok<{ ID: string }[]>('GET operator/area'))
        await dc1.ok(`PUT operator/area/${ID}`, { RelayTo: [] });
      await sleep(1000 + 2 * ROUND_TRIP_MS);
      expect(await statusesOf(free)).toEqual([500, 500]);
    },
  ));

test.each(['dc2-server1', 'dc2-client1'])(
  'stale reads at %s fetch a long answer once for each change',
  (agent) =>
    inFarScene({}, async ({ dc1, get, warm, sleep, linkBytes }) => {
      for (const letter of ['a', 'b']) {
        const value = letter.repeat(350_000);
        await dc1.ok('PUT kv/k', value);
        await sleep(1200);
        await warm(STALE, { agent });
        const before = linkBytes();
        for (let count = 0; count < 5; count += 1)
          expect((await get(STALE, { agent })).text === value).toBe(true);
        expect(linkBytes() - before).toBeLessThan(20_000);
      }
    }),
);
