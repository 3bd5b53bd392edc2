import { seededRng, silentLogger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, test } from 'vitest';
import { createNetworkTransport, createSwim, Keyring, type SwimOptions } from '../index.js';
import { askSeeds } from './seeds.js';

const key = new Uint8Array(16);
const transport = createNetworkTransport({ host: '127.0.0.1', port: 0 });
const seeded = (options: Partial<SwimOptions>) => () =>
  createSwim({ name: 'a', seeds: ['pool.example'], ...options });

test.each<Partial<SwimOptions>>([
  {},
  { transport },
  { wire: { label: '' } },
  { wire: { keyring: new Keyring([]) } },
  { wire: { keyring: key, verifyIncoming: false } },
])('seeds are refused if nothing keeps other clusters out (%#)', (options) => {
  expect(seeded(options)).toThrow('seeds needs a label, a keyring or a TLS transport');
});

test.each<Partial<SwimOptions>>([
  { wire: { label: 'pool' } },
  { wire: { keyring: key } },
  { transport: { ...transport, isAuthenticated: true } },
  { seeds: [], wire: { label: '' } },
])('seeds are accepted with a label, a key or TLS (%#)', (options) => {
  expect(seeded(options)).not.toThrow();
});

test('a seed that is no address is refused', () => {
  const options = { seeds: ['http://pool:1'], wire: { label: 'pool' } };
  expect(seeded(options)).toThrow('seeds: "http://pool:1" is not a host with a port');
});

test('a load balancer is joined in every tenth round, and a known member never', async () => {
  const clock = new ManualClock();
  const joined: string[] = [];
  let roundCount = 0;
  const lookup = async () => {
    roundCount += 1;
    return ['10.0.0.9', 'FD00:0::1'];
  };
  askSeeds({
    options: { seeds: ['pool'], lookup },
    defaultPort: 7_946,
    liveCount: () => 2,
    isLiveAt: ({ host }) => host === 'fd00::1',
    join: async (peers) => {
      joined.push(...peers.map(({ host }) => `${host} in round ${roundCount}`));
      return [];
    },
    signals: [],
    clock,
    rng: seededRng(1),
    logger: silentLogger,
  });
  for (let step = 0; step < 15; step += 1) {
    await new Promise(setImmediate);
    clock.advanceBy(11_000);
  }
  expect(joined).toEqual(['10.0.0.9 in round 1', '10.0.0.9 in round 11']);
});
