import { seededRng, silentLogger, silentMetrics } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { clientMember } from '../../../../../test/support/pool-members.js';
import { PrunedMembers } from '../../../../cluster/gossip/pruned-members.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { silentConditions } from '../../../../telemetry/conditions.js';
import { stateSchema } from '../../../state-machine.js';
import { catalogServer } from './catalog-server.js';

test('the comparison of all segments visits a bounded number of members in each turn', async () => {
  const visited = new Set<string>();
  let mostCount = 0;
  let totalCount = 0;
  const endTurn = async (): Promise<void> => {
    mostCount = Math.max(mostCount, visited.size);
    totalCount += visited.size;
    visited.clear();
  };
  // Failed members that the catalogue lacks need no write.
  const poolOf = (segment: string) => {
    const members = Array.from({ length: 2000 }, (_, at) => {
      const member = clientMember(`${segment}-${at}`, { status: 'failed' });
      return new Proxy(member, {
        get: (target, key) => visited.add(target.name) && Reflect.get(target, key),
      });
    });
    return { members: () => members };
  };
  const clock = Object.assign(new VirtualClock(), {
    defer: (callback: () => void) => void endTurn().then(callback),
  });
  const ended = new Promise<void>((resolve) => {
    const context = {
      clock,
      rng: seededRng(1),
      logger: silentLogger,
      conditions: silentConditions,
      config: { datacenter: 'dc1', nodeName: 'leader' },
      metrics: { ...silentMetrics, sample: () => resolve() },
    };
    catalogServer({
      context,
      lan: poolOf('lan'),
      segments: new Map([['a', poolOf('a')]]),
      holder: new StateHolder(stateSchema),
      pruned: new PrunedMembers(clock),
      group: { replicated: { backupCount: 0 } },
      isBelieved: () => true,
      use: () => ({}),
    } as unknown as ServerParts).begin?.();
  });
  await ended.then(endTurn);
  expect(totalCount).toBeGreaterThanOrEqual(4000);
  expect(mostCount).toBeLessThanOrEqual(1001);
});
