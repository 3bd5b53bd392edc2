import { describe, expect, test } from 'vitest';
import {
  addQuery,
  addResolver,
  inOutageScene,
  type OutageScene,
  register,
  USE_CACHE,
} from './outage-scene.js';

const LOCAL = {
  'web.service': '10.9.2.1',
  'V1.Web.Service': '10.9.2.1',
  'web.service.dc2 SRV': '10.9.2.1,80',
  '_web._v1.service SRV': '10.9.2.1,80',
  'web.service.local': '10.9.2.1',
  'host1.node': '10.9.2.1',
  'web.query': '10.9.2.1',
  'alias.service': '10.9.2.1,web.service.consul',
  '1.2.9.10.in-addr.arpa PTR': 'host1.node.dc2.consul',
};
const REMOTE = {
  'db.service.dc1': '10.9.1.1',
  'db.service.dc1.dc SRV': '10.9.1.1,80',
  'host1.node.dc1': '10.9.1.1',
  'db.service.global': '10.9.1.1',
  'db.query': '10.9.1.1',
  'db.query.dc1': '10.9.1.1',
  'db.service': '10.9.1.1',
  'pay.service': '10.9.1.1',
};
const ALL = { ...LOCAL, ...REMOTE };
/** `OUTAGE_MINUTES=60` plays an hour. */
const OUTAGE_MS = 60_000 * Number(process.env['OUTAGE_MINUTES'] ?? 1);
const THREE = ['dc1', 'dc2', 'dc3'];

type Names = Readonly<Record<string, string>>;

function stale(names: Names): Names {
  return Object.fromEntries(Object.entries(names).map(([name, text]) => [name, `${text} stale`]));
}

async function lookAll({ timed }: OutageScene, names: Names, withinMs = 1800): Promise<Names> {
  const lookUp = async (name: string): Promise<[string, string]> => {
    const { text, tookMs } = await timed(name);
    return [name, tookMs <= withinMs ? text : `${text} after ${Math.round(tookMs)} ms`];
  };
  return Object.fromEntries(await Promise.all(Object.keys(names).map(lookUp)));
}

async function useAll(scene: OutageScene): Promise<void> {
  const { dc1, dc2, federation } = scene;
  await register(dc2, 'web');
  await register(dc2, 'alias', { number: 2, Address: 'web.service.consul' });
  await register(dc2, 'pay', { status: 'critical', Failover: [{ Datacenter: 'dc1' }] });
  for (const service of ['db', 'pay']) await register(dc1, service);
  await Promise.all([addQuery(dc2, 'web'), addQuery(dc2, 'db', 'dc1'), addQuery(dc1, 'db')]);
  await addResolver(dc2, 'db', 'dc1');
  await federation.sleep(5000);
  for (let round = 0; round < 3; round += 1) expect(await lookAll(scene, ALL)).toEqual(ALL);
}

describe.each(['wan', 'hub'] as const)('with the topology %s', (topology) => {
  test.each([
    ['a client agent loses its servers', 1, true],
    ['a client agent loses another datacenter', 1, false],
    ['a server loses another datacenter', 0, false],
  ])('all names in use resolve after %s', async (_, clientCount, isOwn) => {
    const play = async (scene: OutageScene): Promise<void> => {
      const { federation, agent } = scene;
      const { world, sleep } = federation;
      await useAll(scene);
      const others = federation.agents.map(({ name }) => name).filter((one) => one !== agent.name);
      const heal = isOwn ? world.partition([[agent.name], others]) : scene.cut('dc1');
      const expected = isOwn ? stale(ALL) : { ...LOCAL, ...stale(REMOTE) };
      await sleep(6000);
      expect(await lookAll(scene, ALL)).toEqual(expected);
      for (let round = 0; round < 15; round += 1) {
        expect(await lookAll(scene, ALL, 110), `round ${round}`).toEqual(expected);
        await sleep(1300);
      }
      await sleep(OUTAGE_MS);
      expect(await lookAll(scene, ALL)).toEqual(expected);
      if (!isOwn) await scene.restart('dc2-server1');
      await scene.restart();
      expect(
        Object.values(await lookAll(scene, ALL)).map((one) => one.replace(' stale', '')),
      ).toEqual(Object.values(ALL));
      await sleep(30_000);
      expect(await lookAll(scene, ALL)).toEqual(expected);
      heal();
      await sleep(90_000);
      expect(await lookAll(scene, ALL)).toEqual(ALL);
    };
    await inOutageScene({ topology, clientCount }, play, OUTAGE_MS + 900_000);
  });

  test('without the key, the names of a lost datacenter fail, also after a restart', () =>
    inOutageScene({ topology, datacenters: THREE, config: () => '' }, async (scene) => {
      const { dc2, dc3, federation, look } = scene;
      await register(dc3, 'far');
      await addQuery(dc2, 'far', 'dc3');
      await addQuery(dc2, 'none', 'dc3');
      await useAll(scene);
      await federation.sleep(20_000);
      const heal = scene.cut('dc2');
      for (let count = 0; count < 3; count += 1) {
        await federation.sleep(20_000);
        for (const name of [...Object.keys(REMOTE), 'far.service.global', 'far.query'])
          expect(await look(name), `${count} ${name}`).toBe('SERVFAIL');
        for (const name of ['none.service.global', 'none.query', 'none.service'])
          expect(await look(name), `${count} ${name}`).toBe('NXDOMAIN');
        const { status, headers, text } = await dc2.ask('GET query/db/execute');
        expect([status, JSON.parse(text).Nodes]).toEqual([200, []]);
        expect(headers['x-konsul-unreachable-datacenters']).toBe('dc1');
        await scene.restart();
      }
      expect(await federation.world.disk('dc2-server1').list('/data')).not.toContain(
        'dns-answers.json',
      );
      await dc3.ok('PUT catalog/deregister', { Node: 'host1' });
      heal();
      await federation.sleep(90_000);
      expect(await look('far.service.global')).toBe('NXDOMAIN');
      const { headers } = await dc2.ask('GET query/db/execute');
      expect(headers['x-konsul-unreachable-datacenters']).toBeUndefined();
    }));
});

test.each([1, 2, 3, 4])('a live failover target comes before an old answer, seed %i', (seed) =>
  inOutageScene({ seed, datacenters: THREE, clientCount: 1 }, async (scene) => {
    const { dc1, dc2, dc3, federation } = scene;
    for (const site of [dc1, dc3]) await register(site, 'db');
    await addQuery(dc2, 'db', 'dc1', 'dc3');
    await addResolver(dc2, 'db', 'dc1', 'dc3');
    const names = { 'db.query': '10.9.1.1', 'db.service': '10.9.1.1' };
    await federation.sleep(5000);
    expect(await lookAll(scene, names)).toEqual(names);
    scene.cut('dc1');
    for (let round = 0; round < 20; round += 1) {
      expect(Object.values(await lookAll(scene, names))).toEqual(['10.9.3.1', '10.9.3.1']);
      await federation.sleep(500);
    }
  }),
);

test('a new service stays known to a cut-off server that crashes three seconds later', () =>
  inOutageScene({ acl: false, clientCount: 1 }, async (scene) => {
    const { dc1, dc2, federation } = scene;
    await dc2.ok('POST query', {
      Name: 'db',
      Service: { Service: 'db', Failover: { NearestN: 1 } },
    });
    for (const service of ['first', 'db']) {
      await register(dc1, service);
      await federation.sleep(3000);
    }
    const names = { 'db.query': '10.9.1.1', 'db.service.global': '10.9.1.1' };
    expect(await lookAll(scene, names)).toEqual(names);
    scene.cut('dc2');
    await scene.restart('dc2-server1');
    await federation.sleep(10_000);
    expect(await lookAll(scene, names)).toEqual(stale(names));
  }));

test('an instance that its own datacenter has given up is not served for a silent one', () =>
  inOutageScene({ clientCount: 1 }, async (scene) => {
    const { dc1, dc2, federation, look } = scene;
    for (const site of [dc1, dc2]) await register(site, 'db');
    await addQuery(dc2, 'db', 'dc1');
    await addResolver(dc2, 'db', 'dc1');
    await federation.sleep(5000);
    const names = ['db.query', 'db.service', 'db.service.global'];
    expect(await Promise.all(names.map(look))).toEqual([
      '10.9.2.1',
      '10.9.2.1',
      '10.9.1.1,10.9.2.1',
    ]);
    scene.cut('dc1');
    await federation.sleep(6000);
    await register(dc2, 'db', { status: 'critical' });
    expect(await Promise.all(names.map(look))).toEqual(['SERVFAIL', 'SERVFAIL', '10.9.1.1 stale']);
  }));

describe('nothing old is served, also after a restart,', () => {
  const region = { Kind: 'region', Name: 'one', Services: ['db'] };
  const changes: Record<string, (scene: OutageScene, token: string) => Promise<unknown>> = {
    'after a region has closed around the service': ({ dc1 }) =>
      dc1.ok('PUT config', { ...region, Datacenters: ['dc3'] }),
    'after a region has closed around the caller': ({ dc1 }) =>
      dc1.ok('PUT config', { ...region, Datacenters: ['dc1', 'dc2'] }),
    'after the datacenter was removed': async ({ dc1 }) => {
      const { Epoch } = await dc1.ok<{ Epoch: number }>('GET operator/federation');
      await dc1.ok(`PUT operator/federation/remove?name=dc3&epoch=${Epoch}`);
    },
    'after the token was deleted': async ({ dc1, federation }, accessor) => {
      await dc1.ok(`DELETE acl/token/${accessor}`);
      await federation.sleep(35_000);
    },
    'after the token has expired': ({ federation }) => federation.sleep(300_000),
    'after the token was replaced': ({ dc2 }) => dc2.ok('PUT agent/token/dns', { Token: 'other' }),
    'after a reload without the key': async ({ reloadDns }) => {
      await reloadDns({ useCache: false });
      await reloadDns({ useCache: true });
    },
  };

  test.each(Object.entries(changes))('%s', (title, change) => {
    const config = (): string => `${USE_CACHE}\nacl { enable_token_persistence = true }`;
    return inOutageScene({ datacenters: THREE, clientCount: 1, config }, async (scene) => {
      const { dc1, dc2, dc3, federation } = scene;
      const token = await dc1.ok<Record<string, string>>('PUT acl/token', {
        TemplatedPolicies: [{ TemplateName: 'builtin/dns' }],
        ExpirationTTL: '5m',
      });
      await dc2.ok('PUT agent/token/dns', { Token: token['SecretID'] });
      await register(dc3, 'db');
      await addQuery(dc2, 'db', 'dc3');
      await federation.sleep(5000);
      const names = {
        'db.service.dc3': '10.9.3.1',
        'db.query': '10.9.3.1',
        'db.service.global': '10.9.3.1',
      };
      expect(await lookAll(scene, names)).toEqual(names);
      await federation.sleep(5000);
      const disk = federation.world.disk('dc2-client1');
      const text = Buffer.from(await disk.readFile('/data/dns-answers.json')).toString();
      expect(text).toContain('10.9.3.1');
      expect(text).not.toContain(token['SecretID']);
      if (!title.includes('region')) scene.cut('dc3');
      if (title.includes('expired')) federation.world.crash('dc2-server1');
      await change(scene, token['AccessorID'] ?? '');
      await federation.sleep(2000);
      if (title.includes('region')) scene.cut('dc3');
      if (!title.includes('expired')) federation.world.crash('dc2-server1');
      for (let count = 0; count < 2; count += 1) {
        expect(new Set(Object.values(await lookAll(scene, names, 15_000)))).toEqual(
          new Set(['SERVFAIL']),
        );
        await scene.restart();
      }
    });
  });
});

test('a datacenter that is unlinked loses its answers, although nobody asks for them', () =>
  inOutageScene(
    { topology: 'areas', datacenters: THREE, acl: false, clientCount: 1 },
    async (scene) => {
      const { dc1, dc2, dc3, federation, look } = scene;
      await register(dc3, 'db');
      const { Epoch } = await dc1.ok<{ Epoch: number }>('GET operator/federation');
      await dc1.ok(`PUT operator/federation/remove?name=dc2&epoch=${Epoch}`);
      await federation.sleep(10_000);
      expect(await look('db.service.dc3')).toBe('10.9.3.1');
      await federation.sleep(5000);
      const areas = await dc2.ok<{ ID: string }[]>('GET operator/area');
      for (const { ID } of areas) await dc2.ok(`DELETE operator/area/${ID}`);
      await federation.sleep(5000);
      for (const name of ['dc2-server1', 'dc3-server1']) federation.world.crash(name);
      expect(await look('db.service.dc3')).toBe('SERVFAIL');
    },
  ));

test('a spoke behind a hub stays known through a restart, also outside a federation', () =>
  inOutageScene({ topology: 'hub', datacenters: THREE, acl: false }, async (scene) => {
    const { dc1, dc3, federation, look } = scene;
    const { Epoch } = await dc1.ok<{ Epoch: number }>('GET operator/federation');
    await dc1.ok(`PUT operator/federation/remove?name=dc2&epoch=${Epoch}`);
    await register(dc3, 'db');
    await federation.sleep(20_000);
    const names = { 'db.service.dc3': '10.9.3.1', 'db.service.global': '10.9.3.1' };
    expect(await lookAll(scene, names)).toEqual(names);
    await federation.sleep(5000);
    scene.cut('dc2');
    await scene.restart();
    await federation.sleep(30_000);
    expect(await lookAll(scene, names)).toEqual(stale(names));
    expect(await look('db.service.dc9')).toBe('NXDOMAIN');
  }));

test.each([
  ['allow_stale = false', 'dns_config { allow_stale = false }', ['SERVFAIL', 'SERVFAIL']],
  ['down_policy = "deny"', 'acl { down_policy = "deny" }', ['10.9.2.1 stale', 'SERVFAIL']],
  ['cache_max_age', 'dns_config { cache_max_age = "30s" }', ['10.9.2.1 stale', 'SERVFAIL']],
])('%s limits old answers', (_, hcl, expected) =>
  inOutageScene({ clientCount: 1, config: () => `${USE_CACHE}\n${hcl}` }, async (scene) => {
    const { dc2, federation, look } = scene;
    await register(dc2, 'web');
    await look('web.service');
    federation.world.crash('dc2-server1');
    await federation.sleep(5000);
    const early = await look('web.service');
    await federation.sleep(26_000);
    expect([early, await look('web.service')]).toEqual(expected);
  }),
);

test('a metric and explain show old answers', () =>
  inOutageScene({ clientCount: 1 }, async (scene) => {
    const { dc1, dc2, federation, agent } = scene;
    await register(dc1, 'db');
    await scene.look('db.service.dc1');
    scene.cut('dc1');
    await federation.sleep(10_000);
    const { answers } = await agent.resolve('db.service.dc1.consul');
    expect(answers).toMatchObject([{ data: '10.9.1.1', ttl: 5 }]);
    const metrics = await dc2.ask('GET agent/metrics/prometheus');
    expect(metrics.text).toMatch(/dns_stale_answers\S* 1\n/);
    for (const name of ['dc2', 'dc1', 'db.service.dc1.consul']) {
      const { text } = await dc2.ask(`GET internal/explain/${name}`);
      expect(text, name).toContain('dns-stale-answers');
    }
  }));

test.each([
  ['', 500],
  [USE_CACHE, 200],
])('?cached after ten minutes without servers, with "%s", has the status %i', (hcl, status) =>
  inOutageScene({ clientCount: 1, config: () => hcl }, async ({ dc2, federation }) => {
    await register(dc2, 'web');
    await dc2.ok('GET health/service/web?cached');
    federation.world.crash('dc2-server1');
    await federation.sleep(600_000);
    const answer = await dc2.ask('GET health/service/web?cached');
    expect(answer.status).toBe(status);
    if (status === 200) expect(Number(answer.headers['age'])).toBeGreaterThan(590);
  }),
);

test('?cached ends with its token, also while no server answers', () =>
  inOutageScene({ clientCount: 1 }, async ({ dc1, dc2, federation }) => {
    const { SecretID } = await dc1.ok<{ SecretID: string }>('PUT acl/token', {
      ExpirationTTL: '1m',
    });
    const status = async () => (await dc2.as(SecretID).ask('GET health/service/web?cached')).status;
    expect(await status()).toBe(200);
    await federation.sleep(1000);
    federation.world.crash('dc2-server1');
    await federation.sleep(50_000);
    expect(await status()).toBe(200);
    await federation.sleep(10_000);
    expect(await status()).toBe(500);
  }));

test('global writes cause no calls of the agents that keep answers', () =>
  inOutageScene({ clientCount: 1 }, async ({ dc1, dc2, federation, look }) => {
    await register(dc1, 'db');
    await look('db.service.dc1');
    for (let count = 0; count < 30; count += 1) {
      await dc1.ok('PUT kv/global/a', String(count));
      await federation.sleep(500);
    }
    type Load = { Endpoints: { Endpoint: string; Calls: number }[] };
    const rows = (await dc2.ok<Load[]>('GET operator/top')).flatMap(({ Endpoints }) => Endpoints);
    expect(rows.find(({ Endpoint }) => Endpoint === 'Region.ForbiddenPlaces')?.Calls).toBeLessThan(
      4,
    );
  }));
