import { createFederationRouter } from '@konsul/federation-router';
import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { Requester } from '../../../../request/requester.js';
import type { FarServer } from '../messages.js';
import { FarServers, farServers } from './far-servers.js';

const clock = new VirtualClock();
const parts = { clock, rng: seededRng(1), logger: silentLogger };
const routerOf = (localDatacenter: string): ReturnType<typeof createFederationRouter> =>
  createFederationRouter({ ...parts, localDatacenter, ping: async () => true });

test('a client learns about other datacenters from its servers, and uses that while the servers are gone', async () => {
  const ofServer = routerOf('dc1');
  ofServer.addArea('wan');
  for (const datacenter of ['dc1', 'dc2']) {
    const endpoint = { host: datacenter, port: 8300 };
    ofServer.serverJoined('wan', { name: 's', datacenter, endpoint, useTls: true });
  }
  const hidden = { host: '10.0.0.1', port: 8300, name: 'h.dc3' };
  ofServer.serverJoined('wan', { name: 'h.dc3', datacenter: 'dc3', endpoint: hidden });
  const reported = farServers(ofServer, 'dc1');
  expect(reported.map(({ host, isTlsWanted }) => [host, isTlsWanted])).toEqual([['dc2', true]]);

  const router = routerOf('dc1');
  const far = new FarServers({ ...parts, router });
  expect(far.open('dc2')).toBe(false);
  const serve = async (): Promise<readonly FarServer[]> => reported;
  const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  far.start({ serve } as unknown as Requester);
  await settled();
  expect(router.datacenters()).toEqual([]);
  expect([far.open('dc3'), far.open('dc2'), far.open('dc2')]).toEqual([false, true, true]);
  expect(router.findRoute('dc2').server).toMatchObject({ endpoint: { host: 'dc2' }, useTls: true });
  clock.advanceBy(60_000);
  await settled();
  expect(router.datacenters()).toEqual([]);
  far.stop();
  for (const one of [ofServer, router]) one.stop();
});
