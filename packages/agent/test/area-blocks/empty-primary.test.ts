import { describe, expect, test } from 'vitest';
import { withBackup } from '../promotion/backup-commands.js';
import { HUB, inSites, type Sites, SPOKE } from './sites.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);
const WAITS = /waits for "dc\d".* "konsul datacenter federate -primary=dc1"/;
const write = async ({ dc1 }: Sites): Promise<string> =>
  (await dc1.ask('PUT kv/global/a', 'alone')).text;
const causesAt = async ({ causes }: Sites, at: string): Promise<string[]> =>
  (await causes(at)).map(({ Cause }) => Cause);

describe('on its first day, a hub', () => {
  test.each([true, false])('federates with its spokes by files alone (acl: %s)', (acl) =>
    inSites({ acl }, async ({ untilMembers, until, dc2, dc3 }) => {
      await untilMembers('dc1', 'dc2', 'dc3');
      await dc2.ok('PUT kv/global/a', 'x');
      await until(async () => (await dc3.key('global/a'))?.value === 'x');
      await until(async () => (await dc2.ask('GET catalog/nodes?dc=dc3')).status === 200);
    }),
  );

  test('says at once that it waits, serves local data, and does without a spoke that stays down', () =>
    inSites({ clientCount: 1 }, async (sites) => {
      const { federation, dc1, status } = sites;
      sites.crash('dc2', 'dc3');
      await sites.leaderOf('dc1');
      await sites.until(async () => (await dc1.ask('PUT kv/local', 'x')).status === 200);
      expect(await sites.causes('dc1')).toMatchObject([
        {
          Cause: 'peers-awaited',
          Evidence: expect.arrayContaining([expect.stringMatching(WAITS)]),
        },
      ]);
      await federation.sleep(120_000);
      expect(await write(sites)).toMatch(WAITS);
      expect((await dc1.ask('GET kv/global/a?consistent')).text).toMatch(WAITS);
      expect(await status('dc1')).toMatchObject({ Role: 'none' });
      expect(await dc1.ok('GET catalog/nodes')).toHaveLength(2);
      await sites.restart(...federation.namesIn('dc2'));
      await sites.untilMembers('dc1', 'dc2');
      expect(await write(sites)).toBe('true');
      expect(await causesAt(sites, 'dc1')).toEqual([]);
    }));
});

test('a working datacenter takes every global write while it becomes a hub', () =>
  inSites(
    { config: ({ datacenter }) => (datacenter === 'dc1' ? 'primary_datacenter = ""' : SPOKE) },
    async (sites) => {
      sites.crash('dc2', 'dc3');
      await sites.until(async () => (await write(sites)) === 'true');
      await sites.reload(HUB, 'dc1-server1');
      await sites.restart('dc1-server1');
      await sites.leaderOf('dc1');
      for (let count = 0; count < 30; count += 1) {
        expect(await write(sites)).toBe('true');
        await sites.federation.sleep(500);
      }
      expect(await sites.status('dc1')).toMatchObject({ Role: 'primary' });
      await sites.restart('dc2-server1');
      await sites.untilMembers('dc1', 'dc2');
    },
  ));

test.each([true, false])('a peer with a federation of its own ends the wait (acl: %s)', (acl) =>
  inSites(
    {
      acl,
      datacenters: ['dc1', 'dc2'],
      config: ({ datacenter }) =>
        datacenter === 'dc1' ? 'area { peer_datacenter = "dc2" }' : 'primary_datacenter = "dc2"',
    },
    async (sites) => {
      await sites.until(async () => (await sites.status('dc2'))?.Role === 'primary');
      expect(await write(sites)).toMatch(WAITS);
      await sites.reload(`primary_datacenter = "dc2"\n${SPOKE}`, 'dc2-server1');
      await sites.until(async () => (await write(sites)) === 'true');
    },
  ),
);

describe('an emptied hub', () => {
  test.each(SEEDS)(
    'takes no global write through a cut and elections, and returns (seed %d)',
    (seed) =>
      inSites({ seed, serverCount: 3 }, async (sites) => {
        const { federation, dc1, dc2, until } = sites;
        await sites.untilMembers('dc1', 'dc2', 'dc3');
        const { bytes } = await dc1.ask('GET snapshot');
        await dc2.ok('PUT kv/global/a', 'of the federation');
        await sites.inSync();
        sites.crash('dc3');
        const heal = sites.cutOff('dc1');
        await sites.rebuild(...federation.namesIn('dc1'));
        for (let count = 0; count < 3; count += 1) {
          await sites.leaderOf('dc1');
          await federation.sleep(45_000);
          expect(await write(sites)).toMatch(WAITS);
          await sites.restart(await sites.leaderOf('dc1'));
        }
        heal();
        await until(async () => {
          const answer = await write(sites);
          expect(answer).not.toBe('true');
          return answer.includes('whose data it has lost');
        }, 180_000);
        await federation.sleep(60_000);
        expect(await causesAt(sites, 'dc1')).toEqual(['global-data-lost']);
        const line = 'backup restore -recover -yes dc1.tgz';
        expect(await withBackup(federation, { at: 'dc1', bytes, line })).toMatchObject({ code: 0 });
        await until(async () => (await dc1.key('global/a'))?.value === 'of the federation');
      }),
  );

  test('waits for an older spoke if a new one answers first after a long cut', () =>
    inSites({}, async (sites) => {
      const { federation, until } = sites;
      sites.crash('dc3');
      await sites.untilMembers('dc1', 'dc2');
      const heal = sites.cutOff('dc2');
      await sites.rebuild('dc1-server1');
      await federation.sleep(300_000);
      await sites.rebuild('dc3-server1');
      await until(async () => (await write(sites)).includes('"dc2" of its area blocks'));
      heal();
      await until(async () => {
        const answer = await write(sites);
        expect(answer).not.toBe('true');
        return answer.includes('whose data it has lost');
      });
    }));

  test('is linked again by spokes that only dial', () =>
    inSites(
      { config: ({ datacenter }) => (datacenter === 'dc1' ? HUB : `${SPOKE}\ndial_only = true`) },
      async (sites) => {
        await sites.untilMembers('dc1', 'dc2', 'dc3');
        // After a power failure, TCP keep-alive ends the spokes' idle connections. The simulator has none.
        sites.federation.world.crash('dc1-server1', { type: 'process' });
        await sites.rebuild('dc1-server1');
        await sites.federation.sleep(5000);
        await sites.until(
          async () => (await sites.dc2.ask('GET catalog/nodes?dc=dc3')).status === 200,
        );
      },
    ));
});
