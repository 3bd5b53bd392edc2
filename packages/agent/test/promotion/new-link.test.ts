import { assert, expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';
import { addSecondCluster } from '../support/second-cluster.js';

test.each([1, 2, 3, 4, 5, 6])(
  'a datacenter can federate before the other leader has heard of their link (seed %d)',
  async (seed) => {
    const options = { seed, datacenters: ['dc1'], topology: 'areas', acl: false } as const;
    const federation = await simulateFederation({ ...options, serverCount: 3 });
    const hcl = 'primary_datacenter = ""';
    const dc2 = await addSecondCluster(federation, options, { datacenter: 'dc2', hcl });
    const servers = federation.namesIn('dc1').map((name) => federation.agent(name));
    await federation.run(async () => {
      await federation.sleep(5000);
      const leader = (
        await federation.agent('dc1').request('GET', '/v1/status/leader')
      ).json<string>();
      const follower = servers.find(({ address }) => !leader.startsWith(`${address}:`));
      assert(follower);
      await follower.request('POST', '/v1/operator/area', { body: { PeerDatacenter: 'dc2' } });
      const area = await dc2.request('POST', '/v1/operator/area', {
        body: { PeerDatacenter: 'dc1' },
      });
      await federation.sleep(1000 + 37 * seed);
      const { ID: id } = area.json<{ ID: string }>();
      await dc2.request('PUT', `/v1/operator/area/${id}/join`, { body: [follower.address] });
      const preview = await dc2.request('GET', '/v1/operator/federation/preview?name=dc1');
      expect(preview.status, preview.text).toBe(200);
    });
  },
);
