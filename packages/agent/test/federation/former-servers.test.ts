import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { AddedMachine } from '../support/added-machine.js';
import { inFederation, type Scenario } from './simulated-calls.js';

const NAME = 'dc1-server3';
const ID = 'node_id = "11111111-2222-4333-8444-555555555555"';

/** Kills a server of dc1, and expects that both datacenters work 100 s after `then`. */
function afterKill(topology: 'wan' | 'areas', then: (s: Scenario) => Promise<void>) {
  const config = ({ name }: { name: string }): string => (name === NAME ? ID : '');
  const options = { topology, serverCount: 3, clientCount: 0, acl: false, config };
  return inFederation(options, async (scenario) => {
    const { federation, dc1, dc2 } = scenario;
    federation.world.crash(NAME, { type: 'process' });
    await then(scenario);
    await federation.sleep(100_000);
    for (const at of [dc1, dc2]) {
      const { Causes } = await at.ok<api.Explanation>('GET internal/explain/dc1');
      expect(Causes.filter(({ Cause }) => Cause !== 'no-spare-server')).toEqual([]);
      const areas = await at.ok<{ ID: string }[]>('GET operator/area');
      const path =
        topology === 'wan' ? 'agent/members?wan' : `operator/area/${areas[0]?.ID}/members`;
      const members = await at.ok<{ Name: string; Status: number | string }[]>(`GET ${path}`);
      const statuses = members.map(({ Name, Status }) => [Name === `${NAME}.dc1`, Status]);
      const [alive, left] = topology === 'wan' ? [1, 3] : ['alive', 'left'];
      expect(statuses).toEqual(statuses.map(([isFormer]) => [isFormer, isFormer ? left : alive]));
    }
  });
}

test.each(['wan', 'areas'] as const)('a server that becomes a client has left (%s)', (topology) =>
  afterKill(topology, async ({ federation, dc1 }) => {
    await federation.sleep(15_000);
    const join = `retry_join = ["${federation.agent('dc1-server1').address}"]`;
    const machine = new AddedMachine(federation, '10.1.2.1');
    await machine.start(NAME, `${ID}\n${join}\nacl { enabled = false }`);
    // Autopilot keeps three voters.
    await dc1.ok(`DELETE operator/raft/peer?address=${federation.agent(NAME).address}:8300`);
  }),
);

test.each(['', '?prune'])('a failed server has left the areas, too, after force-leave%s', (query) =>
  afterKill('areas', async ({ federation, dc1 }) => {
    await federation.sleep(30_000);
    await dc1.ok(`PUT agent/force-leave/${NAME}${query}`);
  }),
);
