import { describe, expect, test } from 'vitest';
import { copyOf, diskSum, streamOf, sumMachine } from '../../../test/copy-parts.js';

function renamed() {
  const machine = sumMachine();
  return Object.assign(machine, {
    snapshot: () => ({ total: machine.state.sum }),
    restore: (saved) => Object.assign(machine.state, { sum: saved.total ?? saved.sum }),
  });
}

/** A leader with the sum 7, and a copy with the same outcomes but the sum 3. */
async function pair(leading, following) {
  const [leader, copy] = [await copyOf(leading), await copyOf(following)];
  for (const one of [leader, copy]) {
    await one.apply(3);
    one.audit();
  }
  leading.state.sum = 7;
  return { leader, copy };
}

describe.each([
  ['an old program', renamed, () => sumMachine()],
  ['a new program', () => sumMachine(), renamed],
  ['an old database', () => diskSum('total'), () => diskSum()],
])('%s that gets an image of the other form', (_, leading, following) => {
  test('keeps its copy, which agrees again if only the audit differed', async () => {
    const { leader, copy } = await pair(leading(), following());
    copy.state.invalidate(2);
    copy.state.compare(leader.hash.checkpoint);
    expect(await copy.replaceBy(leader)).toBe(false);
    expect([copy.machine.state, copy.state.unrepaired]).toEqual([{ sum: 3 }, undefined]);
    expect([copy.hash.differs, copy.hash.checkpoint]).toEqual([false, leader.hash.checkpoint]);
    expect(copy.machine.openImageCount ?? 0).toBe(0);
    copy.state.invalidate(2);
    expect(copy.audit()).toMatchObject({ digest: undefined });
    copy.state.reviewKept(false);
    expect(copy.audit()).toMatchObject({ digest: expect.any(Number), isKept: true });
    copy.state.reviewKept(true);
    expect(copy.audit()).toMatchObject({ digest: expect.any(Number), isKept: undefined });
  });

  test.each(['before', 'after'])(
    'still differs if outcomes differed %s the audit',
    async (when) => {
      const { leader, copy } = await pair(leading(), following());
      if (when === 'before') copy.contradict();
      copy.state.invalidate(2);
      if (when === 'after') copy.contradict();
      await leader.apply(0);
      expect(await copy.replaceBy(leader)).toBe(false);
      expect([copy.hash.differs, copy.storage.appliedIndex]).toEqual([true, 2]);
      expect(copy.state.unrepaired).toMatch(/restore|snapshot/);
      const alike = await pair(following(), following());
      expect(await copy.replaceBy(alike.leader)).toBe(true);
      expect([copy.machine.state, copy.state.kept]).toEqual([{ sum: 7 }, undefined]);
    },
  );
});

describe('a state in memory', () => {
  test.each([
    [
      'throws halfway',
      (machine, saved) => {
        machine.state = {};
        machine.state = { sum: saved.sum.valueOf() };
      },
    ],
    ['assigns the fields', (machine, saved) => Object.assign(machine.state, saved)],
    ['passes any form through', (machine, saved) => (machine.state = saved)],
  ])('is kept if its restore %s', async (_, restore) => {
    const machine = sumMachine();
    machine.restore = (saved) => restore(machine, saved);
    const { leader, copy } = await pair(renamed(), machine);
    expect([await copy.replaceBy(leader), machine.state]).toEqual([false, { sum: 3 }]);
  });

  test('is converted at a start, and refused there if restore ignores it', async () => {
    const { leader, copy } = await pair(sumMachine(), renamed());
    await leader.restore(leader);
    await copy.restore(leader);
    expect([copy.machine.state, copy.log]).toEqual([{ sum: 7 }, []]);
    await expect(leader.restore(copy)).rejects.toThrow(/ignored most.*"sum"/);
  });

  test.each([1, 1_000])('with the time in units of %i ms is exempt', async (unitMs) => {
    const { leader, copy } = await pair(sumMachine(), sumMachine());
    const timed = ({ machine, host }, aheadMs) => {
      machine.snapshot = () => ({
        at: Math.floor((host.clock.nowMs() + aheadMs) / unitMs),
        ...machine.state,
      });
    };
    timed(leader, 60_000);
    timed(copy, 0);
    expect([await copy.replaceBy(leader), copy.machine.state]).toEqual([true, { sum: 7 }]);
    expect(copy.logged('different results for one state')).toHaveLength(1);
    expect(copy.audit().digest).toBeUndefined();
  });

  test('that is changed once from outside is not exempt', async () => {
    const { storage, machine, run, host } = await copyOf();
    host.clock.schedule(host.clock.nowMs() + 1, () => (machine.state.sum = 1));
    expect(await run(storage.form.differsFromItself())).toBe(false);
  });

  test('must pass through its own snapshot at the start', async () => {
    await expect(copyOf({ ...sumMachine(), snapshot() {} })).rejects.toThrow(
      'must return the state',
    );
    const restore = (saved) => saved.users.length;
    await expect(copyOf({ ...sumMachine(), restore })).rejects.toThrow('must take the result');
  });
});

describe('a database', () => {
  test.each([
    [new Error('schema: UNIQUE constraint failed'), true],
    [new Error('fault'), false],
    [Object.assign(new Error('no space'), { code: 'ENOSPC' }), false],
  ])('whose restore throws %s is kept: %s', async (error, isKept) => {
    const { leader, copy } = await pair(diskSum(), diskSum());
    copy.machine.restore = () => Promise.reject(error);
    expect(await copy.replaceBy(leader).catch((thrown) => thrown)).toBe(isKept ? false : error);
    expect(copy.machine.openImageCount).toBe(0);
  });

  test('that cannot go back stops', async () => {
    const { leader, copy } = await pair(diskSum('total'), diskSum());
    copy.state.invalidate(2);
    const { restore } = copy.machine;
    const image = await leader.image();
    copy.machine.restore = () => restore(streamOf(image));
    await expect(copy.replaceBy(leader)).rejects.toThrow('not restored its own snapshot');
  });

  test('takes the image of a leader that sends no samples', async () => {
    const { leader, copy } = await pair(diskSum(), diskSum());
    const data = streamOf(await leader.image());
    expect([await copy.run(copy.state.replace(2, data, [])), copy.machine.state]).toEqual([
      true,
      { sum: 7 },
    ]);
  });
});
