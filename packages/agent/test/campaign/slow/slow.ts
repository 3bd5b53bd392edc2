// One datacenter whose Raft timeouts back off: its disks are slow, and its servers pause, are cut off, and get slow links.
import { pick, seededRng } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';
import type { Fault } from '@konsul/simulation';
import { type SimulatedAgent, simulateFederation } from '../../../src/testing/index.js';
import { Client } from '../client.js';
import { inflict } from '../faults.js';
import { describeViolations } from '../report.js';
import type { RunResult } from '../run-script.js';
import { BrokenPromise, chooser, StoryRun } from '../story-run.js';
import { Timeline } from '../timeline.js';
import type { WorkloadContext } from '../workload.js';
import { localKeys } from '../workloads/local-keys.js';
import { sessions } from '../workloads/sessions.js';
import { defaultReads } from './default-reads.js';

const TROUBLES = ['pause', 'cut', 'cut', 'cut with a follower', 'stall', 'crash'] as const;
/** The longest time that a sync takes. The shortest is half of it. */
const SYNCS_MS = [3, 100, 300, 800, 1500] as const;
/** The longest election timeout. The checks of the workloads allow only for the configured one. */
const BACKOFF_LIMIT_MS = 10_000;

interface Episode {
  readonly trouble: (typeof TROUBLES)[number];
  readonly hitsLeader: boolean;
  readonly durationMs: number;
  readonly restMs: number;
}

export interface SlowStory {
  readonly seed: number;
  readonly serverCount: number;
  readonly syncMs: number;
  readonly hasSession: boolean;
  readonly episodes: readonly Episode[];
  /** At the end, the leader's link takes this long in each direction; 0: it stays fast. */
  readonly linkDelayMs: number;
}

export function drawSlow(seed: number): SlowStory {
  const oneOf = chooser(seededRng(seed));
  const syncMs = oneOf(...SYNCS_MS);
  const episodes = Array.from({ length: 3 }, () => ({
    trouble: oneOf(...TROUBLES),
    hitsLeader: oneOf(true, true, true, false),
    durationMs: oneOf(700, 1500, 3000) + oneOf(0, 6 * syncMs),
    restMs: oneOf(100, 1000) + oneOf(0, 4 * syncMs),
  }));
  const serverCount = oneOf(3, 3, 3, 5);
  const linkDelayMs = oneOf(0, 300, 2000);
  return { seed, serverCount, syncMs, hasSession: seed % 4 === 0, episodes, linkDelayMs };
}

export async function playSlow(
  story: SlowStory,
  onLine?: (line: string) => void,
): Promise<RunResult> {
  const { seed, serverCount, syncMs, episodes } = story;
  let leader = 'dc1-server1';
  let doubtCount = 0;
  const backedOff = new Set<string>();
  const resumes: number[] = [];
  const federation = await simulateFederation({
    seed,
    serverCount,
    acl: false,
    datacenters: ['dc1'],
    topology: 'areas',
    world: {
      tracesNetwork: false,
      disk: { syncLatency: { type: 'uniform', minMs: syncMs / 2, maxMs: syncMs } },
    },
    onLog({ name }, line) {
      onLine?.(`${name} ${line}`);
      if (line.includes('cluster leadership acquired')) leader = name;
      if (line.includes('hears no quorum')) doubtCount += 1;
      if (line.includes('Raft waits longer')) backedOff.add(name);
    },
  });
  const run = new StoryRun(federation);
  const { agents, sleep } = federation;
  const rng = federation.world.rng('slow');
  const recovery = { end: (): void => {} };
  let isOver = false;
  const context: WorkloadContext = {
    federation,
    datacenters: federation.datacenters,
    rng,
    timeline: new Timeline(),
    recovered: new Promise((resolve) => {
      recovery.end = resolve;
    }),
    client(name, place) {
      const agent = agents.find((one) => one.name === place) ?? pick(rng, agents);
      return new Client(federation, name, agent as SimulatedAgent, (_, line) => onLine?.(line));
    },
    nowMs: () => run.nowMs,
    isOver: () => isOver,
    sleep: (minMs, maxMs = minMs) => sleep(randomBetween(rng, minMs, maxMs)),
    count(name, amount = 1) {
      run.counts[name] = (run.counts[name] ?? 0) + amount;
    },
  };
  const disturb = async (): Promise<void> => {
    await sleep(500 + 2 * syncMs);
    for (const episode of episodes) {
      const fault = faultOf(episode, leader, context);
      if (fault.type === 'crash') backedOff.delete(fault.node);
      if (fault.type === 'pause' && !backedOff.has(fault.node))
        resumes.push(run.nowMs + episode.durationMs);
      await inflict(context, fault, episode.durationMs);
      await sleep(episode.restMs);
    }
    if (story.linkDelayMs > 0) await slowLink(context, leader, story.linkDelayMs);
    isOver = true;
    for (const agent of agents) {
      await run.until('the datacenter recovers by itself', () =>
        run.ask(agent, 'GET catalog/nodes?consistent'),
      );
    }
    for (const one of context.timeline.disturbances) one.untilMs += BACKOFF_LIMIT_MS;
    recovery.end();
  };
  return await run.play(story, async () => {
    const workloads = [localKeys, defaultReads(resumes), ...(story.hasSession ? [sessions] : [])];
    const [, ...checks] = await Promise.all([
      disturb(),
      ...workloads.map((workload) => workload.run(context)),
    ]);
    context.count('doubts of a leader', doubtCount);
    for (const check of checks) {
      const [broken] = await check({ keys: new Map(), setAside: [] });
      if (broken !== undefined)
        throw new BrokenPromise(broken.promise, describeViolations([broken]));
    }
    const ended = agents.find(({ exits }) => exits.length > 0);
    if (ended !== undefined) throw new BrokenPromise('no agent fails', JSON.stringify(ended.exits));
  });
}

/**
 * Raises a server's timeouts, and delays first the bytes to it, and then those from it. So it can be
 * replaced while earlier answers still arrive.
 */
async function slowLink(context: WorkloadContext, node: string, delayMs: number): Promise<void> {
  for (const stallMs of [700, 1000, 1500]) {
    await inflict(context, { type: 'slow-disk', node }, stallMs);
    await context.sleep(100);
  }
  const others = context.federation.namesIn('dc1').filter((name) => name !== node);
  const link = { latency: { type: 'uniform', minMs: delayMs, maxMs: delayMs } } as const;
  const [aloneMs, bothMs] = [delayMs + 600, 5000];
  await Promise.all([
    inflict(context, { type: 'links', from: others, to: node, link }, aloneMs + bothMs),
    context
      .sleep(aloneMs)
      .then(() => inflict(context, { type: 'links', from: node, to: others, link }, bothMs)),
  ]);
}

function faultOf(
  { trouble, hitsLeader }: Episode,
  leader: string,
  context: WorkloadContext,
): Fault {
  const names = context.federation.namesIn('dc1');
  const follower = pick(
    context.rng,
    names.filter((name) => name !== leader),
  ) as string;
  const node = hitsLeader ? leader : follower;
  if (trouble === 'pause') return { type: 'pause', node };
  if (trouble === 'stall') return { type: 'slow-disk', node };
  if (trouble === 'crash') return { type: 'crash', node, how: 'power' };
  const side = trouble === 'cut' ? [node] : [leader, follower];
  return { type: 'partition', groups: [side, names.filter((name) => !side.includes(name))] };
}
