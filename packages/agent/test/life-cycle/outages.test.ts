import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { areaWith } from '../../src/features/links/areas/table.js';
import {
  type DatacenterCalls,
  inFederation,
  startScenario,
} from '../federation/simulated-calls.js';
import { spareServer } from './spare-servers.js';

async function routesOf(site: DatacenterCalls): Promise<Record<string, readonly string[]>> {
  const { Reached } = await site.ok<{ Reached: api.UiReachedDatacenter[] }>('GET internal/ui/map');
  return Object.fromEntries(Reached.map(({ Datacenter, Route }) => [Datacenter, Route]));
}

test.each([
  ['find each other', false],
  ['stay apart after force-leave', true],
])('datacenters that restart during a cut of the WAN pool %s', async (_, isForced) => {
  const scenario = await startScenario({ datacenters: ['dc1'], acl: false });
  const { federation, dc1, until } = scenario;
  const { world, sleep } = federation;
  const start = await spareServer(scenario, {
    name: 'far',
    datacenter: 'dc2',
    address: '10.2.0.1',
    acl: false,
  });
  await federation.run(async () => {
    const dc2 = await start();
    await dc2.ok('PUT agent/join/10.1.0.1?wan=1');
    await sleep(1000);
    const heal = world.partition([['dc1-server1'], ['far']]);
    await sleep(30_000);
    for (const site of [dc1, dc2]) {
      await until(async () =>
        /"Status": ?4/.test((await site.ask('GET agent/members?wan=1')).text),
      );
    }
    await sleep(1000);
    for (const name of ['dc1-server1', 'far']) {
      world.crash(name, { type: 'process' });
      world.restart(name);
    }
    await sleep(12_000);
    expect(await routesOf(dc1)).toEqual({ dc2: [] });
    if (isForced) await dc1.ok('PUT agent/force-leave/far.dc2?wan=1');
    if (isForced) await dc2.ok('PUT agent/force-leave/dc1-server1.dc1?wan=1');
    heal();
    await sleep(60_000);
    expect(await routesOf(dc1)).toEqual(isForced ? {} : { dc2: ['dc2'] });
  });
});

test.each(['replaced', 'restored'])(
  'a hub that is %s at a new address finds a spoke that was off',
  async (how) => {
    const options = { topology: 'hub', acl: false } as const;
    const scenario = await startScenario(options);
    const { federation, dc1, dc2, until } = scenario;
    const { world, sleep } = federation;
    const hcl = how === 'replaced' ? 'bootstrap_expect = 0\nretry_join = ["10.1.0.1"]' : '';
    const start = await spareServer(scenario, {
      ...options,
      name: 'new',
      datacenter: 'dc1',
      address: '10.1.0.9',
      hcl,
    });
    await federation.run(async () => {
      const [area] = await dc1.ok<{ ID: string }[]>('GET operator/area');
      await dc1.ok(`PUT operator/area/${area?.ID}`, { RetryJoin: [] });
      expect(await dc1.ok('GET operator/area')).toMatchObject([{ RetryJoin: [] }]);
      await sleep(5000);
      world.crash('dc2-server1');
      await sleep(60_000);
      const hub = await start();
      if (how === 'replaced') {
        await until(
          async () =>
            (await hub.ok<{ Voters: string[] }>('GET operator/autopilot/state')).Voters.length ===
            2,
        );
        await federation.agent('dc1').running?.leave();
      } else {
        const { bytes } = await dc1.ask('GET snapshot');
        world.crash('dc1-server1');
        await hub.ok('PUT snapshot?recover', bytes);
      }
      world.restart('dc2-server1');
      await until(async () => (await routesOf(hub))['dc2']?.length === 1);
      await dc2.ok('PUT kv/global/a', 'back');
    });
  },
);

test('the map of a restarted hub lists a member without an area, and an area without a member', () =>
  inFederation({ topology: 'hub', acl: false }, async ({ federation: { world, sleep }, dc1 }) => {
    const [area] = await dc1.ok<{ ID: string }[]>('GET operator/area');
    await dc1.ok(`DELETE operator/area/${area?.ID}`);
    await dc1.ok('POST operator/area', { PeerDatacenter: 'dc3' });
    world.crash('dc2-server1');
    world.crash('dc1-server1');
    world.restart('dc1-server1');
    await sleep(3000);
    expect(await routesOf(dc1)).toEqual({ dc2: [], dc3: [] });
  }));

test('an area forgets the addresses of a peer that has left', () =>
  inFederation({ topology: 'hub', acl: false }, async ({ federation, dc1 }) => {
    const stored = async () => areaWith(await dc1.state(), 'dc2')?.lastSeenAt ?? [];
    await federation.sleep(6000);
    expect(await stored()).toHaveLength(1);
    await federation.agent('dc2').running?.leave();
    await federation.sleep(6000);
    expect(await stored()).toEqual([]);
  }));
