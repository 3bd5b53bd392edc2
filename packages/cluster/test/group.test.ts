import { rollOut } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { recoverValueOf } from './recover-value.js';
import { simulatedCluster } from './simulated-cluster.js';

const add = (sim, process, item, options?) =>
  sim.run(() => process.group.submit({ add: item }, options));
const itemsAt = (sim, { group, machine }) => sim.run(() => group.read(() => [...machine.items]));
const failureOf = (sim, work) =>
  sim.run(() =>
    work().then(
      () => expect.fail('no error'),
      (error) => error,
    ),
  );
const votersOf = (sim) =>
  sim.running().filter(({ cluster }) => sim.leader().group.status().voters.includes(cluster.name));

describe('founding', () => {
  test('three members found one group, and each takes commands and answers reads', async () => {
    const sim = await simulatedCluster().settle();
    for (const [at, process] of sim.running().entries())
      expect(await add(sim, process, process.name)).toBe(at);
    for (const process of sim.running())
      expect(await itemsAt(sim, process)).toEqual(['n1', 'n2', 'n3']);
    expect(new Set(sim.running().map(({ group }) => group.status().groupId)).size).toBe(1);
    expect(sim.log.filter(({ level }) => level !== 'info')).toMatchObject([
      { level: 'warn', message: expect.stringContaining('a new group begins with an empty state') },
    ]);
  });

  test('nobody is told to recover while the first voters enter the group', async () => {
    const sim = simulatedCluster();
    const problems = new Set();
    await sim.world.runUntilAsync(() => {
      for (const { group } of sim.running()) problems.add(group?.status().problem);
      return sim.isWorking();
    }, 60_000);
    expect([...problems].filter((problem) => problem?.includes('recover'))).toEqual([]);
  });

  test('too few members say so, in the status, the log and the error of a command', async () => {
    const sim = simulatedCluster({ count: 2 });
    await sim.until(() => sim.at('n1').group !== undefined);
    const error = await failureOf(sim, () => sim.at('n1').group.submit({ add: 'a' }));
    const problem = '2 of 3 expected machines are here';
    expect(error).toMatchObject({
      code: 'TIMEOUT',
      mayHaveRun: false,
      message: expect.stringContaining(problem),
    });
    expect(sim.at('n1').cluster.status()).toMatchObject({ isReady: false, problem });
    expect(sim.log.filter((line) => line.node === 'n1' && line.problem === problem)).toHaveLength(
      1,
    );
    sim.add('n3');
    await sim.settle();
    expect(await itemsAt(sim, sim.at('n1'))).toEqual([]);
  });

  test('nobody founds while an address of peers is silent, since it may hold the data', async () => {
    const sim = simulatedCluster({ isStarted: false });
    for (const name of sim.names) sim.options.cluster[name] = { peers: 'app, 10.9.9.9' };
    for (const name of sim.names) sim.add(name);
    await sim.sleep(30_000);
    expect(sim.at('n2').group.status()).toMatchObject({
      groupId: undefined,
      problem: expect.stringContaining('no member answers at 10.9.9.9:7950'),
    });
  });

  test.each([0, 1, 3, 10, 100, 400])(
    'a founder that loses its disk %i ms after founding is replaced',
    async (delayMs) => {
      const sim = simulatedCluster({ seed: delayMs });
      const founder = () =>
        sim.running().find(({ group }) => group?.status().groupId !== undefined);
      await sim.world.runUntilAsync(() => founder() !== undefined, 60_000);
      const { name } = founder();
      await sim.sleep(delayMs);
      sim.world.loseDisk(name);
      await sim.sleep(20_000);
      sim.world.restart(name);
      await sim.settle();
      expect(await add(sim, sim.at(name), 'a')).toBe(0);
    },
  );

  test.each([3, 5])(
    'two groups that each have fewer than the %i disks for commands become one',
    async (voterCount) => {
      const sim = simulatedCluster({ count: voterCount + 1, expect: voterCount });
      const founder = () =>
        sim.running().find(({ group }) => group?.status().groupId !== undefined);
      await sim.world.runUntilAsync(() => founder() !== undefined, 60_000);
      const idOf = (name) => sim.at(name).group.status().id;
      const [a, ...others] = [...sim.names].sort((x, y) => (idOf(x) < idOf(y) ? -1 : 1));
      // The first group is known only to the disk of its founder.
      const rejoin = sim.world.partition([[a], others]);
      await sim.sleep(100);
      sim.world.crash(a);
      rejoin();
      await sim.world.runUntilAsync(() => founder() !== undefined, 60_000);
      const half = (rest) => others.filter((_, at) => at % 2 === rest);
      const heal = sim.world.partition([[a, ...half(1)], half(0)]);
      sim.world.restart(a);
      await sim.sleep(10_000);
      expect(new Set(sim.running().map(({ group }) => group.status().leader)).size).toBe(2);
      heal();
      await sim.settle();
      expect(await add(sim, sim.at(a), 'a')).toBe(0);
      expect(await itemsAt(sim, sim.at(others[0]))).toEqual(['a']);
    },
  );

  test('two groups that meet both refuse commands, until one is stopped', async () => {
    const sim = simulatedCluster({ count: 6 });
    const halves = [sim.names.slice(0, 3), sim.names.slice(3)];
    const heal = sim.world.dns.split('app', halves);
    await sim.until(() => sim.names.every(sim.isReady));
    await add(sim, sim.at('n1'), 'kept');
    await add(sim, sim.at('n4'), 'given up');
    heal();
    await sim.until(sim.isAgreed);
    for (const name of ['n1', 'n4']) {
      const error = await failureOf(sim, () => sim.at(name).group.submit({ add: 'refused' }));
      expect(error.message).toContain('there are two groups');
    }
    for (const name of halves[1]) sim.world.loseDisk(name);
    await sim.until(sim.isWorking);
    for (const name of halves[1]) sim.world.restart(name);
    await sim.settle();
    expect(await itemsAt(sim, sim.at('n4'))).toEqual(['kept']);
  });
});

describe('commands', () => {
  test('an id runs once, from whichever member, also after a snapshot and a restart of all', async () => {
    const sim = await simulatedCluster().settle();
    expect(await add(sim, sim.at('n1'), 'a', { id: 'first' })).toBe(0);
    await sim.run(() =>
      Promise.all(
        Array.from({ length: 9_000 }, (_, at) => sim.at('n2').group.submit({ add: `${at}` })),
      ),
    );
    await sim.until(() =>
      sim.running().every(({ group }) => group.status().raft.snapshotIndex > 0),
    );
    for (const name of sim.names) sim.world.move(name);
    for (const name of sim.names) sim.world.restart(name);
    await sim.settle();
    expect(await add(sim, sim.at('n3'), 'a', { id: 'first' })).toBe(0);
    expect(await itemsAt(sim, sim.at('n3'))).toHaveLength(9_001);
  });

  test('a member whose link to the leader is broken submits through another one', async () => {
    const sim = await simulatedCluster().settle();
    const [{ name }, leader] = [sim.followers()[0], sim.leader()];
    sim.world.block([name], [leader.name]);
    sim.world.block([leader.name], [name]);
    for (let at = 0; at < 10; at += 1) {
      expect(await add(sim, sim.at(name), 'a')).toBe(at);
      await sim.sleep(3_000);
    }
  });

  test('a member that cannot read a command stops its copy, says so, and loses its vote', async () => {
    const sim = await simulatedCluster({ count: 4 }).settle();
    const old = votersOf(sim).find((process) => process !== sim.leader()).name;
    sim.options.replicate[old] = { commands: z.object({ add: z.literal('old') }) };
    sim.world.crash(old);
    sim.world.restart(old);
    await sim.settle();
    const faults = [];
    sim.at(old).cluster.on('fault', (error) => faults.push(error));
    await add(sim, sim.leader(), 'new');
    await sim.until(() => !votersOf(sim).includes(sim.at(old)) && votersOf(sim).length === 3);
    expect(faults).toHaveLength(1);
    expect(sim.at(old).cluster.status()).toMatchObject({
      isReady: false,
      problem: expect.stringContaining('does not fit its schema'),
    });
    expect(await failureOf(sim, () => sim.at(old).group.submit({ add: 'old' }))).toMatchObject({
      code: 'STOPPED',
    });
  });
});

describe('repair', () => {
  test('a learner takes the vote of a dead member, ten times over', async () => {
    const sim = await simulatedCluster({ count: 4 }).settle();
    for (let round = 0; round < 10; round += 1) {
      const { name } = votersOf(sim)[round % 3];
      sim.world.loseDisk(name);
      await sim.until(() => sim.leader() !== undefined && votersOf(sim).length === 3, 20_000);
      sim.world.restart(name);
      await sim.settle();
      await add(sim, sim.at(name), `${round}`);
    }
    expect(await itemsAt(sim, sim.at('n1'))).toHaveLength(10);
    const { voters, learners } = sim.leader().group.status().raft.configuration;
    expect([voters.length, learners.length]).toEqual([3, 1]);
  });

  test.each([true, false])(
    'a rolling deployment on empty disks loses nothing; closing: %s',
    async (isClosed) => {
      const sim = await simulatedCluster().settle();
      await add(sim, sim.at('n1'), 'a');
      const stop = isClosed ? { stop: (name) => sim.at(name).cluster.close() } : {};
      await rollOut(sim.world, {
        nodes: sim.names,
        isReady: sim.isReady,
        losesDisks: true,
        ...stop,
      });
      expect(await itemsAt(sim, sim.at('n1'))).toEqual(['a']);
    },
  );

  test('members that close one by one hand their votes to the others', async () => {
    const sim = await simulatedCluster({ count: 6 }).settle();
    for (const { name } of votersOf(sim)) await sim.close(name);
    expect(votersOf(sim)).toHaveLength(3);
    expect(await add(sim, sim.running()[0], 'a', { timeoutMs: 200 })).toBe(0);
  });

  test('a deployment raises and lowers the number of voters', async () => {
    const sim = await simulatedCluster({ count: 5 }).settle();
    for (const count of [5, 3]) {
      for (const name of sim.names) sim.options.replicate[name] = { expect: count };
      await rollOut(sim.world, {
        nodes: sim.names,
        isReady: sim.isReady,
        stop: (name) => sim.at(name).cluster.close(),
      });
      await sim.until(() => sim.leader()?.group.status().voters.length === count);
    }
  });

  test.each(['voter', 'learner'])(
    'a lost majority waits for a person, who recovers a %s',
    async (role) => {
      const sim = await simulatedCluster({ count: role === 'voter' ? 3 : 4 }).settle();
      await add(sim, sim.at('n1'), 'a');
      for (const round of [1, 2]) {
        const { name } = sim
          .running()
          .find((one) => votersOf(sim).includes(one) === (role === 'voter'));
        await itemsAt(sim, sim.at(name));
        const lost = sim.names.filter((other) => other !== name);
        for (const other of lost) sim.world.loseDisk(other);
        for (const other of lost) sim.world.restart(other);
        await sim.sleep(60_000);
        const [, recover] = /recover: '(.+?)'/.exec(sim.at(name).group.status().problem);
        expect(sim.at(lost[0]).group.status().problem).toContain('no majority');
        for (const each of sim.names) sim.options.replicate[each] = { recover };
        // The second start shows that the option works once.
        for (const _ of [1, 2]) {
          await sim.close(name);
          sim.world.restart(name);
          await sim.settle();
        }
        expect(await add(sim, sim.at(lost[0]), 'b')).toBe(round);
        expect(sim.log.filter(({ message }) => message.includes('is recovered from'))).toHaveLength(
          round,
        );
      }
    },
  );

  test('a survivor names the same log before and after its restart', async () => {
    const sim = await simulatedCluster().settle();
    await add(sim, sim.at('n1'), 'a');
    await itemsAt(sim, sim.at('n1'));
    const logOf = () => /its log: .*/.exec(sim.at('n1').group?.status().problem)?.[0];
    for (const name of ['n2', 'n3']) sim.world.loseDisk(name);
    await sim.until(logOf);
    const before = logOf();
    sim.world.crash('n1');
    sim.world.restart('n1');
    await sim.until(logOf);
    expect(logOf()).toBe(before);
  });

  test('voters that return after a recovery take no commands beside the recovered group', async () => {
    const sim = await simulatedCluster().settle();
    sim.world.crash('n1');
    await add(sim, sim.at('n2'), 'given up');
    await itemsAt(sim, sim.at('n2'));
    const heal = sim.world.partition([['n2', 'n3'], ['n1']]);
    const endSplit = sim.world.dns.omit('app', ['n2', 'n3']);
    sim.options.replicate.n1 = { recover: recoverValueOf(sim.at('n1').group) };
    sim.world.restart('n1');
    for (const name of ['n4', 'n5']) sim.add(name);
    const healNew = sim.world.partition([
      ['n2', 'n3'],
      ['n4', 'n5'],
    ]);
    await sim.until(() => sim.isReady('n4'));
    for (const undo of [heal, healNew, endSplit]) undo();
    await sim.until(sim.isAgreed);
    const error = await failureOf(sim, () => sim.at('n2').group.submit({ add: 'refused' }));
    expect(error.message).toContain('move its directory aside');
    expect(await add(sim, sim.at('n4'), 'a')).toBe(0);
  });
});

test('a restart is logged once, and a broken link when it lasts', async () => {
  const sim = await simulatedCluster().settle();
  const [{ name }, leader] = [sim.followers()[0], sim.leader()];
  const warnings = () =>
    sim.log.filter((line) => line.node === leader.name && line.level === 'warn');
  sim.world.crash(name, { type: 'process' });
  await sim.sleep(3_000);
  sim.world.restart(name);
  await sim.sleep(60_000);
  expect(warnings().map(({ message }) => message)).toEqual(['a member has failed']);
  sim.world.block([leader.name], [name]);
  await sim.sleep(60_000);
  expect(warnings().slice(1)).toContainEqual(
    expect.objectContaining({ address: sim.at(name).cluster.name }),
  );
});

test('a command that is refused by close fails only when closing has ended', async () => {
  const sim = await simulatedCluster().settle();
  const { cluster, group } = sim.at('n1');
  const ends = [];
  const work = async () => {
    for (;;) await group.submit({ add: 'a' });
  };
  const ended = [
    work().catch(({ code }) => ends.push(code)),
    cluster.close().then(() => ends.push('closed')),
  ];
  await sim.run(() => Promise.all(ended));
  expect(ends).toEqual(['closed', 'CLOSED']);
});
