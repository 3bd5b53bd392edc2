import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../src/config.js';
import { command } from './key-value-machine.js';
import { VirtualCluster } from './virtual-cluster.js';

const QUIET_MS = 5_000;

async function quietGroup(seed: number) {
  const cluster = new VirtualCluster({ quietIntervalMs: QUIET_MS }, seed);
  const leader = await cluster.found(['a', 'b', 'c']);
  const followers = [...cluster.servers.values()].filter((one) => one !== leader);
  const learner = cluster.add('d');
  await cluster.until(learner.raft.start());
  await cluster.until(leader.raft.barrier());
  await cluster.until(leader.raft.addLearner({ id: 'd', address: 'd:1' }));
  const quietCount = () =>
    [...cluster.servers.values()].filter(({ raft }) => raft.status().isQuiet).length;
  await cluster.eventually(() => quietCount() === 4);
  await cluster.pass(1_000);
  return { cluster, leader, followers, learner, quietCount };
}

describe.each([1, 20, 300])('a quiet group, seed %i', (seed) => {
  it('stays quiet with its leader, and wakes for a command', async () => {
    const { cluster, leader, learner, quietCount } = await quietGroup(seed);
    const changes: unknown[] = [];
    for (const { raft } of cluster.servers.values())
      raft.on('quiet-changed', (change) => changes.push(change));
    await cluster.pass(10 * QUIET_MS);
    expect(changes).toEqual([]);
    expect(learner.raft.status().awakeMs).toBe(0);
    expect(learner.raft.status().leaderContactMs).toBeCloseTo(1_000);
    await cluster.until(leader.raft.propose(command('k', 'v')));
    expect(quietCount()).toBe(0);
  });

  it('replaces a dead leader before the next heartbeat is due, if a learner wakes it', async () => {
    const { cluster, leader, followers, learner } = await quietGroup(seed);
    await cluster.until(leader.raft.stop());
    learner.raft.wake();
    await cluster.pass(1_000);
    expect(followers.map(({ raft }) => raft.status().role)).toContain('leader');
  });

  it('replaces a dead leader without a request, and stays awake while it is missing', async () => {
    const { cluster, leader, followers, quietCount } = await quietGroup(seed);
    await cluster.until(leader.raft.stop());
    await cluster.pass(QUIET_MS);
    expect(followers.map(({ raft }) => raft.status().role)).toContain('leader');
    await cluster.pass(2 * QUIET_MS);
    expect(quietCount()).toBe(0);
  });

  it('hands its leadership over', async () => {
    const { cluster, leader, followers } = await quietGroup(seed);
    await cluster.until(leader.raft.transferLeadership(followers[0]?.id));
    expect((await cluster.leader()).id).toBe(followers[0]?.id);
  });
});

it.each([
  [{ quietIntervalMs: 50 }, 'more than heartbeatIntervalMs'],
  [{ disconnectTimeoutMs: 50 }, 'more than heartbeatIntervalMs'],
  [{ disconnectTimeoutMs: 60, leaseClockRatioMax: 1.1 }, 'a lease needs'],
])('%j is refused', (config, text) => {
  expect(() => resolveConfig(config)).toThrow(text);
});
