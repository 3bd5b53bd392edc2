import { describe, expect, test } from 'vitest';
import { InteractionGroup } from '../interaction/interaction-group.js';
import { EmptiedGroup, type EmptiedGroupOptions } from '../node/emptied-group.js';
import { named } from '../node/stream-group.js';

const begin = (options: EmptiedGroupOptions): Promise<EmptiedGroup> =>
  new EmptiedGroup(options).begin();

/** Starts all servers, and expects that each catches up and has every acknowledged command. */
async function expectWhole(group: EmptiedGroup): Promise<void> {
  for (const id of group.ids) group.world.restart(id);
  expect(await group.write()).toBe(true);
  const isWhole = (id: string): boolean =>
    group.running().includes(id) && group.hasOwnDisk(id) && group.missingAt(id).length === 0;
  await group.world.runUntilAsync(() => group.ids.every(isWhole), 30_000);
  expect(group.ids.filter((id) => !isWhole(id))).toEqual([]);
}

describe('an emptied voter', () => {
  test.each([
    ['votes for a follower that lags', false],
    ['bootstraps again', true],
  ])('that %s loses no command', async (_, bootstrapsAgain) => {
    const group = await begin({ size: 3, bootstrapsAgain });
    const [leader, lagging, emptied] = group.roles();
    group.world.crash(lagging);
    expect(await group.write()).toBe(true);
    group.world.crash(leader);
    group.empty(emptied);
    group.world.restart(lagging);
    expect(await group.write(7000)).toBe(false);
    expect(group.raft(lagging).status().emptiedVoters).toEqual([emptied]);
    expect(group.takeLines(lagging)).toContainEqual(
      expect.objectContaining({
        reason: 'voters-emptied',
        emptied: [`${emptied} at ${emptied}`],
        cure: expect.stringContaining('recoverCluster'),
      }),
    );
    await expectWhole(group);
  });

  test('gets no vote while it has only a part of the log', async () => {
    // A leader of the last release fills a new log without the help of the other follower.
    const config = { messageBytesMax: 1, inflightMessagesMax: 1, checkQuorumTimeoutMs: 30_000 };
    const group = await begin({ size: 3, isGrown: true, older: ['a'], config });
    const [leader, lagging, emptied] = group.roles();
    group.world.crash(lagging);
    for (let count = 0; count < 30; count += 1) group.propose(leader);
    await group.pass(1000);
    group.empty(emptied);
    const hasPart = (): boolean => group.raft(emptied)?.status().lastIndex > 20;
    expect(await group.world.runUntilAsync(hasPart, 5000)).toBe(true);
    group.world.crash(leader);
    group.world.restart(lagging);
    expect(await group.write(5000)).toBe(false);
    group.older.clear();
    await expectWhole(group);
  });

  test('does not keep a replaced leader in office', async () => {
    const group = await begin({ size: 3, config: { checkQuorumTimeoutMs: 30_000 } });
    const [replaced] = group.roles();
    const others = group.ids.filter((id) => id !== replaced);
    const heal = group.world.partition([[replaced], others]);
    await group.pass(3000);
    const successor = others.find((id) => group.raft(id).status().role === 'leader') ?? '';
    const emptied = others.find((id) => id !== successor) ?? '';
    expect(await group.write()).toBe(true);
    group.world.crash(successor);
    group.empty(emptied);
    heal();
    expect(await group.write(10_000)).toBe(false);
    expect(group.raft(replaced).status().role).toBe('leader');
    expect(group.hasOwnDisk(emptied)).toBe(false);
    await expectWhole(group);
  });

  test('does not count with an acknowledgement of its lost log', async () => {
    const group = await begin({ size: 5, config: { checkQuorumTimeoutMs: 30_000 } });
    const [leader, emptied, late, ...others] = group.roles();
    for (const id of [late, ...others]) group.world.crash(id);
    const { length } = group.acknowledged;
    group.propose(leader);
    await group.pass(500);
    group.empty(emptied);
    await group.pass(2000);
    group.world.restart(late);
    await group.pass(3000);
    expect(group.acknowledged).toHaveLength(length);
    await expectWhole(group);
  });

  test('does not elect itself in a past in which it was the only voter', async () => {
    const config = { messageBytesMax: 1, inflightMessagesMax: 1 };
    const group = await begin({ size: 3, isGrown: true, config });
    await group.world.complete(group.raft('a').transferLeadership('b'));
    await group.pass(500);
    group.empty('a');
    const isAlone = (): boolean => group.raft('a')?.configuration().voters.length === 1;
    expect(await group.world.runUntilAsync(isAlone, 5000)).toBe(true);
    const heal = group.world.partition([['a'], ['b', 'c']]);
    await group.world.complete(group.raft('b').transferLeadership('c'));
    await group.pass(3000);
    expect(group.raft('a').status()).toMatchObject({
      role: 'follower',
      configuration: { voters: [{ id: 'a' }] },
    });
    heal();
    await expectWhole(group);
  });
});

test('an emptied candidate gets no vote, even with the longest log', () => {
  const isElected = (isEmptied: boolean): boolean => {
    const group = new InteractionGroup({ voters: [...'abc'] });
    for (const id of isEmptied ? 'ab' : '')
      group.input(id, { type: 'peer-emptied', peer: 'c', logId: 'new' });
    group.timeout('c');
    group.stabilize();
    return group.status('c').role === 'leader';
  };
  expect([isElected(false), isElected(true)]).toEqual([true, false]);
});

describe('a read', () => {
  const READ = { type: 'read-index', token: 1 } as const;

  function ledByA(voters: string): InteractionGroup {
    const group = new InteractionGroup({
      voters: [...voters],
      config: { quorumReadTimeoutMs: 20 },
    });
    group.elect('a');
    group.tick('a');
    group.stabilize();
    return group;
  }

  test('of an emptied server is refused until the leader has accepted its log', () => {
    const group = ledByA('abc');
    const isConfirmed = (): boolean => {
      const { term } = group.status('a');
      group.receive({ type: 'read-index-request', from: 'c', to: 'a', term, readId: 1 });
      return group.inflight.some((one) => one.type === 'read-index-response' && one.isConfirmed);
    };
    group.input('a', { type: 'peer-emptied', peer: 'c', logId: 'new' });
    expect(isConfirmed()).toBe(false);
    group.stabilize();
    expect(isConfirmed()).toBe(true);
  });

  test('of a follower does not count the answer of an emptied server', () => {
    const group = ledByA('abcde');
    const isReady = (): boolean => group.effects.some(({ type }) => type === 'read-ready');
    group.input('e', { type: 'peer-emptied', peer: 'b', logId: 'new' });
    group.input('e', READ);
    group.deliver('e');
    for (const from of 'ab') group.deliver(from, 'e');
    expect(isReady()).toBe(false);
    group.deliver('c', 'e');
    expect(isReady()).toBe(true);
  });
});

describe('a healthy group goes on', () => {
  test('when all servers are emptied in turn', async () => {
    const group = await begin({ size: 3 });
    for (const id of group.ids) {
      group.empty(id);
      await expectWhole(group);
      await group.pass(1000);
      expect(group.ids.flatMap((one) => group.raft(one).status().emptiedVoters)).toEqual([]);
    }
  });

  test('when a server that was down meanwhile needs the refilled one', async () => {
    const group = await begin({ size: 5 });
    const [leader, emptied, absent, ...others] = group.roles();
    group.world.crash(absent);
    group.empty(emptied);
    await group.pass(3000);
    const [kept = '', lost = ''] = others;
    group.world.crash(kept);
    expect(await group.write()).toBe(true);
    // Only the refilled server has the last command, so it needs the vote of the absent one.
    for (const id of [leader, lost, emptied]) group.world.crash(id);
    for (const id of [emptied, absent, kept]) group.world.restart(id);
    expect(await group.write()).toBe(true);
    expect(group.leader()).toBe(emptied);
  });

  test('when the founder is emptied before its second voter knows of the commit of its vote', async () => {
    const group = new EmptiedGroup({ size: 2 });
    group.add('a', named('a'));
    group.add('b');
    expect(await group.write()).toBe(true);
    group
      .raft('a')
      .addVoter({ id: 'b', address: 'b' })
      .catch(() => undefined);
    const isVoter = (): boolean => group.raft('b').configuration().voters.length === 2;
    expect(await group.world.runUntilAsync(isVoter, 5000)).toBe(true);
    group.empty('a');
    await expectWhole(group);
  });

  test.each([0, 1])('when one of two voters is emptied, role %i', async (role) => {
    const group = await begin({ size: 2 });
    group.empty(group.roles()[role] ?? '');
    await expectWhole(group);
  });
});
