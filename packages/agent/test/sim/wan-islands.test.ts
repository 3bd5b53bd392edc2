// dc2 and dc3 list each other and dc1 in retry_join_wan. dc1 lists neither.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inSites, type Sites } from '../area-blocks/sites.js';

const ADDRESSES = { dc1: '10.1.0.1', dc2: '10.2.0.1', dc3: '10.3.0.1' };
const ALONE = 'primary_datacenter = ""\nports { serf_wan = 8302 }';
const listing = (...addresses: readonly string[]): string =>
  `${ALONE}\nretry_join_wan = ${JSON.stringify(addresses)}\nretry_max_wan = 2`;

function withIslands(play: (sites: Sites, heal: () => void) => Promise<void>): Promise<void> {
  return inSites({ acl: false, config: () => ALONE }, async (sites) => {
    const heal = sites.cutOff('dc1');
    await sites.reload(listing(ADDRESSES.dc1, ADDRESSES.dc3), 'dc2-server1');
    await sites.reload(listing(ADDRESSES.dc1, ADDRESSES.dc2), 'dc3-server1');
    await sites.restart('dc2-server1', 'dc3-server1');
    await sites.until(async () => (await datacentersAt(sites, 'dc2')).length === 2);
    await sites.federation.sleep(600_000);
    await play(sites, heal);
  });
}

async function datacentersAt(sites: Sites, at: string): Promise<string[]> {
  return (await sites.at(at).ok<string[]>('GET catalog/datacenters')).toSorted();
}

const explain = ({ dc2 }: Sites, name: string): Promise<api.Explanation> =>
  dc2.ok(`GET internal/explain/${name}`);

test('an address that never answered is tried further, and noted meanwhile', () =>
  withIslands(async (sites, heal) => {
    expect(await explain(sites, 'dc2')).toMatchObject({
      Working: true,
      Causes: [],
      Notes: [{ Cause: 'wan-address-silent', Subject: ADDRESSES.dc1 }],
    });
    heal();
    await sites.until(async () => (await datacentersAt(sites, 'dc1')).length === 3, 200_000);
    await sites.federation.sleep(31_000);
    expect((await explain(sites, 'dc2')).Notes).toBeUndefined();
  }));

test('explain joins no pool', () =>
  inSites({ acl: false, config: () => ALONE }, async (sites) => {
    const heal = sites.cutOff('dc1');
    const slow = `${listing(ADDRESSES.dc1, ADDRESSES.dc3)}\nretry_interval_wan = "1h"`;
    await sites.reload(slow, 'dc2-server1');
    await sites.restart('dc2-server1');
    await sites.federation.sleep(60_000);
    heal();
    expect(await explain(sites, 'dc1')).toMatchObject({ Working: false });
    await sites.federation.sleep(10_000);
    expect(await datacentersAt(sites, 'dc1')).toEqual(['dc1']);
    expect(await datacentersAt(sites, 'dc2')).toEqual(['dc2', 'dc3']);
  }));

test('an address that was removed from the files is not tried again', () =>
  withIslands(async (sites, heal) => {
    await sites.reload(listing(ADDRESSES.dc3), 'dc2-server1');
    await sites.reload(listing(ADDRESSES.dc2), 'dc3-server1');
    await sites.restart('dc2-server1', 'dc3-server1');
    heal();
    await sites.federation.sleep(300_000);
    expect(await datacentersAt(sites, 'dc1')).toEqual(['dc1']);
  }));

test('a server that has answered once stays out after it was removed from the pool', () =>
  withIslands(async (sites, heal) => {
    heal();
    await sites.until(async () => (await datacentersAt(sites, 'dc1')).length === 3, 200_000);
    const healAgain = sites.cutOff('dc1');
    await sites.federation.sleep(120_000);
    await sites.dc2.ok('PUT agent/force-leave/dc1-server1.dc1?wan&prune');
    for (const name of ['dc2', 'dc3'])
      await sites.dc1.ok(`PUT agent/force-leave/${name}-server1.${name}?wan&prune`);
    await sites.federation.sleep(60_000);
    healAgain();
    await sites.federation.sleep(300_000);
    expect(await datacentersAt(sites, 'dc1')).toEqual(['dc1']);
  }));
