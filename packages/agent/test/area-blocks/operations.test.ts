import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { isIsolated } from '../../src/features/links/isolation/table.js';
import { DatacenterCalls } from '../federation/simulated-calls.js';
import { addSecondCluster } from '../support/second-cluster.js';
import { HUB, inSites, type Sites, SPOKE } from './sites.js';

/** Starts an empty server with the files of a datacenter, and waits for its declared areas. */
async function startCopy(sites: Sites, datacenter: string, hcl: string): Promise<DatacenterCalls> {
  const options = { seed: 1, topology: 'hub' } as const;
  const agent = await addSecondCluster(sites.federation, options, { datacenter, hcl });
  const copy = new DatacenterCalls({ ...sites.federation, agent: () => agent }, datacenter);
  await sites.federation.sleep(5000);
  await sites.until(async () => (await copy.ask('GET operator/area')).text.includes('Peer'));
  return copy;
}

test("a copy of the hub's files dials nobody, and takes an isolated restore", () =>
  inSites({}, async (sites) => {
    const { federation, dc1, dc2 } = sites;
    await sites.untilMembers('dc1', 'dc2', 'dc3');
    await dc1.ok('PUT kv/global/a', 'real');
    const { bytes } = await dc1.ask('GET snapshot');
    expect((await dc1.ask('PUT snapshot/isolated', bytes)).text).toContain('area with dc');
    const copy = await startCopy(sites, 'dc1', HUB);
    await federation.sleep(60_000);
    await copy.ok('PUT snapshot/isolated', bytes);
    await copy.ok('PUT kv/global/a', 'drill');
    await federation.sleep(40_000);
    expect(isIsolated(await copy.state())).toBe(true);
    expect(await copy.ok('GET operator/area')).toEqual([]);
    expect((await dc2.key('global/a'))?.value).toBe('real');
    expect(sites.lines.filter((line) => line.includes('10.200.0.1'))).toEqual([]);
  }));

test("a copy of a spoke's files stays out beside the running spoke", () =>
  inSites({}, async (sites) => {
    await sites.untilMembers('dc1', 'dc2', 'dc3');
    await sites.federation.sleep(60_000);
    const copy = await startCopy(sites, 'dc2', SPOKE);
    await sites.federation.sleep(60_000);
    expect((await copy.ask('PUT kv/global/a', 'copy')).status).not.toBe(200);
    expect(await sites.dc1.key('global/a')).toBeUndefined();
    await sites.dc2.ok('PUT kv/global/a', 'real');
  }));

test('a backup of another cluster needs -recover where blocks would link it', () =>
  inSites({ datacenters: ['dc1'], config: () => '' }, async (sites) => {
    await sites.until(async () => (await sites.dc1.ask('PUT kv/a', 'x')).status === 200);
    const { bytes } = await sites.dc1.ask('GET snapshot');
    const copy = await startCopy(sites, 'dc1', HUB);
    expect((await copy.ask('PUT snapshot', bytes)).text).toContain('add -recover');
  }));

test('a restore brings back no relay that the blocks have ended', () =>
  inSites({ datacenters: ['dc1'] }, async ({ dc1, area, until, reload, federation }) => {
    const relayTo = async () => (await area('dc1', 'dc2'))?.RelayTo.join();
    await until(async () => (await relayTo()) === '*');
    const { bytes } = await dc1.ask('GET snapshot');
    await reload('area { peer_datacenter = "dc2" }', 'dc1-server1');
    await until(async () => (await relayTo()) === '');
    for (let count = 0; count < 3; count += 1) {
      await dc1.ok('PUT snapshot', bytes);
      await federation.sleep(100);
      expect(await relayTo()).toBe('');
    }
  }));

test('only a block with an address warns of a standby that does not run', () =>
  inSites({ datacenters: ['dc1'], config: () => 'primary_datacenter = ""' }, async (sites) => {
    const { federation, dc1, lines } = sites;
    await sites.leaderOf('dc1');
    const before = lines.length;
    await sites.reload(
      'primary_datacenter = ""\narea { peer_datacenter = "standby" }',
      'dc1-server1',
    );
    await federation.sleep(120_000);
    expect(await dc1.ok<api.Area[]>('GET operator/area')).toHaveLength(1);
    expect(lines.slice(before).filter((line) => line.includes('[WARN]'))).toEqual([]);
    const dialling = 'area { peer_datacenter = "standby", retry_join = ["10.9.9.9"] }';
    await sites.reload(`primary_datacenter = ""\n${dialling}`, 'dc1-server1');
    await federation.sleep(120_000);
    expect((await sites.causes('dc1')).map(({ Cause }) => Cause)).toContain('join-failing');
  }));

test('a site is cut off by removing its name, a reload and a command', () =>
  inSites({}, async (sites) => {
    const { federation, run, area, lines } = sites;
    await sites.untilMembers('dc1', 'dc2', 'dc3');
    const remove = () => run('dc1', 'operator area delete -peer-datacenter=dc3');
    expect(await remove()).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('area block'),
    });
    await sites.reload('area { peer_datacenter = "dc2", relay_to = ["*"] }', 'dc1-server1');
    expect(lines.join('\n')).toMatch(/WARN.*deletes no area.*peerDatacenters=dc3/);
    await federation.sleep(30_000);
    await sites.dc3.ok('PUT kv/global/a', 'x');
    expect(await remove()).toMatchObject({ code: 0 });
    await sites.restart('dc1-server1');
    await federation.sleep(60_000);
    expect(await area('dc1', 'dc3')).toBeUndefined();
    expect((await sites.dc3.ask('GET catalog/nodes?dc=dc1')).status).not.toBe(200);
  }));

test('token_in_overviews outlasts the disks of a site without a federation', () => {
  const files = (datacenter: string, more = '') =>
    `primary_datacenter = ""\n${datacenter === 'dc1' ? `area { peer_datacenter = "dc2"${more} }` : SPOKE}`;
  return inSites(
    { datacenters: ['dc1', 'dc2'], config: ({ datacenter }) => files(datacenter) },
    async ({ dc1, until, reload, rebuild }) => {
      const answers = (status: number) =>
        until(async () => (await dc1.ask('GET acl/tokens?dc=dc2')).status === status);
      await until(async () => (await dc1.ask('GET catalog/datacenters')).text.includes('dc2'));
      await answers(403);
      await reload(files('dc1', ', token_in_overviews = true'), 'dc1-server1');
      await answers(200);
      await rebuild('dc1-server1');
      await answers(200);
    },
  );
});
