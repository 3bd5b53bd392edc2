// The leader's disk fails while callers create keys. The other servers still commit those writes.
import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';

const SEED_COUNT = Number(process.env['SIM_SEEDS'] ?? 1);
/** With this seed, the flush fails while a client agent's write is on its way to the followers. */
const FIRST_SEED = 6;

test.each(Array.from({ length: SEED_COUNT }, (_, at) => at + FIRST_SEED))(
  'no write runs twice when a flush of the leader fails: seed %i',
  async (seed) => {
    const federation = await simulateFederation({
      seed,
      datacenters: ['dc1'],
      serverCount: 3,
      clientCount: 2,
      acl: false,
    });
    const { agents, world, sleep } = federation;
    const outcomes = new Set<string>();
    await federation.run(async () => {
      const address = (await federation.agent('dc1').request('GET', '/v1/status/leader')).text;
      const leader = agents.find((agent) => address.includes(`${agent.address}:`))!;
      // An agent that stops finishes its open requests, so its server port answers meanwhile.
      const callers = agents.filter((agent) => !agent.isServer || agent === leader);
      const writing = callers.flatMap((agent) =>
        [1, 2, 3].map(async (caller) => {
          for (let count = 0; count < 20; count += 1) {
            const path = `/v1/kv/${agent.name}/${caller}/${count}?cas=0`;
            const answer = await agent.request('PUT', path).catch(() => undefined);
            if (answer !== undefined)
              outcomes.add(String(answer.headers['x-konsul-error'] ?? answer.text.trim()));
          }
        }),
      );
      await sleep(20);
      world.disk(leader.name).inject({ operation: 'sync', code: 'EIO', failCount: 1 });
      await Promise.all(writing);
    });
    expect(outcomes).not.toContain('false');
    expect(outcomes).toContain('UNKNOWN_OUTCOME');
  },
);
