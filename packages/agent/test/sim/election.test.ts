// Three applications elect a leader, while their agents and the servers fail.
import { pick, randomBetween } from '@konsul/runtime/core';
import { expect, test } from 'vitest';
import { simulateFederation } from '../../src/testing/index.js';

const SEED_COUNT = Number(process.env['SIM_SEEDS'] ?? 1);
const FAULT_COUNT = 8;

test.each(Array.from({ length: SEED_COUNT }, (_, at) => at + 1))(
  'tokens rise, and each term is aborted before the next begins: seed %i',
  async (seed) => {
    const federation = await simulateFederation({
      seed,
      datacenters: ['dc1'],
      serverCount: 3,
      clientCount: 3,
    });
    const { world, sleep, agents } = federation;
    const rng = world.rng('faults');
    const terms: { agent: string; token: number; signal: AbortSignal; overlaps: boolean }[] = [];
    const isLed = (): boolean => terms.some(({ signal }) => !signal.aborted);

    /** Begins a fault, mostly at the leader's agent. @returns the function that ends it. */
    const strike = (): (() => void) => {
      const servers = agents.filter(({ isServer }) => isServer).map(({ name }) => name);
      const leader = [terms.at(-1)?.agent ?? 'dc1-client1'];
      const names =
        pick(rng, [leader, leader, servers, servers.slice(0, 2), servers.slice(2)]) ?? [];
      const fault = pick(rng, ['crash', 'pause', 'cut']);
      if (fault === 'cut') {
        return world.partition([
          names,
          federation.namesIn('dc1').filter((name) => !names.includes(name)),
        ]);
      }
      for (const name of names) world[fault === 'crash' ? 'crash' : 'pause'](name);
      return () => {
        for (const name of names) world[fault === 'crash' ? 'restart' : 'resume'](name);
      };
    };

    await federation.run(async () => {
      const copies = agents
        .filter(({ isServer }) => !isServer)
        .map((agent) => {
          const client = agent.createClient();
          const leading = client.lead('leader', async ({ signal, fencingToken: token }) => {
            terms.push({ agent: agent.name, token, signal, overlaps: isLed() });
            await new Promise((resolve) => signal.addEventListener('abort', resolve));
          });
          return { client, leading };
        });
      for (let count = 0; count <= FAULT_COUNT; count += 1) {
        for (let seconds = 0; !isLed(); seconds += 1) {
          expect(seconds, 'seconds without a leader').toBeLessThan(120);
          await sleep(1000);
        }
        await sleep(randomBetween(rng, 0, 4000));
        if (count === FAULT_COUNT) break;
        const heal = strike();
        await sleep(randomBetween(rng, 500, 40_000));
        heal();
      }
      await Promise.all(copies.flatMap(({ client, leading }) => [client.close(), leading]));
    }, 3_600_000);

    const tokens = terms.map(({ token }) => token);
    expect(tokens.length).toBeGreaterThan(1);
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    expect(terms.filter(({ overlaps }) => overlaps)).toEqual([]);
  },
);
