import { expect, test } from 'vitest';
import {
  addQuery,
  addResolver,
  inOutageScene,
  type OutageScene,
  register,
  USE_CACHE,
} from './outage-scene.js';

type Names = Readonly<Record<string, string>>;

/** Asks for one name after the other, so that none shares the wait of another. */
async function expectInTurn({ timed }: OutageScene, names: Names, withinMs = 200): Promise<void> {
  const seen: Record<string, string> = {};
  for (const name of Object.keys(names)) {
    const { text, tookMs } = await timed(name);
    seen[name] = tookMs < withinMs ? text : `${text} after ${Math.round(tookMs)} ms`;
  }
  expect(seen).toEqual(names);
}

function stale(names: Names): Names {
  return Object.fromEntries(Object.entries(names).map(([name, text]) => [name, `${text} stale`]));
}

test.each(['crashed', 'frozen'])('ten seconds after its server is %s, no name waits', (fault) =>
  inOutageScene({ clientCount: 1 }, async (scene) => {
    const { dc1, dc2, federation } = scene;
    const { world, sleep } = federation;
    for (const service of ['web', 'api', 'old', 'new', 'safe', 'moved'])
      await register(dc2, service);
    await register(dc2, 'pay', { status: 'critical', Failover: [{ Datacenter: 'dc1' }] });
    await register(dc2, 'db', { status: 'critical' });
    for (const service of ['db', 'pay']) await register(dc1, service);
    for (const service of ['db', 'safe']) await addResolver(dc2, service, 'dc1');
    for (const Name of ['old', 'moved'])
      await dc2.ok('PUT config', { Kind: 'service-resolver', Name, Redirect: { Service: 'new' } });
    await Promise.all([addQuery(dc2, 'web'), addQuery(dc2, 'db', 'dc1')]);
    await dc2.ok('PUT catalog/register', { Node: 'a.example', Address: '10.9.2.9' });
    await sleep(5000);
    const used = {
      'host1.service': 'NXDOMAIN',
      'host1.node': '10.9.2.1',
      'example.node': 'NOERROR',
      'none.query': 'NXDOMAIN',
      'none.service.dc1': 'NXDOMAIN',
      'none.service.global': 'NXDOMAIN',
      nowhere: 'NXDOMAIN',
      '9.9.9.10.in-addr.arpa PTR': 'NXDOMAIN',
      'web.service': '10.9.2.1',
      'web.query': '10.9.2.1',
      'api.service.dc2': '10.9.2.1',
      'safe.service': '10.9.2.1',
      'old.service': '10.9.2.1',
      'moved.service.dc2': '10.9.2.1',
      'db.service': '10.9.1.1',
      'db.query': '10.9.1.1',
      'pay.service': '10.9.1.1',
    };
    await expectInTurn(scene, used, 1000);
    await sleep(5000);
    const heal = scene.cut('dc1');
    if (fault === 'frozen') world.pause('dc2-server1');
    else world.crash('dc2-server1');
    await sleep(10_000);
    const agreeing = [
      'web.service.dc2',
      'web.query.dc2',
      'api.service',
      'safe.service.dc2',
      'host1.node.dc2',
    ];
    const differing = [
      'old.service.dc2',
      'moved.service',
      'db.service.dc2',
      'db.query.dc2',
      'pay.service.dc2',
    ];
    for (const pauseMs of [0, 30_000]) {
      await sleep(pauseMs);
      await expectInTurn(scene, {
        ...stale(used),
        ...Object.fromEntries(agreeing.map((name) => [name, '10.9.2.1 stale'])),
        ...Object.fromEntries([...differing, 'never.service'].map((name) => [name, 'SERVFAIL'])),
        dc2: 'NOERROR',
      });
    }
    heal();
    if (fault === 'crashed') world.restart('dc2-server1');
    else world.resume('dc2-server1');
    await sleep(60_000);
    await expectInTurn(scene, used, 1000);
  }),
);

test.each(['wan', 'hub'] as const)(
  'the names of a silent datacenter do not wait, by %s',
  (topology) =>
    inOutageScene(
      { topology, datacenters: ['dc1', 'dc2', 'dc3'], clientCount: 1 },
      async (scene) => {
        const { dc1, dc2, dc3, federation } = scene;
        for (const service of ['db', 'twice']) await register(dc3, service);
        await register(dc1, 'twice');
        for (const add of [addQuery, addResolver]) {
          for (const service of ['db', 'late', 'none']) await add(dc2, service, 'dc3');
          await add(dc2, 'twice', 'dc3', 'dc1');
        }
        await federation.sleep(5000);
        const all = (
          service: string,
          text: string,
          zones = ['service.dc3', 'service', 'query', 'service.global'],
        ): Names => Object.fromEntries(zones.map((zone) => [`${service}.${zone}`, text]));
        const twice = (text: string): Names => all('twice', text, ['service', 'query']);
        await expectInTurn(
          scene,
          {
            ...all('db', '10.9.3.1'),
            ...twice('10.9.3.1'),
            ...all('late', 'NXDOMAIN'),
            ...all('none', 'NXDOMAIN'),
          },
          1000,
        );
        await register(dc3, 'late');
        await federation.sleep(5000);
        if (topology === 'wan') federation.world.pause('dc3-server1');
        else scene.cut('dc3');
        await federation.sleep(6000);
        for (let round = 0; round < 3; round += 1) {
          await expectInTurn(scene, {
            ...stale(all('db', '10.9.3.1')),
            ...all('late', 'SERVFAIL'),
            ...all('none', 'NXDOMAIN'),
            ...stale(all('none', 'NXDOMAIN', ['service.dc3', 'service'])),
          });
          await expectInTurn(scene, twice('10.9.1.1'), 400);
          await federation.sleep(3700);
        }
        federation.world.crash('dc2-server1');
        await federation.sleep(10_000);
        await expectInTurn(scene, {
          ...all('late', 'SERVFAIL'),
          ...stale(all('none', 'NXDOMAIN')),
        });
      },
    ),
);

test('a new name waits for a server that is back within seconds', () =>
  inOutageScene({ clientCount: 1 }, async ({ dc2, federation: { world, sleep }, look }) => {
    for (const service of ['web', 'new']) await register(dc2, service);
    await look('web.service');
    await sleep(3000);
    world.pause('dc2-server1');
    await look('web.service');
    await sleep(2500);
    const asking = look('new.service');
    await sleep(1000);
    world.resume('dc2-server1');
    expect(await asking).toBe('10.9.2.1');
  }));

test('a name with the own datacenter counts once against the rate limit', () => {
  const limits = 'limits { rpc_rate = 100, rpc_max_burst = 150 }';
  return inOutageScene(
    { clientCount: 1, config: () => `${USE_CACHE}\n${limits}` },
    async ({ dc2, federation, look }) => {
      await register(dc2, 'web');
      await federation.sleep(5000);
      const answers = new Set<string>();
      // More than the 50 queries a second for which the agent builds new responses.
      for (let count = 0; count < 140; count += 1) answers.add(await look('web.service.dc2'));
      expect([...answers]).toEqual(['10.9.2.1']);
    },
  );
});
