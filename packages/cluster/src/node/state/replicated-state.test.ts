import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { copyOf, diskSum, sumMachine } from '../../../test/copy-parts.js';
import { UNREADABLE } from '../../core/audit.js';

const throwing = (error) => () => {
  throw error;
};
const hashAfter = async (apply, { machine = sumMachine(), ...options } = {}) => {
  const copy = await copyOf(Object.assign(machine, { apply }), options);
  await copy.apply({ a: 1, b: 2 });
  return copy.hash.checkpoint.hash;
};

describe('commands', () => {
  test('are answered only in the term that this member leads, and by a copy that agrees', async () => {
    let term = 1;
    const copy = await copyOf(sumMachine(), { leadingTerm: () => term });
    expect([copy.state.hasCommands(), await copy.apply(1, 2)]).toEqual([false, [[1], [3]]]);
    term = 2;
    expect(await copy.apply(4)).toEqual([null]);
    term = 1;
    copy.contradict();
    expect([await copy.apply(8), copy.machine.state.sum]).toEqual([[null], 15]);
  });

  test('get their place and time, and an audit is no command', async () => {
    const copy = await copyOf({ ...sumMachine(), apply: (_, context) => context });
    let changeCount = 0;
    copy.state.onChange(() => (changeCount += 1));
    expect(await copy.apply(1)).toEqual([[{ index: 1, nowMs: 7 }]]);
    copy.audit();
    expect([changeCount, copy.state.commandIndex, copy.storage.appliedIndex]).toEqual([1, 1, 2]);
  });

  test('have a hash by their answer, their failure and their dropped keys', async () => {
    const hashes = [
      await hashAfter(() => 1),
      await hashAfter(() => 2),
      await hashAfter(() => undefined),
      await hashAfter(() => 1, { commands: z.object({ a: z.number() }) }),
      await hashAfter(throwing(new Error('one text'))),
    ];
    expect(new Set(hashes).size).toBe(5);
    expect(await hashAfter(throwing(new Error('another text')))).toBe(hashes[4]);
  });

  test('on disk have a hash by the changed rows alone', async () => {
    const onDisk = (answer, changedCount) =>
      hashAfter(() => answer, { machine: Object.assign(diskSum(), { changedCount }) });
    expect(await onDisk('a', 1)).toBe(await onDisk('b', 1));
    expect(await onDisk('a', 1)).not.toBe(await onDisk('a', 2));
  });

  test.each([
    [throwing(new RangeError('no')), { code: 'REMOTE', remote: { message: 'no' } }, 0],
    [throwing(new TypeError('a bug')), { code: 'REMOTE' }, 1],
    [async () => 1, { code: 'REMOTE' }, undefined],
    [() => 'x'.repeat(2 ** 21), { code: 'ANSWER_LOST' }, 0],
  ])('that fail have the failure as their answer: %#', async (apply, failure, warningCount) => {
    const copy = await copyOf({ ...sumMachine(), apply });
    expect(await copy.apply(1)).toMatchObject([failure]);
    if (warningCount !== undefined) expect(copy.logged('apply threw')).toHaveLength(warningCount);
  });

  test('outside the schema stop the copy, without an offer to skip them', async () => {
    const copy = await copyOf(diskSum(), { commands: z.number() });
    await expect(copy.apply('one')).rejects.toThrow('perhaps of a newer program');
    expect(copy.state.failedAt).toBeUndefined();
  });

  test('that cause a fault are skipped, and the others of their batch run once', async () => {
    const skipped = [];
    const onFailure = async ({ index }) => void skipped.push(index, copy.state.failedAt.index);
    const machine = diskSum();
    const { apply } = machine;
    machine.apply = (amount) => (amount === 10 ? throwing(new Error('fault'))() : apply(amount));
    const copy = await copyOf(machine, {
      onFailure,
      isSkipped: ({ index }) => skipped.includes(index),
    });
    expect(await copy.apply(1, 10, 2)).toMatchObject([[1], { remote: { code: 'SKIPPED' } }, [3]]);
    expect([skipped, copy.state.failedAt, machine.state.sum]).toEqual([[2, 2], undefined, 3]);
  });

  test('and other holders wait while the state is held, also after an error', async () => {
    const { state, machine, command, run, sleep } = await copyOf();
    const seen = [];
    let fail = () => undefined;
    const held = state
      .hold(() => new Promise((_, reject) => (fail = reject)))
      .catch(() => 'failed');
    const next = state.hold(async () => seen.push('next'));
    const applying = state.stateMachine.apply([command(1)]);
    await sleep(10);
    expect([machine.state.sum, seen]).toEqual([0, []]);
    fail();
    expect(await run(Promise.all([held, next, applying]))).toEqual(['failed', 1, ['[1]']]);
  });
});

describe('an audit', () => {
  test("hashes the state, unless the entry shows that the outcomes are not the leader's", async () => {
    const [copy, other] = [await copyOf(), await copyOf(sumMachine(2))];
    for (const one of [copy, other]) await one.apply(1);
    const { checkpoint } = copy.hash;
    const first = copy.audit();
    expect(first.hash).toBe(copy.hash.checkpoint.hash);
    expect([other.audit(checkpoint), other.hash.differs]).toEqual([undefined, true]);
    copy.machine.state.sum = 9;
    expect(copy.audit().digest).not.toBe(first.digest);
  });

  test.each([
    [5_000, true],
    [5_001, false],
  ])('that lies %i entries back hashes the state: %s', async (lag, isHashed) => {
    expect((await copyOf(sumMachine(), { lagOf: () => lag })).audit() !== undefined).toBe(isHashed);
  });

  test('tells a database that cannot be read from one without a hash', async () => {
    const { machine, audit } = await copyOf(diskSum());
    machine.digest = throwing(new Error('fault'));
    expect(audit().digest).toBe(UNREADABLE);
    machine.digest = throwing(new Error('another error'));
    expect(audit().digest).toBeUndefined();
  });

  test('invalidates only the copy that it saw, and the disk remembers that', async () => {
    const copy = await copyOf(diskSum());
    await copy.apply(1);
    copy.audit();
    const differsAtRestart = async () => (await copyOf(copy.machine)).hash.differs;
    copy.state.invalidate(1);
    expect(copy.hash.differs).toBe(false);
    copy.state.invalidate(2);
    expect(await differsAtRestart()).toBe(true);
    copy.state.accept();
    expect(await differsAtRestart()).toBe(false);
    copy.contradict();
    expect(await differsAtRestart()).toBe(true);
  });
});

describe.each([
  ['in memory', () => sumMachine()],
  ['on disk', () => diskSum()],
])('an image of a state %s', (_, make) => {
  test('carries the state, its place, its hash and the ids', async () => {
    const [leader, copy] = [await copyOf(make()), await copyOf(make())];
    leader.state.stateMachine.apply([leader.command(5, 'once')]);
    leader.index += 1;
    let changeCount = 0;
    copy.state.onChange(() => (changeCount += 1));
    await copy.restore(leader);
    expect([copy.storage.appliedIndex, changeCount, copy.state.isRestoring()]).toEqual([
      2,
      1,
      false,
    ]);
    expect(copy.hash.checkpoint).toEqual(leader.hash.checkpoint);
    expect(copy.state.stateMachine.apply([copy.command(5, 'once')])).toEqual(['[5]']);
    expect(copy.machine.state.sum).toBe(5);
  });

  test('that is ahead of Raft skips its entries, and gives no snapshot until Raft is there', async () => {
    const [leader, copy] = [await copyOf(make()), await copyOf(make())];
    await leader.apply(1, 2, 4);
    await copy.apply(100);
    copy.audit();
    copy.contradict();
    expect(await copy.replaceBy(leader)).toBe(true);
    copy.state.invalidate(2);
    expect([copy.hash.differs, copy.state.kept]).toEqual([false, undefined]);
    await expect(copy.image()).rejects.toThrow('ahead of the log');
    expect(await copy.apply(4)).toEqual([null]);
    expect(await copy.image()).not.toEqual([]);
    expect(await copy.apply(8)).toEqual([[15]]);
    await expect(copy.replaceBy(leader)).rejects.toThrow('lacks entries');
  });

  test('that cannot be taken fails only when it is read', async () => {
    const copy = await copyOf(make());
    copy.machine.snapshot = throwing(new Error('a cycle'));
    await copy.run(copy.state.stateMachine.snapshot());
    expect(copy.counted).toEqual(['cluster.group.failedSnapshots']);
    await expect(copy.image()).rejects.toThrow('a cycle');
  });
});

test('a hash that release 0.4 has let go stale on disk begins anew', async () => {
  const copy = await copyOf(diskSum());
  await copy.apply(1);
  expect((await copyOf(copy.machine)).hash.checkpoint).toEqual(copy.hash.checkpoint);
  copy.machine.records.set('applied', '5');
  expect((await copyOf(copy.machine)).hash.checkpoint).toEqual({ index: 5, origin: 5, hash: 0 });
});
