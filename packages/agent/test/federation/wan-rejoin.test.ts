import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';

test('a server that reached only its own WAN address at its start keeps trying the others', async () => {
  const federation = await simulateFederation({ seed: 1, datacenters: ['dc1', 'dc2'] });
  const { world, sleep } = federation;
  const status = await federation.run(async () => {
    world.crash('dc2-server1');
    await world.disk('dc2-server1').remove('/data/serf/remote.snapshot');
    const heal = world.partition([['dc1-server1'], ['dc2-server1']]);
    world.restart('dc2-server1');
    // The first join gives up on dc1 after 30 s. An attempt that began before the heal would wait as long.
    await sleep(30_500);
    heal();
    // Too short for the attempts of dc1 to heal the link instead.
    await sleep(3000);
    return (await federation.agent('dc2').request('GET', '/v1/catalog/nodes?dc=dc1')).status;
  });
  expect(status).toBe(200);
});
