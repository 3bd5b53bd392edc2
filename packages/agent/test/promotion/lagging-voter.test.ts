import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { withElections } from './elected-federation.js';

const datacenters = ['dc1', 'dc2', 'dc3', 'dc4', 'dc5'];
const latency = { type: 'uniform', minMs: 25, maxMs: 26 } as const;

test.each([2, 3])('a voter on a thin link is not elected, seed %i', (seed) =>
  withElections({ seed, datacenters, latency }, async ({ federation, dc1, crash, primaryOf }) => {
    const { world, namesIn, sleep } = federation;
    const [thin, others] = [namesIn('dc2'), namesIn('dc1', 'dc3', 'dc4', 'dc5')];
    const link = { latency, bandwidthBytesPerMs: 256 / 8 };
    world.degrade(link, { from: thin, to: others });
    world.degrade(link, { from: others, to: thin });
    const rng = seededRng(seed);
    for (const key of ['a', 'b']) {
      const body = new Uint8Array(new Uint32Array(100_000).map(() => rng.uint32()).buffer);
      await federation.agent(dc1.name).request('PUT', `/v1/kv/global/${key}`, { body });
    }
    await sleep(2_000);
    crash('dc1');
    const crashedAtMs = world.clock.nowMs();
    expect(await primaryOf(...datacenters.slice(1))).not.toBe('dc2');
    expect(world.clock.nowMs() - crashedAtMs).toBeLessThan(6_500);
  }),
);
