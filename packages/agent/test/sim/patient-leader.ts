import { expect } from 'vitest';
import type { ApiAnswer, SimulatedAgent, SimulatedFederation } from '../../src/testing/index.js';
import { simulateFederation } from '../../src/testing/index.js';
import { behindBalancer } from '../agentless/balanced-calls.js';
import { type Roles, requireOk, rolesIn } from '../follower-reads/datacenter.js';

/** Each of these writes doubles the timeouts, so the leader keeps its role for 4 s without a quorum. */
const SLOW_WRITES_MS = [400, 700, 1200];

/** With fixed timeouts, a leader steps down 500 ms after its last quorum, at its next heartbeat. */
export const STEP_DOWN_MS = 550;

export const SEEDS: readonly number[] = Array.from(
  { length: Number(process.env['SIM_SEEDS'] ?? 1) },
  (_, at) => at + 1,
);

export interface PatientLeader extends SimulatedFederation, Roles {
  readonly client: SimulatedAgent;
  /** The leader's log since its disk became slow. */
  readonly log: readonly string[];
  nowMs(): number;
}

/** Sends a request such as `PUT kv/a`. */
export function ask(agent: SimulatedAgent, line: string, body?: unknown): Promise<ApiAnswer> {
  const [method = '', path = ''] = line.split(' ');
  return agent.request(method, `/v1/${path}`, { body });
}

export async function ok(agent: SimulatedAgent, line: string, body?: unknown): Promise<ApiAnswer> {
  return requireOk(await ask(agent, line, body));
}

/** Runs a test with a leader whose timeouts have backed off, and followers whose timeouts have not. */
export async function withPatientLeader(
  options: { readonly seed: number; readonly serverCount?: number },
  play: (scene: PatientLeader) => Promise<void>,
): Promise<void> {
  const log: string[] = [];
  let watched = '';
  const federation = await simulateFederation({
    serverCount: 3,
    ...options,
    datacenters: ['dc1'],
    clientCount: 1,
    acl: false,
    config: behindBalancer,
    world: { tracesNetwork: false },
    onLog: ({ name }, line) => name === watched && log.push(line),
  });
  const { world, sleep } = federation;
  await federation.run(async () => {
    const roles = await rolesIn(federation);
    watched = roles.leader.name;
    for (const durationMs of SLOW_WRITES_MS) {
      const release = world.disk(watched).stallSyncs();
      const write = ok(roles.leader, 'PUT kv/key', 'old');
      await sleep(durationMs);
      release();
      await write;
    }
    await sleep(1000 + (world.rng('phase').uint32() % 500));
    expect(log.join('\n')).toContain('electionTimeoutMs=4000');
    expect(log.join('\n'), 'a slow disk alone causes no doubt').not.toContain('hears no quorum');
    const client = federation.agent('dc1');
    await play({ ...federation, ...roles, client, log, nowMs: () => world.clock.nowMs() });
  });
}

/** Cuts the leader off from the majority, together with a follower and the client agent. */
export function cutOff({
  world,
  leader,
  followers: [follower, ...majority],
  client,
}: PatientLeader): void {
  const sides = [[leader, follower, client], majority];
  world.partition(sides.map((side) => side.map(({ name }) => name)));
}

/**
 * Lets the others replace the leader while their earlier answers still arrive: first the bytes to it
 * are delayed, and then those from it. One follower and the client agent stay near it.
 */
export async function replaceUnnoticed(scene: PatientLeader): Promise<void> {
  const { world, leader, followers, client, sleep } = scene;
  const [follower, ...majority] = followers.map(({ name }) => name);
  const near = [leader.name, follower as string, client.name];
  const slow = { latency: { type: 'uniform', minMs: 2000, maxMs: 2000 } } as const;
  world.degrade(slow, { from: majority, to: near });
  await sleep(2600);
  world.degrade(slow, { from: near, to: majority });
}

type Stats = Record<'consul' | 'raft', Record<string, string>>;

export async function statsOf(agent: SimulatedAgent): Promise<Stats> {
  return (await ok(agent, 'GET agent/self')).json<{ Stats: Stats }>().Stats;
}
