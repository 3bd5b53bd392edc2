import { expect, test } from 'vitest';
import { inSites } from '../area-blocks/sites.js';
import { cure } from './operator.js';

test('a new hub works without its spokes once an operator bootstraps the federation', () =>
  inSites({ datacenters: ['dc1'] }, async (sites) => {
    await cure(sites, {
      cause: 'peers-awaited',
      at: 'dc1',
      name: 'dc1',
      steps: [
        {
          command: 'konsul datacenter federate -primary=NAME',
          at: 'dc1',
          values: { NAME: 'dc1' },
          more: ['-yes'],
        },
      ],
    });
    await sites.dc1.ok('PUT kv/global/a', 'x');
  }));

test.each(['leads', 'follows'])('a forgotten file is reported while its server %s', (role) => {
  const fileOf = (relay: string): string =>
    `primary_datacenter = ""\narea { peer_datacenter = "dc2", relay_to = ["${relay}"] }`;
  return inSites(
    { datacenters: ['dc1'], serverCount: 3, config: () => fileOf('*') },
    async (sites) => {
      const { federation, reload, until } = sites;
      const relayTo = async () => (await sites.area('dc1', 'dc2'))?.RelayTo.join();
      await until(async () => (await relayTo()) === '*');
      const leader = await sites.leaderOf('dc1');
      const [forgotten = '', other = ''] = federation
        .namesIn('dc1')
        .filter((one) => one !== leader);
      await reload(fileOf('dc3'), leader, other);
      await until(async () => (await relayTo()) === 'dc3');
      while (role === 'leads' && (await sites.leaderOf('dc1')) !== forgotten) {
        await sites.restart(await sites.leaderOf('dc1'));
        await federation.sleep(10_000);
      }
      await cure(sites, {
        cause: 'area-block-unapplied',
        at: other,
        name: 'dc1',
        says: 'the same area blocks',
        async finish() {
          expect(await relayTo()).toBe('dc3');
          expect(JSON.stringify(await sites.causes(other))).toContain(
            role === 'leads' ? 'only 1 of 3 voting servers' : 'this server does not lead',
          );
          await reload(fileOf('dc3'), forgotten);
          // The restart at the end of the cure must find the new files.
          await sites.restart(...federation.namesIn('dc1'));
        },
      });
    },
  );
});
