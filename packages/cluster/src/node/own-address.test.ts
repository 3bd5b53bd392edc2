import { World } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { chooseOwnAddress, nearestAddress } from './own-address.js';
import { PeerResolver } from './peer-resolver.js';

const at = (...hosts) => hosts.map((host) => ({ host, port: 7950 }));
const on = (link, ...addresses) => addresses.map((address) => ({ link, address }));
const TWO_NETWORKS = on('eth0', '172.19.0.2', 'fdaa::2');

/** Names resolve to an address of the second network from `nameAtMs` on. */
async function choose({ peers = ['app'], nameAtMs = 0, read = () => TWO_NETWORKS, ...options }) {
  const world = new World({ seed: 1 });
  const { clock } = world;
  const lookup = async () => (clock.nowMs() < nameAtMs ? [] : ['fdaa::3']);
  const resolver = new PeerResolver(at(...peers), lookup, clock);
  const choice = await world.complete(chooseOwnAddress(options, resolver, clock, read), 60_000);
  return { ...choice, atMs: clock.nowMs(), world, resolver };
}

test.each([
  [['10.0.1.5', '10.0.1.6'], '10.0.1.7'],
  [['172.17.0.9'], '172.17.0.1'],
  [['fdaa::3'], 'fdaa::2'],
  [['fdaa::2', '10.0.1.5'], '10.0.1.7'],
  [['127.0.1.1'], undefined],
])('with the peers %j a member announces %s', (peers, wanted) => {
  expect(nearestAddress(['172.17.0.1', '10.0.1.7', 'fdaa::2'], at(...peers))).toBe(wanted);
});

test.each([
  [[], '127.0.0.1'],
  [['LocalHost', '127.0.0.1'], '127.0.0.1'],
  [['::1'], '::1'],
])('with the peers %j a member stays on %s', async (peers, host) => {
  expect(await choose({ peers })).toMatchObject({
    listenHost: host,
    announced: { host, port: 0 },
  });
});

test('a member with two networks waits for a late name', async () => {
  const choice = await choose({ nameAtMs: 2_000 });
  expect(choice).toMatchObject({ announced: { host: 'fdaa::2' }, atMs: 2_000 });
});

test('it starts after 10 s without the name, and learns the better address later', async () => {
  const { announced, atMs, viewMachine, world, resolver } = await choose({ nameAtMs: 20_000 });
  expect([announced.host, atMs, viewMachine().nextHost]).toEqual(['172.19.0.2', 10_000, undefined]);
  await world.runAsync(20_000);
  await resolver.resolve();
  expect(viewMachine().nextHost).toBe('fdaa::2');
});

test.each([
  ['one address', { read: () => on('eth0', '172.19.0.2') }],
  ['advertise', { advertise: '172.19.0.2' }],
  ['host', { host: '172.19.0.2' }],
  ['one address of the family of host', { host: '0.0.0.0' }],
  ['an address among its peers', { peers: ['app', '172.19.0.3'] }],
])('a member with %s waits for no name', async (_, options) => {
  const choice = await choose({ nameAtMs: 2_000, ...options });
  expect(choice).toMatchObject({ announced: { host: '172.19.0.2' }, atMs: 0 });
});

test.each([
  ['is replaced', on('eth0', 'fdaa::9'), true],
  ['gets a second one', on('eth0', 'fdaa::9', 'fdaa::2'), false],
  ['is on a link that is down', on('docker0', 'fd00::1'), false],
  ['comes back later than the other family', on('eth0', '172.19.0.2'), false],
])('an address that %s', async (_, later, hasMoved) => {
  let addresses = TWO_NETWORKS;
  const { viewMachine } = await choose({ read: () => addresses });
  addresses = later;
  expect(viewMachine().hasMoved).toBe(hasMoved);
});

test('an address that was there from the start is no successor of a floating one', async () => {
  const fixed = { link: 'eth0', address: '10.0.0.1' };
  let addresses = [{ link: 'eth0', address: '10.0.0.9' }, fixed];
  const { announced, viewMachine } = await choose({ read: () => addresses });
  addresses = addresses.filter(({ address }) => address !== announced.host);
  expect([addresses.length, viewMachine().hasMoved]).toEqual([1, false]);
});
