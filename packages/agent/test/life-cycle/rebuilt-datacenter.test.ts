import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';
import { addSecondCluster } from '../support/second-cluster.js';

test('during the check, explain advises to wait, and a request for an unknown datacenter fails', async () => {
  const options = { seed: 1, datacenters: ['dc1', 'dc2'], topology: 'wan', acl: false } as const;
  const federation = await simulateFederation(options);
  await federation.run(async () => {
    federation.world.crash('dc2-server1');
    await federation.sleep(60_000);
    const rebuilt = await addSecondCluster(federation, options, { datacenter: 'dc2' });
    await federation.sleep(3000);
    expect((await rebuilt.request('GET', '/v1/kv/a?dc=typo')).text).toContain('No path to');
    // If that request had waited, the check would be over.
    const { text } = await rebuilt.request('GET', '/v1/internal/explain/dc1');
    expect(text).toContain('ask again in 20 s before you admit a cluster');
  });
});

const SEEDS = Array.from({ length: 8 }, (_, at) => at + 1);

test.each(SEEDS)(
  'the requests of a rebuilt datacenter wait for its admission (seed %i)',
  async (seed) => {
    const datacenters = ['dc1', 'dc2'];
    const options = { seed, datacenters, topology: 'wan', acl: (seed & 1) === 0 } as const;
    const [datacenter, other] = seed & 2 ? (['dc1', 'dc2'] as const) : (['dc2', 'dc1'] as const);
    const federation = await simulateFederation(options);
    const { world, sleep } = federation;
    await federation.run(async () => {
      world.crash(federation.agent(datacenter).name);
      await sleep(60_000);
      const isNamesake = (seed & 4) === 0;
      const rebuilt = await addSecondCluster(federation, options, { datacenter, isNamesake });
      await sleep(200);
      const writes = [];
      for (let count = 0; count < 40; count += 1) {
        // With `cas=0`, a write that ran twice would return false.
        writes.push(rebuilt.request('PUT', `/v1/kv/key-${count}?cas=0&dc=${other}`));
        await sleep(250);
      }
      const answers = (await Promise.all(writes)).map(({ text }) => text.trim());
      expect([...new Set(answers)]).toEqual(['true']);
    });
  },
);
