import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { type SimulatedAgent, simulateFederation } from '../../src/testing/index.js';
import { addSecondCluster } from '../support/second-cluster.js';

test.each([
  ['its own federation', 'dc2'],
  ['no federation', ''],
])('a lone primary awaits a peer with %s only until they meet', async (_, primary) => {
  const options = { seed: 1, datacenters: ['dc1'], topology: 'areas' } as const;
  const federation = await simulateFederation(options);
  const dc1 = federation.agent('dc1');
  const hcl = `primary_datacenter = "${primary}"`;
  const dc2 = await addSecondCluster(federation, options, { datacenter: 'dc2', hcl });
  const createArea = async (at: SimulatedAgent, body: object) =>
    expect(await at.request('POST', '/v1/operator/area', { body })).toMatchObject({
      status: 200,
    });
  const unanswered = async () =>
    (await dc1.request('GET', '/v1/operator/federation')).json<api.FederationStatus>().Unanswered;
  await federation.run(async () => {
    await createArea(dc1, { PeerDatacenter: 'dc2', RetryJoin: [dc2.address] });
    await createArea(dc1, { PeerDatacenter: 'future' });
    await federation.sleep(12_000);
    expect(await unanswered()).toEqual(['dc2']);
    await createArea(dc2, { PeerDatacenter: 'dc1', RetryJoin: [dc1.address] });
    await federation.sleep(10_000);
    expect(await unanswered()).toBeUndefined();
  });
});
