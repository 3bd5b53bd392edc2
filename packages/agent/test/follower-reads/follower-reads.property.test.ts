import type { Rng } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import { expect, test } from 'vitest';
import { type SimulatedFederation, simulateFederation } from '../../src/testing/index.js';
import { counterAt, createReader, rolesIn } from './datacenter.js';

const SEED_COUNT = Math.ceil(Number(process.env['SIM_SEEDS'] ?? 1) / 100);
const FAULT_COUNT = 6;

function oneOf<Item>(rng: Rng, items: readonly Item[]): Item {
  return items[Math.floor(randomBetween(rng, 0, items.length))] as Item;
}

/** A leader that is cut off steps down after 500 ms. Until then the guide lets it answer old values. */
const STEP_DOWN_MS = 550;

interface Cut {
  readonly leader: string;
  readonly atMs: number;
}

/** No leader is paused: it would answer from its old state until it learns of its successor. */
async function injectFault(federation: SimulatedFederation, rng: Rng, cuts: Cut[]): Promise<void> {
  const { world, sleep } = federation;
  const { leader, followers } = await rolesIn(federation);
  const follower = oneOf(rng, followers).name;
  const others = federation.namesIn('dc1').filter((name) => name !== follower);
  const latency = { type: 'uniform', minMs: 20, maxMs: 150 } as const;
  const faults: readonly (() => () => void)[] = [
    () => world.partition([[follower], others]),
    () => world.block([leader.name], [follower]),
    () => world.degrade({ latency }, { from: [leader.name], to: [follower] }),
    () => world.disk(follower).stallSyncs(),
    () => {
      cuts.push({ leader: leader.name, atMs: world.clock.nowMs() });
      return world.partition([[leader.name], followers.map(({ name }) => name)]);
    },
    () => {
      world.pause(follower);
      return () => world.resume(follower);
    },
    () => {
      world.crash(leader.name);
      return () => world.restart(leader.name);
    },
  ];
  const undo = oneOf(rng, faults)();
  await sleep(randomBetween(rng, 200, 2500));
  undo();
  await sleep(1500);
}

test.each(Array.from({ length: SEED_COUNT }, (_, at) => at + 1))(
  'seed %i: a default read at any agent sees the writes and rights that were acknowledged before it',
  async (seed) => {
    const federation = await simulateFederation({
      ...{ seed, datacenters: ['dc1'], serverCount: 3, clientCount: 2 },
    });
    const { agents, sleep } = federation;
    const rng = federation.world.rng('test');
    const faults: string[] = [];
    const cuts: Cut[] = [];
    let answerCount = 0;
    let isOver = false;
    const repeat = async (pauseMs: number, step: () => Promise<void>): Promise<void> => {
      while (!isOver) {
        await step().catch(() => undefined);
        await sleep(randomBetween(rng, 0, pauseMs));
      }
    };
    await federation.run(async () => {
      let value = 0;
      let index = '1';
      let reader = await createReader(federation.agent('dc1'));
      let deleted: string | undefined;
      const doomed = new Set<string>();
      const write = async (): Promise<void> => {
        const agent = oneOf(rng, agents);
        const read = await agent.request('GET', '/v1/kv/a?consistent&raw', { timeoutMs: 500 });
        // The check-and-set keeps a write that was given up from overtaking a later one.
        const cas = read.status === 404 ? 0 : read.headers['x-consul-index'];
        const next = read.status === 404 ? 1 : Number(read.text) + 1;
        const options = { body: `${next}`, timeoutMs: 500 };
        if ((await agent.request('PUT', `/v1/kv/a?cas=${cas}`, options)).text.trim() !== 'true')
          return;
        value = next;
        await Promise.race([look(oneOf(rng, agents), ''), sleep(20)]);
      };
      const replaceToken = async (): Promise<void> => {
        const agent = oneOf(rng, agents);
        const former = reader;
        reader = await createReader(agent);
        doomed.add(former.SecretID);
        const { status } = await agent.request('DELETE', `/v1/acl/token/${former.AccessorID}`);
        if (status === 200) deleted = former.SecretID;
      };
      const look = async (agent: (typeof agents)[number], query: string): Promise<void> => {
        const least = value;
        const askedAtMs = federation.world.clock.nowMs();
        const isDeleted = deleted !== undefined && randomBetween(rng, 0, 4) < 1;
        const token = (isDeleted && deleted) || reader.SecretID;
        const asking = agent.request('GET', `/v1/kv/a?raw${query}`, { token, timeoutMs: 3000 });
        const answer = await asking.catch(() => undefined);
        if (answer === undefined || answer.status >= 500) return;
        answerCount += 1;
        const { status, text, headers } = answer;
        index = headers['x-consul-index'] ?? index;
        const seen = status === 404 ? 0 : Number(text);
        const isRight = status === 403 ? doomed.has(token) : !isDeleted && seen >= least;
        // Client agents still reach that leader. The other servers do not, and are never excused.
        const mayBeOld = cuts.some(
          ({ leader, atMs }) =>
            askedAtMs >= atMs &&
            askedAtMs < atMs + STEP_DOWN_MS &&
            (agent.name === leader || !agent.isServer),
        );
        if (!isRight && !mayBeOld)
          faults.push(`${agent.name}${query}: ${status} ${text} after ${least}`);
      };
      const loops = [
        repeat(200, write),
        repeat(1500, replaceToken),
        ...agents.map((agent) => repeat(120, () => look(agent, ''))),
        ...agents.map((agent) => repeat(300, () => look(agent, `&index=${index}&wait=300ms`))),
      ];
      for (let count = 0; count < FAULT_COUNT; count += 1) await injectFault(federation, rng, cuts);
      isOver = true;
      await Promise.all(loops);
      const { followers } = await rolesIn(federation);
      const counts = await Promise.all(
        followers.map((at) => counterAt(at, 'rpc_reads_at_follower')),
      );
      expect(Math.max(...counts)).toBeGreaterThan(0);
      expect(value).toBeGreaterThan(10);
    });
    expect(faults).toEqual([]);
    expect(answerCount).toBeGreaterThan(300);
  },
);
