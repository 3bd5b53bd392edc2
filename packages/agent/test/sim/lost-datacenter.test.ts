import { expect, test } from 'vitest';
import { inFederation } from '../federation/simulated-calls.js';

// Consul 1.7.3 answers SERVFAIL here, too. Resolvers would cache NXDOMAIN.
test.each([
  ['areas', 'dc1', 'dc2'],
  ['hub', 'dc3', 'dc2'],
] as const)('in %s, %s is down and %s restarts: DNS fails', async (topology, lost, here) => {
  const options = { topology, datacenters: ['dc1', 'dc2', 'dc3'] };
  await inFederation(options, async ({ federation, dc2, until }) => {
    const { world, sleep } = federation;
    const codeOf = async (datacenter: string): Promise<string> =>
      (await federation.agent(here).resolve(`web.service.${datacenter}.consul`)).code;
    world.crash(`${lost}-server1`);
    await sleep(10_000);
    world.crash(`${here}-server1`);
    world.restart(`${here}-server1`);
    await sleep(20_000);
    expect([await codeOf(lost), await codeOf('dc9')]).toEqual(['SERVFAIL', 'NXDOMAIN']);
    const { headers } = await dc2.ask(`GET kv/a?dc=${lost}`);
    expect(headers['x-konsul-error']).toBe('NO_PATH_TO_DATACENTER');
    world.restart(`${lost}-server1`);
    await until(async () => (await codeOf(lost)) === 'NXDOMAIN');
  });
});

test('a server that finds nobody in its WAN pool calls no datacenter unknown', async () => {
  await inFederation({}, async ({ federation }) => {
    const { world, sleep } = federation;
    for (const name of ['dc2-server1', 'dc1-server1']) world.crash(name);
    world.restart('dc1-server1');
    await sleep(20_000);
    for (const datacenter of ['dc2', 'dc9']) {
      const { code } = await federation.agent('dc1').resolve(`web.service.${datacenter}.consul`);
      expect(code, datacenter).toBe('SERVFAIL');
    }
  });
});
