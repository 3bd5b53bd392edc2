import { expect, it } from 'vitest';
import {
  createMemoryLogStore,
  createMemorySnapshotStore,
  createRaft,
  formGroup,
  type RaftMessage,
  type SnapshotStore,
} from '../../src/index.js';
import { command, KeyValueMachine } from './key-value-machine.js';
import { VirtualCluster, type VirtualServer } from './virtual-cluster.js';

const voters = ['a', 'b', 'c'].map((id) => ({ id, address: `${id}:1` }));

/** A store whose `list`, once `isSlow` is set, waits for `goOn`. */
function slowStore(): SnapshotStore & { isSlow: boolean; goOn: () => void } {
  const store = createMemorySnapshotStore();
  return Object.assign(Object.create(store) as SnapshotStore, {
    isSlow: false,
    goOn: () => undefined,
    async list(this: { isSlow: boolean; goOn: () => void }) {
      if (this.isSlow) {
        await new Promise<void>((resolve) => {
          this.goOn = resolve;
        });
      }
      return store.list();
    },
  });
}

it('a vote that was given during the founding of a group is not given again', async () => {
  const cluster = new VirtualCluster();
  const snapshotStore = slowStore();
  const raft = createRaft<number>({
    id: 'c',
    address: 'c:1',
    logStore: createMemoryLogStore(),
    snapshotStore,
    stateMachine: new KeyValueMachine(),
    transport: cluster.network.transport('c'),
    clock: cluster.clock,
  });
  await cluster.until(raft.start());
  const votes: RaftMessage[] = [];
  const ask = async (from: string): Promise<void> => {
    const transport = cluster.network.transport(from);
    const ignore = (): void => undefined;
    const message = (answer: RaftMessage): void => void votes.push(answer);
    await transport.start({ message, snapshot: ignore, unreachable: ignore });
    const log = { term: 7, lastIndex: 9, lastTerm: 3 };
    const kind = { type: 'vote-request', isPreVote: false, isTransfer: false } as const;
    transport.send({ ...kind, ...log, from, to: 'c' });
    await cluster.pass(10);
  };
  snapshotStore.isSlow = true;
  const founding = raft.bootstrap({ voters, votersOutgoing: [], learners: [] });
  await ask('a');
  snapshotStore.goOn();
  await expect(cluster.until(founding)).rejects.toMatchObject({ code: 'ALREADY_BOOTSTRAPPED' });
  await ask('b');
  expect(votes).toMatchObject([
    { to: 'a', term: 7, isGranted: true },
    { to: 'b', term: 7, isGranted: false },
  ]);
  await cluster.until(raft.stop());
});

it.each([
  { title: 'at one term', restarted: [], reason: 'second-leader' },
  { title: 'whoever asks at a newer term', restarted: ['a'], reason: 'other-group' },
  { title: 'whoever asks at an older term', restarted: ['b'], reason: 'stale-leader' },
])(
  'two groups that were founded apart stay apart, $title',
  async ({ restarted, reason: expected }) => {
    const cluster = new VirtualCluster();
    const servers = ['a', 'b'].map((id) => cluster.add(id));
    const [a, b] = servers as [VirtualServer, VirtualServer];
    for (const { id, raft } of servers) {
      await cluster.until(raft.bootstrap({ voters: [{ id, address: `${id}:1` }] }));
      await cluster.until(raft.start());
      await cluster.until(raft.waitForLeader());
      await cluster.until(raft.propose(command('founder', id)));
    }
    // A restart raises the term of one group above the other's.
    for (const id of restarted) await cluster.restart(id === 'a' ? a : b);
    for (const { raft } of servers) await cluster.until(raft.waitForLeader());
    await cluster.until(a.raft.barrier());
    const rejections: unknown[] = [];
    b.raft.on('message-rejected', ({ reason }) => void rejections.push(reason));
    const startedAtMs = cluster.clock.nowMs();
    const adding = a.raft.addVoter({ id: 'b', address: 'b:1' });
    await expect(cluster.until(adding)).rejects.toMatchObject({
      reason: 'stays-learner',
      message: expect.stringContaining('it may have bootstrapped its own group'),
    });
    // Each heartbeat causes a refused message. Check that there are not many more refusals than
    // heartbeats.
    const heartbeats = (cluster.clock.nowMs() - startedAtMs) / 50;
    expect(new Set(rejections)).toEqual(new Set([expected]));
    expect(rejections.length).toBeLessThan(3 * heartbeats);
    await cluster.until(a.raft.propose(command('only', 'a')));
    for (const { id, raft, machine } of servers) {
      await cluster.until(raft.readIndex());
      expect(machine.values.get('founder')).toBe(id);
      expect(raft.status().role).toBe('leader');
    }
    expect(b.machine.values.get('only')).toBeUndefined();
    await cluster.stop();
  },
);

it.each([
  ['founds a group of empty servers', false, ['a', 'b']],
  ['founds none if a server has voted, whose leader may hold commands', true, []],
])('formGroup %s', async (_, hasVoted, expected) => {
  const cluster = new VirtualCluster();
  const [a, b] = [cluster.add('a'), cluster.add('b')];
  for (const { raft } of [a, b]) await cluster.until(raft.start());
  if (hasVoted) {
    const candidate = cluster.network.transport('c');
    const ignore = (): void => undefined;
    await candidate.start({ message: ignore, snapshot: ignore, unreachable: ignore });
    const kind = { type: 'vote-request', isPreVote: false, isTransfer: false } as const;
    candidate.send({ ...kind, term: 2, lastIndex: 1, lastTerm: 1, from: 'c', to: 'b' });
    await cluster.eventually(() => b.raft.status().term === 2);
  }
  const common = { addresses: ['a:1', 'b:1'], clock: cluster.clock };
  const ofB = formGroup({ ...common, raft: b.raft, address: 'b:1', ask: async () => undefined });
  formGroup({ ...common, raft: a.raft, address: 'a:1', ask: async () => ofB.report() });
  await cluster.pass(2500);
  expect(a.raft.configuration().voters.map(({ id }) => id)).toEqual(expected);
  await cluster.stop();
});
