import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';
import { addSecondCluster } from '../support/second-cluster.js';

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
