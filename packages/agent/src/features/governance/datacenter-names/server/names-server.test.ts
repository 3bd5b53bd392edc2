import type * as api from '@konsul/client/api';
import { createConnectionPool } from '@konsul/rpc';
import type { SimulatedHost } from '@konsul/simulation';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addSecondCluster } from '../../../../../test/support/second-cluster.js';
import { askServer } from '../../../../cluster/ask-server.js';
import { simulateFederation } from '../../../../testing/index.js';
import { federationCall } from '../../../global/federation/endpoints.js';
import { RecordExchange } from './record-exchange.js';

const COPY_ID = '11111111-2222-4333-8444-555555555555';

test('an idle link carries no records, and a receiver refuses a duplicate until it is admitted', async () => {
  const exchanges = vi.spyOn(RecordExchange.prototype, 'answer');
  onTestFinished(() => exchanges.mockRestore());
  const options = { seed: 1, datacenters: ['dc1', 'dc2'], acl: false };
  const federation = await simulateFederation(options);
  const { world, sleep } = federation;
  const dc1 = federation.agent('dc1');
  await federation.run(async () => {
    const { clock, rng, network } = await new Promise<SimulatedHost>((resolve) => {
      world.addNode('stranger', resolve, { address: '10.9.0.1' });
    });
    /** Calls like a server that does not hold itself back. */
    const errorFor = (nodeId: string): Promise<string> => {
      const identity = { datacenter: 'dc2', nodeName: 'stranger', nodeId };
      const pool = createConnectionPool({ identity, clock, rng, network });
      const question = { request: { from: 'dc2', message: new Uint8Array() }, timeoutMs: 1000 };
      const peer = { host: dc1.address, port: 8300 };
      return askServer(pool, peer, federationCall, question).then(() => '', String);
    };
    await sleep(6000);
    expect(exchanges).toHaveBeenCalled();
    exchanges.mockClear();
    await sleep(6000);
    expect(exchanges).not.toHaveBeenCalled();
    expect(await errorFor(COPY_ID)).toContain('gossip has yet to tell which cluster');

    await addSecondCluster(federation, options, {
      datacenter: 'dc2',
      hcl: `node_id = "${COPY_ID}"`,
    });
    await sleep(2000);
    world.crash('dc2-server1');
    world.crash('dc2-copy1');
    world.crash(dc1.name);
    world.restart(dc1.name);
    await sleep(1000);
    expect(await errorFor(COPY_ID)).toContain('10.200.0.1:8300 is a duplicate');

    const all = (await dc1.request('GET', '/v1/operator/clusters')).json<api.DatacenterCluster[]>();
    await dc1.request('PUT', `/v1/operator/clusters/admit?name=dc2&cluster=${all.at(-1)?.ID}`);
    expect(await errorFor(COPY_ID)).not.toMatch(/several clusters|gossip has yet/);
    expect(await errorFor('unknown')).toContain('was rejected by an operator');
  });
});
