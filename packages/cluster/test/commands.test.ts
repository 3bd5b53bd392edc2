import { describe, expect, test } from 'vitest';
import { listMachine, simulatedCluster } from './simulated-cluster.js';

const itemsAt = (sim, { group, machine }) => sim.run(() => group.read(() => [...machine.items]));
const failureOf = (sim, work) =>
  sim.run(() =>
    work().then(
      () => expect.fail('no error'),
      (error) => error,
    ),
  );

test('open commands survive the death of the leader, and run once', async () => {
  const sim = await simulatedCluster().settle();
  const [follower] = sim.followers();
  const items = Array.from({ length: 200 }, (_, at) => `${at}`);
  const answers = Promise.all(items.map((item) => follower.group.submit({ add: item })));
  const { name, group } = sim.leader();
  const { commitIndex } = group.status().raft;
  await sim.world.runUntilAsync(() => group.status().raft.commitIndex > commitIndex, 1_000);
  sim.world.crash(name);
  expect(await sim.run(() => answers)).toEqual(items.map(Number));
  expect(await itemsAt(sim, follower)).toEqual(items);
});

test('an error of apply is the answer, and wrong commands are refused before the log', async () => {
  const sim = simulatedCluster({ count: 1, expect: 1, isStarted: false });
  const apply = ({ add }) => {
    if (add === 'big') return 'x'.repeat(2 ** 20);
    throw Object.assign(new Error('no such job'), { code: 'NO_JOB' });
  };
  sim.options.replicate.n1 = { machine: { ...listMachine(), apply } };
  sim.add('n1');
  const { group } = (await sim.settle()).at('n1');
  const refusal = (command) => failureOf(sim, () => group.submit(command));
  expect(await refusal({ add: 'a' })).toMatchObject({
    code: 'REMOTE',
    remote: { code: 'NO_JOB', message: 'no such job' },
  });
  expect(await refusal({ add: 'big' })).toMatchObject({ code: 'ANSWER_LOST', mayHaveRun: true });
  const { lastIndex } = group.status().raft;
  expect(await refusal({ add: 7 })).toMatchObject({ code: 'INVALID_VALUE', mayHaveRun: false });
  expect(await refusal({ add: 'x'.repeat(2 ** 20) })).toMatchObject({
    code: 'TOO_LARGE',
    mayHaveRun: false,
  });
  expect(group.status().raft.lastIndex).toBe(lastIndex);
});

test('a promise from apply is an error of that command, and ends no member', async () => {
  const sim = simulatedCluster({ count: 1, expect: 1, isStarted: false });
  const apply = () => Promise.reject(new Error('late'));
  sim.options.replicate.n1 = { machine: { ...listMachine(), apply } };
  sim.add('n1');
  const { group } = (await sim.settle()).at('n1');
  expect((await failureOf(sim, () => group.submit({ add: 'a' }))).message).toContain(
    'apply has returned a promise',
  );
});

describe('whileLeader', () => {
  test('runs on the leader alone, with a higher token for each leader', async () => {
    const runs = [];
    const onGroup = ({ name, group }) =>
      group.whileLeader((signal, token) => runs.push({ name, signal, token }));
    const sim = await simulatedCluster({ onGroup }).settle();
    expect(runs.map(({ name }) => name)).toEqual([sim.leader().name]);
    const heal = sim.world.partition([[runs[0].name], sim.followers().map(({ name }) => name)]);
    await sim.until(() => runs.length === 2 && runs[0].signal.aborted);
    heal();
    await sim.settle();
    await sim.close(runs[1].name);
    await sim.until(() => runs.length === 3, 500);
    expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, true, false]);
    expect(runs[0].token < runs[1].token && runs[1].token < runs[2].token).toBe(true);
  });

  test('a task that throws is logged and run again', async () => {
    let runCount = 0;
    const task = () => {
      runCount += 1;
      if (runCount < 3) throw new Error('the mail server is down');
    };
    const sim = simulatedCluster({
      count: 1,
      expect: 1,
      onGroup: ({ group }) => group.whileLeader(task),
    });
    await sim.sleep(20_000);
    expect(runCount).toBe(3);
    expect(sim.log.filter(({ message }) => message.includes('whileLeader'))).toHaveLength(1);
  });
});
