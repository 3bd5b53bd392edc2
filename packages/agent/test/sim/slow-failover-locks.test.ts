import type * as api from '@konsul/client/api';
import { describe, expect, test } from 'vitest';
import { checkTerms, type Term } from '../campaign/checks/terms.js';
import { Timeline } from '../campaign/timeline.js';
import { inFederation } from '../federation/simulated-calls.js';
import { SEEDS } from './patient-leader.js';

const SYNC_MS = 1500;
const FREEZE_MS = 20_000;

describe.each(SEEDS)('with seed %i, a global lock has one holder', (seed) => {
  test.each([
    ['dc1', 'a pause'],
    ['dc2', 'a pause'],
    ['dc1', 'slow syncs'],
    ['dc2', 'slow syncs'],
  ])('while the leader of %s freezes after %s', (datacenter, cause) => {
    let leader = '';
    return inFederation(
      {
        seed,
        datacenters: ['dc1', 'dc2', 'dc3'],
        serverCount: 3,
        clientCount: 1,
        acl: false,
        world: { tracesNetwork: false },
        config: ({ isServer }) => (isServer ? 'global_data { automatic_failover = true }' : ''),
        onLog(agent, line) {
          if (agent.datacenter === datacenter && line.includes('cluster leadership acquired'))
            leader = agent.name;
        },
      },
      async ({ federation, dc1, until }) => {
        const { world, sleep } = federation;
        const nowMs = () => world.clock.nowMs();
        await until(async () => {
          const { Election } = await dc1.ok<api.FederationStatus>('GET operator/federation');
          return Election?.FailureTolerance === 1;
        });
        const terms: Term[] = [];
        const ending = new AbortController();
        const runCopy = async (name: string) => {
          const konsul = federation.agent(name).createClient();
          while (!ending.signal.aborted) {
            await konsul.lead(
              'global/job',
              async ({ signal, fencingToken }) => {
                const term = { datacenter: name, fencingToken, fromMs: nowMs(), untilMs: Infinity };
                terms.push(term);
                await new Promise((resolve) => signal.addEventListener('abort', resolve));
                term.untilMs = nowMs();
              },
              { signal: ending.signal },
            );
          }
          await konsul.close();
        };
        // The primary is dc1, and the first holder is in dc2.
        const copies = [runCopy('dc2')];
        await until(async () => terms.length === 1);
        copies.push(runCopy('dc1'), runCopy('dc3'));

        const freeze = async (durationMs: number) => {
          const name = leader;
          world.pause(name);
          await sleep(durationMs);
          world.resume(name);
        };
        const write = () => federation.agent(datacenter).request('PUT', '/v1/kv/load');
        let isSlow = true;
        const slowDown = async () => {
          while (isSlow) {
            const stalls = federation
              .namesIn(datacenter)
              .map((one) => world.disk(one).stallSyncs());
            void write().catch(() => undefined);
            await sleep(SYNC_MS);
            for (const release of stalls) release();
          }
        };
        if (cause === 'a pause') await freeze(1000);
        else copies.push(slowDown());
        await sleep(cause === 'a pause' ? 3000 : 10_000);
        await freeze(FREEZE_MS);
        await sleep(3000);
        isSlow = false;
        await until(async () => terms.some(({ untilMs }) => untilMs === Infinity));
        expect(checkTerms(terms, new Timeline())).toEqual([]);
        if (cause === 'a pause') expect(terms, 'the holder continues').toHaveLength(1);
        ending.abort();
        await Promise.all(copies);
      },
    );
  });
});
