// A log that is being filled passes through old configurations, in which its server may be a quorum.
import { seededRng } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import {
  createFileSnapshotStore,
  createWalLogStore,
  type RaftServer,
  recoverCluster,
} from '../../src/index.js';
import { EmptiedGroup, type EmptiedGroupOptions } from '../node/emptied-group.js';
import { command } from '../node/key-value-machine.js';
import { named } from '../node/stream-group.js';

const SEEDS = [1, 2, 3];

/** The server `a` has bootstrapped the group alone, and has lost its disk. Its new log ends in that time. */
async function halfFilled(options: EmptiedGroupOptions) {
  const group = await new EmptiedGroup({ isGrown: true, ...options }).begin();
  await group.world.complete(group.raft('a').transferLeadership('b'));
  await group.write();
  const release = group.holdFilling('a', 2);
  group.empty('a');
  await group.pass(2000);
  expect(group.raft('a').configuration().voters).toEqual(named('a'));
  return { group, release };
}

function restart(group: EmptiedGroup, id: string, type: 'power' | 'process' = 'power') {
  group.world.crash(id, { type });
  group.world.restart(id);
}

function termsLedBy(group: EmptiedGroup, name: string) {
  return [...group.leaders].filter(([, names]) => names.has(name)).map(([term]) => term);
}

async function expectWhole(group: EmptiedGroup) {
  expect(await group.write()).toBe(true);
  const missing = () => group.ids.flatMap((id) => group.missingAt(id));
  await group.world.runUntilAsync(() => missing().length === 0, 30_000);
  expect(missing()).toEqual([]);
}

test.each(SEEDS)(
  'a server that restarts while it is filled does not lead (seed %i)',
  async (seed) => {
    const { group, release } = await halfFilled({ seed, size: 3 });
    const heal = group.world.partition([['a'], ['b', 'c']]);
    restart(group, 'a');
    await group.pass(6000);
    expect(termsLedBy(group, 'a1')).toEqual([]);
    expect(group.raft('a').status().lacksCommittedEntries).toBe(true);
    expect(group.takeLines('a')).toContainEqual(
      expect.objectContaining({ reason: 'log-incomplete' }),
    );
    heal();
    release();
    await expectWhole(group);

    restart(group, 'a');
    await group.pass(2000);
    await group.world.complete(group.raft(group.roles()[0]).transferLeadership('a'));
    await expectWhole(group);
  },
);

test.each(SEEDS)('it declines to succeed a leader whose disk stalls (seed %i)', async (seed) => {
  const { group, release } = await halfFilled({ seed, size: 2 });
  const resume = group.world.disk('b').stallSyncs();
  group.propose('b');
  await group.pass(10_000);
  expect(group.raft('b').status().role).not.toBe('leader');
  expect(termsLedBy(group, 'a1')).toEqual([]);
  resume();
  release();
  await expectWhole(group);
});

test.each(SEEDS)(
  'it does not trust the commit index of a leader that has lost power (seed %i)',
  async (seed) => {
    const group = new EmptiedGroup({ seed, size: 2 });
    group.add('a', named('a'));
    group.add('b');
    await group.write();
    const learner = { id: 'b', address: 'b' };
    await group.world.complete(group.raft('a').addLearner(learner));
    await group.pass(2000);
    // The command follows the promotion at once, so `b` writes it before it hears of that commit.
    group.raft('a').on('configuration-changed', ({ configuration }) => {
      if (configuration.voters.length === 2) group.propose('a');
    });
    group
      .raft('a')
      .addVoter(learner)
      .catch(() => undefined);
    await group.world.runUntilAsync(() => group.acknowledged.length === 2, 1000);
    const promotedAt = group.raft('a').status().configurationIndex;
    const release = group.holdFilling('a', promotedAt - 1);
    restart(group, 'b');
    group.empty('a');
    await group.pass(3000);
    expect(group.raft('b').status().commitIndex).toBeLessThan(promotedAt);
    expect(group.raft('a').status().lastIndex).toBe(promotedAt - 1);

    const heal = group.world.partition([['a'], ['b']]);
    await group.pass(3000);
    restart(group, 'a');
    await group.pass(3000);
    expect(termsLedBy(group, 'a1')).toEqual([]);
    heal();
    release();
    await expectWhole(group);
  },
);

test.each(SEEDS)(
  'it does not trust a snapshot that ends at such a commit index (seed %i)',
  async (seed) => {
    const group = new EmptiedGroup({ seed, size: 2, config: { trailingEntries: 0 } });
    group.add('a', named('a'));
    group.add('b');
    await group.write();
    const learner = { id: 'b', address: 'b' };
    await group.world.complete(group.raft('a').addLearner(learner));
    await group.pass(2000);
    group.raft('a').on('configuration-changed', ({ configuration }) => {
      if (configuration.voters.length === 2) group.propose('a');
    });
    group
      .raft('a')
      .addVoter(learner)
      .catch(() => undefined);
    await group.world.runUntilAsync(() => group.acknowledged.length === 2, 1000);
    const release = group.holdFilling('a', 0);
    restart(group, 'b');
    group.loseDisks('a');
    await group.pass(1000);
    await group.world.complete(group.raft('b').takeSnapshot());
    group.world.restart('a');
    const hasSnapshot = () => group.raft('a')?.status().lastIndex > 0;
    expect(await group.world.runUntilAsync(hasSnapshot, 30_000)).toBe(true);

    const heal = group.world.partition([['a'], ['b']]);
    const { lastIndex, configuration } = group.raft('a').status();
    expect(configuration.voters).toEqual(named('a'));
    expect(group.raft('b').status().commitIndex).toBe(lastIndex);
    await group.pass(3000);
    restart(group, 'a');
    await group.pass(3000);
    expect(termsLedBy(group, 'a1')).toEqual([]);
    heal();
    release();
    await expectWhole(group);
  },
);

test('it does not take an old snapshot for the whole log', async () => {
  const group = new EmptiedGroup({ size: 3, config: { trailingEntries: 0 } });
  group.add('a', named('a'));
  for (const id of ['b', 'c']) group.add(id);
  await group.write();
  await group.world.complete(group.raft('a').takeSnapshot());
  for (const server of named('b', 'c'))
    await group.world.complete(group.raft('a').addVoter(server));
  await group.world.complete(group.raft('a').transferLeadership('b'));
  await group.pass(2000);
  const release = group.holdFilling('a', 0);
  group.empty('a');
  // The restart forgets the commit index in the leader's probe.
  const isOffered = () =>
    group
      .raft('b')
      .status()
      .peers.some(({ state }) => state === 'snapshot');
  expect(await group.world.runUntilAsync(isOffered, 5000)).toBe(true);
  restart(group, 'a', 'process');
  const hasSnapshot = () => group.raft('a')?.status().snapshotIndex > 0;
  expect(
    await group.world.runUntilAsync(() => group.raft('a')?.status().lastIndex > 0, 30_000),
  ).toBe(true);
  const heal = group.world.partition([['a'], ['b', 'c']]);
  await group.pass(3000);
  expect(hasSnapshot()).toBe(true);
  expect(group.raft('a').configuration().voters).toEqual(named('a'));
  expect(termsLedBy(group, 'a1')).toEqual([]);
  heal();
  release();
  await expectWhole(group);
});

test('it may lead if its first snapshot is the whole log, also after a restart', async () => {
  const config = { trailingEntries: 0, laggingEntriesMax: 0 };
  const group = await new EmptiedGroup({ size: 3, config }).begin();
  const [leader, filled] = group.roles();
  const release = group.holdFilling(filled, 0);
  group.empty(filled);
  await group.pass(2000);
  await group.world.complete(group.raft(leader).takeSnapshot());
  const { lastIndex } = group.raft(leader).status();
  // The restart forgets the commit index in the leader's probe.
  const isOffered = () =>
    group
      .raft(leader)
      .status()
      .peers.some(({ state }) => state === 'snapshot');
  expect(await group.world.runUntilAsync(isOffered, 5000)).toBe(true);
  restart(group, filled, 'process');
  const status = () => group.raft(filled)?.status();
  expect(await group.world.runUntilAsync(() => status()?.lastIndex > 0, 30_000)).toBe(true);
  expect(status()).toMatchObject({ lastIndex, lacksCommittedEntries: true });
  release();
  await group.pass(3000);
  expect(status()).toMatchObject({ lastIndex, lacksCommittedEntries: false });

  group.world.partition([[filled], group.ids.filter((id) => id !== filled)]);
  restart(group, filled);
  await group.pass(1000);
  expect(status()).toMatchObject({ lastIndex, lacksCommittedEntries: false });
});

test('it stops if it cannot save how far its log must reach', async () => {
  const group = await new EmptiedGroup({ size: 3, isGrown: true }).begin();
  group.failsToSave.add('a');
  group.holdFilling('a', 2);
  group.empty('a');
  await group.pass(5000);
  expect(group.raft('a').status().isRunning).toBe(false);
  group.failsToSave.clear();
  const heal = group.world.partition([['a'], ['b', 'c']]);
  restart(group, 'a');
  await group.pass(3000);
  expect(group.raft('a').status()).toMatchObject({ lastIndex: 0, role: 'follower' });
  heal();
});

test('the leader lists a voter as emptied until that has caught up', async () => {
  const { group, release } = await halfFilled({ size: 3 });
  expect(group.raft('b').status()).toMatchObject({ emptiedVoters: [], fillingVoters: ['a'] });
  release();
  await group.pass(2000);
  expect(group.ids.flatMap((id) => group.raft(id).status().fillingVoters)).toEqual([]);
});

function recover(group: EmptiedGroup, id: string, voters: readonly string[]) {
  group.world.crash(id);
  const owner = { clusterId: 'test', nodeId: id, disk: group.world.disk(id).session() };
  const recovery = recoverCluster({
    id,
    logStore: createWalLogStore({ ...owner, directory: '/log', segmentBytes: 8192 }),
    snapshotStore: createFileSnapshotStore({ ...owner, directory: '/snapshots' }),
    configuration: { voters: named(...voters) },
    rng: seededRng(1),
  });
  return group.world.complete(recovery);
}

test('a recovery lets it lead when all other servers are lost', async () => {
  const { group } = await halfFilled({ size: 3 });
  group.loseDisks('b', 'c');
  await recover(group, 'a', ['a']);
  group.world.restart('a');
  expect(await group.write()).toBe(true);
});

test('a recovery with several voters is refused, and changes nothing', async () => {
  const group = await new EmptiedGroup({ size: 3 }).begin();
  const [leader, , behind] = group.roles();
  group.world.crash(behind);
  await group.write();
  const { term } = group.raft(leader).status();
  await expect(recover(group, behind, group.ids)).rejects.toThrow(
    /INVALID_CONFIG.*recover only one/,
  );
  group.world.restart(behind);
  await expectWhole(group);
  expect(group.raft(behind).status().term).toBe(term);
});

test('a filling over a thin link sends each entry about once', async () => {
  const group = await new EmptiedGroup({ size: 3 }).begin();
  const [leader, follower] = group.roles();
  const value = 'x'.repeat(5000);
  for (let at = 0; at < 100; at += 1) void group.raft(leader).propose(command(`v${at}`, value));
  await group.write();
  group.world.degrade({ bandwidthBytesPerMs: 250 });
  group.empty(follower);
  const startMs = group.world.clock.nowMs();
  await group.world.runUntilAsync(() => group.hasOwnDisk(follower), 60_000);
  await group.write();
  await group.world.runUntilAsync(() => group.missingAt(follower).length === 0, 60_000);
  expect(group.world.clock.nowMs() - startMs).toBeLessThan((1.5 * 100 * value.length) / 250);
});

test('a calm leader knows at the end of a pause that its quorum is late', async () => {
  const group = await new EmptiedGroup({ size: 3 }).begin();
  const [leader] = group.roles();
  const raft = group.raft(leader) as RaftServer<number>;
  const { clock } = group.server(leader);
  expect(raft.isQuorumLate()).toBe(false);
  // After a pause, waiting reads can run before the timer that ends the leadership.
  const later = vi.spyOn(clock, 'nowMs').mockReturnValue(clock.nowMs() + 5000);
  const isLate = raft.isQuorumLate();
  later.mockRestore();
  expect(isLate).toBe(true);
});
