import { silentLogger } from '@konsul/runtime';
import { describe, expect, it, vi } from 'vitest';
import { loggedLines } from '../../../../test/support/logged-lines.js';
import { formGroup } from '../../src/index.js';
import { command, KeyValueMachine } from './key-value-machine.js';
import { named, StreamGroup } from './stream-group.js';
import { VirtualCluster } from './virtual-cluster.js';

describe('a peer that cannot be reached is logged once, with its address and a cure', () => {
  it.each([
    ['b:8301', 'connection-refused'],
    ['gone', 'name-not-found'],
    ['off', 'timeout'],
    ['c', 'other-id'],
    ['stranger', 'other-cluster'],
    ['web:80', 'not-raft'],
    ['web:81', 'closed'],
    ['web:82', 'unanswered'],
    ['http://b', 'no-address'],
  ])('%s: %s', async (address, reason) => {
    const group = new StreamGroup();
    const { world } = group;
    group.add('a', [...named('a'), { id: 'b', address }], { connectTimeoutMs: 2000 });
    for (const id of ['b', 'c', 'off']) group.add(id);
    group.add('stranger', [], { clusterId: 'other' });
    world.partition([['a'], ['off']]);
    world.dns.set('gone', []);
    world.dns.set('web', ['web']);
    world.addNode('web', async ({ stream }) => {
      await stream(80).listen((peer) => peer.write(Buffer.from('HTTP/1.1 400 Bad Request\r\n')));
      await stream(81).listen((peer) => peer.end());
      await stream(82).listen(() => undefined);
    });
    await group.pass(20_000);
    const lines = group.takeLines('a').filter(({ peer }) => peer === 'b');
    expect(lines).toMatchObject([{ level: 'warn', address, reason, cure: expect.any(String) }]);
    const refusals = ['c', 'stranger'].flatMap((id) => group.takeLines(id));
    expect(refusals.filter(({ peer }) => peer === 'a')).toHaveLength(
      reason.startsWith('other') ? 1 : 0,
    );
  });
});

it('logs an election, a lost quorum, and the end of each fault', async () => {
  const group = new StreamGroup();
  const ids = ['a', 'b', 'c'];
  for (const id of ids) group.add(id, named(...ids));
  await group.pass(6000);
  const leader = group.leader() ?? '';
  for (const id of ids) {
    expect(group.takeLines(id)).toMatchObject([{ message: 'a Raft leader was elected', leader }]);
  }
  const others = ids.filter((id) => id !== leader);
  for (const id of others) group.world.crash(id, { type: 'process' });
  await group.pass(20_000);
  expect(group.takeLines(leader).map(({ reason }) => reason)).toEqual([
    'quorum-lost',
    'name-not-found',
    'name-not-found',
    'no-leader',
  ]);
  for (const id of others) group.world.restart(id);
  await group.pass(6000);
  const ends = group.takeLines(leader).map(({ message }) => message);
  expect(ends.sort()).toEqual([
    'Raft waits longer, because the leader was silent; look for pauses of its process or its network',
    'a Raft leader was elected',
    'a Raft peer is reached again',
    'a Raft peer is reached again',
    'this server has a Raft leader again',
  ]);
});

it('logs a server that nobody has added', async () => {
  const group = new StreamGroup();
  group.add('a');
  await group.pass(20_000);
  expect(group.takeLines('a')).toMatchObject([{ level: 'warn', reason: 'no-group' }]);
  group.add('b', named('b'));
  await group.pass(1000);
  await group.world.complete(group.raft('b').addVoter({ id: 'a', address: 'a' }));
  expect(group.takeLines('a').map(({ message }) => message)).toContain(
    'this server has a Raft leader',
  );
});

it('a voter that the leader cannot reach points to the log of the leader', async () => {
  const group = new StreamGroup();
  const voters = [...named('a', 'b'), { id: 'c', address: 'c:8301' }];
  for (const id of ['a', 'b']) group.add(id, voters);
  group.add('c');
  await group.pass(8000);
  const cure = expect.stringMatching(/^if it was added already.* warnings of the leader/);
  expect(group.takeLines('c')).toMatchObject([{ reason: 'no-group', cure }]);
  expect(group.takeLines(group.leader() ?? '')).toContainEqual(
    expect.objectContaining({ peer: 'c', reason: 'connection-refused' }),
  );
});

it('a server whose apply throws logs how far it came, and a cure that works', async () => {
  const group = new StreamGroup();
  const { world } = group;
  group.add('a', named('a'));
  await group.pass(1000);
  const appliedIndex = group.raft('a').status().lastIndex;
  const apply = vi.spyOn(KeyValueMachine.prototype, 'apply').mockImplementation(() => {
    throw new Error('no such column');
  });
  const proposal = group.raft('a').propose(command('k', 'v'));
  await world.complete(proposal.catch(() => undefined));
  apply.mockRestore();
  const errors = () => group.takeLines('a').filter(({ level }) => level === 'error');
  const cure = expect.stringContaining('apply must return a result');
  expect(errors()).toMatchObject([{ appliedIndex, cure }]);
  world.crash('a', { type: 'process' });
  world.restart('a');
  await group.pass(1000);
  expect(errors()).toEqual([]);
  expect(await world.complete(group.raft('a').readIndex())).toBeGreaterThan(appliedIndex);
});

it('logs an error on both sides when a founder without its disk founds a second group', async () => {
  const group = new StreamGroup();
  const { world } = group;
  group.add('a', named('a'));
  for (const id of ['b', 'c']) group.add(id);
  await group.pass(1000);
  for (const server of named('b', 'c')) await world.complete(group.raft('a').addVoter(server));
  await world.complete(group.raft('a').transferLeadership('b'));
  await group.pass(1000);
  world.loseDisk('a');
  const heal = world.partition([['a'], ['b', 'c']]);
  world.restart('a');
  await group.pass(1000);
  heal();
  await group.pass(15_000);
  const errors = (id: string) => group.takeLines(id).filter(({ level }) => level === 'error');
  expect(errors('a')).toMatchObject([{ peer: 'b', address: 'b', reason: 'other-group' }]);
  expect(errors('b')).toMatchObject([{ peer: 'a', address: 'a', reason: 'other-group' }]);
});

it('a server without a logger or a listener says why it has stopped', async () => {
  const lines = loggedLines();
  const cluster = new VirtualCluster();
  const { raft, machine } = await cluster.found(['lonely']);
  machine.apply = () => {
    throw new Error('no such column');
  };
  await cluster.until(raft.propose(command('k', 'v')).catch(() => undefined));
  expect(lines).toEqual([
    expect.stringMatching(/^konsul error: the node stopped .*no such column/),
  ]);
  await cluster.stop();
});

it('a group that is founded late gets its time to elect a leader', async () => {
  const group = new StreamGroup();
  for (const id of ['a', 'b']) group.add(id);
  await group.world.runUntilAsync(() => group.takeLines('a').length > 0, 60_000);
  // The next check for a leader is due in 1 ms.
  await group.pass(group.world.clock.nowMs() - 1);
  await group.world.complete(group.raft('a').bootstrap({ voters: named('a', 'b') }));
  await group.pass(6000);
  expect(group.takeLines('a').filter(({ level }) => level === 'warn')).toEqual([]);
});

it('formGroup does not admit a server with the log of another group', async () => {
  const group = new StreamGroup();
  for (const id of ['a', 'b']) group.add(id, named(id));
  await group.pass(1000);
  const warn = vi.fn();
  const common = {
    addresses: ['a', 'b'],
    clock: group.world.clock,
    logger: { ...silentLogger, warn },
  };
  const b = formGroup({
    ...common,
    raft: group.raft('b'),
    address: 'b',
    ask: async () => undefined,
  });
  await b.close();
  formGroup({ ...common, raft: group.raft('a'), address: 'a', ask: async () => b.report() });
  await group.pass(5000);
  expect(group.raft('a').configuration()).toMatchObject({ voters: named('a'), learners: [] });
  expect(warn.mock.calls).toMatchObject([
    [expect.any(String), { peer: 'b', reason: 'other-group' }],
  ]);
});

it('formGroup ends a fault only when it has seen the end', async () => {
  const group = new StreamGroup();
  const { world } = group;
  group.add('a', named('a'));
  group.add('b');
  await group.pass(1000);
  const lines: string[] = [];
  const note = (message: string) => void lines.push(message);
  const raft = group.raft('a');
  const change = vi.spyOn(raft, 'changeMembership').mockRejectedValue(new Error('no room'));
  const ask = vi.fn().mockRejectedValue(new Error('down'));
  ask.mockResolvedValueOnce({ id: 'b', address: 'b', state: 'empty', members: [] });
  const logger = { ...silentLogger, info: note, warn: note };
  const addresses = ['a', 'b'];
  const formation = formGroup({ raft, address: 'a', addresses, ask, logger, clock: world.clock });
  await group.pass(5000);
  expect(lines.splice(0)).toEqual([
    'the members of the Raft group cannot be set',
    'the Raft group waits for a server',
  ]);
  change.mockRestore();
  await world.complete(raft.addVoter({ id: 'b', address: 'b' }));
  await group.pass(3000);
  expect(lines).toEqual([
    'a server that was waited for is in the Raft group',
    'the Raft group has a voter at each address',
  ]);
  await formation.close();
});
