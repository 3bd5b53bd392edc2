import { expect, it } from 'vitest';
import { formGroup, type ServerReport } from '../../src/index.js';
import { command } from './key-value-machine.js';
import { VirtualCluster, type VirtualServer } from './virtual-cluster.js';

/** "done", or the code of the error. */
function outcomeOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'done',
    ({ code }) => code,
  );
}

const ALL_DONE = ['done', 'done', 'done'];
const ONE_TOO_MANY = [...ALL_DONE, 'OVERLOADED'];

it.each<[string, (server: VirtualServer) => Promise<unknown>]>([
  ['uncommittedBytesMax', ({ raft }) => raft.propose(command('k', 'v'.repeat(1_000)))],
  ['pendingReadsMax', ({ raft }) => raft.readIndex()],
])('all of %s is usable, also after an overload and a lost leadership', async (_, call) => {
  const cluster = new VirtualCluster({ uncommittedBytesMax: 3_200, pendingReadsMax: 3 });
  const leader = await cluster.found(['a', 'b', 'c']);
  /** The calls pile up, each in a turn of its own, while the leader is cut off. */
  async function outcomesOf(count: number, cutOffMs = 0): Promise<string[]> {
    cluster.network.disconnect(leader.id);
    const outcomes: Promise<string>[] = [];
    while (outcomes.length < count) {
      outcomes.push(outcomeOf(call(leader)));
      await cluster.pass(1);
    }
    await cluster.pass(cutOffMs);
    cluster.network.connect(leader.id);
    return await cluster.until(Promise.all(outcomes));
  }
  await cluster.until(leader.raft.barrier());
  for (const expected of [ALL_DONE, ALL_DONE, ONE_TOO_MANY, ALL_DONE])
    expect(await outcomesOf(expected.length)).toEqual(expected);

  expect(await outcomesOf(4, 3_000)).not.toContain('done');
  await cluster.pass(1_000);
  const successor = await cluster.leader();
  if (successor !== leader) await cluster.until(successor.raft.transferLeadership(leader.id));
  await cluster.until(leader.raft.waitForLeader());
  await cluster.until(leader.raft.barrier());
  expect(await outcomesOf(4)).toEqual(ONE_TOO_MANY);
  await cluster.stop();
});

it('an idle leader takes a command that is larger than uncommittedBytesMax', async () => {
  const cluster = new VirtualCluster({ uncommittedBytesMax: 100 });
  const { raft } = await cluster.found(['a']);
  const propose = () => outcomeOf(raft.propose(command('k', 'v'.repeat(1_000))));
  expect(await cluster.until(Promise.all([propose(), propose()]))).toEqual(['done', 'OVERLOADED']);
  expect(await cluster.until(propose())).toBe('done');
  await cluster.stop();
});

it('formGroup founds nothing while a server is silent, and founds the group once it answers', async () => {
  const cluster = new VirtualCluster();
  const [a, b] = [cluster.add('a'), cluster.add('b')];
  for (const { raft } of [a, b]) await cluster.until(raft.start());
  const common = { addresses: ['a:1', 'b:1'], clock: cluster.clock };
  const ofB = formGroup({ ...common, raft: b.raft, address: 'b:1', ask: async () => undefined });
  let ask = (): Promise<ServerReport> => Promise.reject(new Error('refused'));
  formGroup({ ...common, raft: a.raft, address: 'a:1', ask: () => ask() });
  await cluster.pass(10_000);
  expect(a.raft.configuration().voters).toEqual([]);
  ask = async () => ofB.report();
  await cluster.pass(2_500);
  expect(a.raft.configuration().voters.map(({ id }) => id)).toEqual(['a', 'b']);
  await cluster.stop();
});

it('the last voter of a group follows the leader of its own group after it has grown again', async () => {
  const cluster = new VirtualCluster();
  const first = await cluster.found(['a', 'b']);
  const last = [...cluster.servers.values()].find((one) => one !== first) as VirtualServer;
  await cluster.until(first.raft.barrier());
  await cluster.until(first.raft.removeServer(first.id));
  await cluster.eventually(() => last.raft.status().role === 'leader');
  const added = cluster.add('c');
  await cluster.until(added.raft.start());
  await cluster.until(last.raft.addVoter({ id: 'c', address: 'c:1' }));
  await cluster.until(last.raft.transferLeadership('c'));
  await cluster.until(added.raft.waitForLeader());
  await cluster.until(added.raft.propose(command('k', 'v')));
  await cluster.eventually(() => last.machine.values.get('k') === 'v');
  await cluster.stop();
});
