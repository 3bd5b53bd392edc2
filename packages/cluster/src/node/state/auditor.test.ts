import { describe, expect, test } from 'vitest';
import { copyOf, diskSum, serverOf, sumMachine } from '../../../test/copy-parts.js';
import { Auditor } from './auditor.js';
import { Succession } from './succession.js';

/** A leader with one command. `answers` says how the copies of `b` and `c` are. */
async function leading(answers = {}, machine = sumMachine()) {
  const copy = await copyOf(machine);
  await copy.apply(1);
  const scene = serverOf(copy);
  const auditor = new Auditor(scene.server, scene.parts);
  for (const id of 'bc') {
    const finding = () => {
      const same = { differs: false, isUnrepaired: false, finding: copy.state.lastAudit?.finding };
      const damaged = { ...same, finding: { ...same.finding, digest: 13 } };
      const differs = { differs: true, isUnrepaired: false };
      const unrepaired = { differs: true, isUnrepaired: true };
      return (
        { same, damaged, differs, unrepaired }[answers[id] ?? 'same'] ??
        Promise.reject(new Error('absent'))
      );
    };
    scene.peers[id] = { finding, invalidate() {}, agree: () => true };
  }
  const called = (name) =>
    scene.calls
      .filter((call) => call.startsWith(name))
      .map((call) => call.at(-1))
      .join('');
  const audit = async () => (await copy.run(auditor.audit())).join('');
  return { ...copy, ...scene, copy, auditor, called, audit };
}

describe('an audit', () => {
  test.each([
    [{}, 'abc', ''],
    [{ b: 'damaged' }, 'ac', 'b'],
    [{ b: 'damaged', c: 'damaged' }, 'bc', 'a'],
    [{ b: 'differs' }, 'ac', ''],
    [{ b: 'damaged', c: 'differs' }, 'a', 'b'],
    [{ b: 'absent' }, 'ac', ''],
  ])('with %j finds that %s agree', async (answers, agreeing, invalidated) => {
    const { audit, called, auditor, hash } = await leading(answers);
    expect([await audit(), called('invalidate')]).toEqual([agreeing, invalidated]);
    expect([auditor.isOutvoted, hash.differs]).toEqual([invalidated === 'a', invalidated === 'a']);
  });

  test('waits a minute for a voter that could decide a tie', async () => {
    const { audit, called, sleep, logged } = await leading({ b: 'damaged', c: 'absent' });
    await audit();
    await sleep(59_000);
    expect([await audit(), called('invalidate')]).toEqual(['', '']);
    await sleep(1_000);
    expect([await audit(), called('invalidate'), logged('no majority').length]).toEqual([
      'a',
      'b',
      1,
    ]);
  });

  test('invalidates nobody if the snapshot differs from itself, or the leadership ends', async () => {
    const timed = await leading({ b: 'damaged' });
    timed.machine.snapshot = () => timed.host.clock.nowMs();
    expect([await timed.audit(), timed.called('invalidate')]).toEqual(['abc', '']);
    const { audit, called, peers, show } = await leading({ b: 'damaged' });
    const { finding } = peers.c;
    peers.c.finding = () => show({ leaderId: 'b' }) ?? finding();
    expect([await audit(), called('invalidate')]).toEqual(['', '']);
  });

  test('is not written by a copy that differs, which gives no checkpoint either', async () => {
    const { audit, copy, ask, hash, show } = await leading();
    expect(await ask('checkpoint', 1)).toEqual(hash.checkpoint);
    show({ leaderId: 'b' });
    await expect(ask('checkpoint', 1)).rejects.toThrow('does not count');
    show();
    copy.contradict();
    await expect(ask('checkpoint', 1)).rejects.toThrow('does not count');
    expect([await audit(), copy.index]).toEqual(['', 1]);
  });

  test('follows a command, a new term, a returning voter or ten minutes, and a pause', async () => {
    const answers = {};
    const { auditor, copy, sleep, show } = await leading(answers);
    const begins = async (afterMs) => {
      await sleep(afterMs);
      const { index } = copy;
      auditor.tick();
      await sleep(1);
      return copy.index > index;
    };
    expect([await begins(0), await begins(2_000)]).toEqual([true, false]);
    await copy.apply(1);
    expect(await begins(0)).toBe(true);
    await copy.apply(1);
    expect([await begins(900), await begins(100)]).toEqual([false, true]);
    show({ term: 3, leaderId: 'b' });
    expect(await begins(2_000)).toBe(false);
    show({ term: 3, progress: { c: { lastContactMs: 5_000 } } });
    expect([await begins(0), await begins(2_000)]).toEqual([true, false]);
    show({ term: 3 });
    expect([await begins(0), await begins(599_000), await begins(1_000)]).toEqual([
      true,
      false,
      true,
    ]);
  });

  test('of a database goes through its parts, and then begins anew', async () => {
    const nextPart = (last = 0) => ({ part: last + 1, isLast: last === 2 });
    const { audit, state } = await leading({}, Object.assign(diskSum(), { nextPart }));
    const parts = [];
    while (parts.length < 4) parts.push(await audit().then(() => state.lastAudit.audit.part));
    expect(parts).toEqual([1, 2, 3, 1]);
  });

  test('is told only for its own entry', async () => {
    const { copy, ask, auditor } = await leading();
    const { hash, digest } = copy.audit();
    const findingAt = async (index, more) => (await ask('finding', { index, ...more })).finding;
    expect(await findingAt(2)).toEqual({ hash, digest });
    expect(await findingAt(1)).toBeUndefined();
    expect(auditor.hasFinalAudit).toBe(false);
    await findingAt(2, { isFinal: true });
    expect(auditor.hasFinalAudit).toBe(true);
  });
});

describe('the leadership', () => {
  async function succeeding(answers) {
    const scene = await leading(answers);
    return { ...scene, succession: new Succession(scene.server, scene.auditor, scene.parts) };
  }

  /** @returns the seconds after which a leader that differs makes its copy count. */
  async function secondsToCount({ copy, show, sleep, hash }) {
    copy.contradict();
    for (let seconds = 0; seconds < 70; seconds += 1) {
      show({ state: 'differs' });
      await sleep(1_000);
      if (!hash.differs) return seconds;
    }
    return undefined;
  }

  test.each([
    [{ b: 'differs' }, 'c', ''],
    [{ c: 'differs' }, 'b', ''],
    [{ b: 'differs', c: 'differs' }, 'b', 'b'],
  ])('with %j is handed to %s, and no command comes between', async (answers, next, asked) => {
    const { succession, run, transfers, called, log } = await succeeding(answers);
    const handing = succession.handOver();
    expect(succession.takesCommands).toBe(false);
    await run(handing);
    expect([transfers, called('agree'), succession.takesCommands, log]).toEqual([
      [next],
      asked,
      true,
      [],
    ]);
  });

  test('goes with a warning to a voter that does not come to agree', async () => {
    const { succession, run, peers, logged, calls } = await succeeding({ c: 'differs' });
    peers.c.agree = () => false;
    await run(succession.handOverBy('c', async () => void calls.push('change')));
    expect([calls.slice(-2), logged('not confirmed').length]).toEqual([['agree c', 'change'], 1]);
  });

  test('ends with a final audit, after which no command is taken', async () => {
    const { succession, run, peers } = await succeeding();
    const requests = [];
    peers.b.finding = (request) => void requests.push(request);
    await run(succession.finish());
    expect([requests, succession.takesCommands]).toMatchObject([[{ isFinal: true }], false]);
  });

  test('of a copy that differs goes to one that agrees', async () => {
    const { copy, succession, show, sleep, transfers, hash } = await succeeding({ b: 'differs' });
    copy.contradict();
    expect(succession.takesCommands).toBe(false);
    show({ state: 'differs' });
    await sleep(1);
    expect([transfers, hash.differs]).toEqual([['c'], true]);
  });

  test.each([
    [{ b: 'differs', c: 'differs' }, 0, 0],
    [{ b: 'differs', c: 'absent' }, 0, 10],
    [{ b: 'differs', c: 'absent' }, 20_000, 3],
    [{ b: 'unrepaired', c: 'absent' }, 20_000, 60],
  ])(
    'stays with %j, %i ms after the start, and its copy counts after %i s',
    async (answers, ageMs, seconds) => {
      const scene = await succeeding(answers);
      await scene.sleep(ageMs);
      expect([await secondsToCount(scene), scene.transfers]).toEqual([seconds, []]);
      expect(scene.logged('callers were told')).toMatchObject([{ level: 'error' }]);
    },
  );

  test.each([
    [false, ['c']],
    [true, []],
  ])(
    'is not kept by a replay that differs; for the other, isReplayed is %s',
    async (isReplayed, next) => {
      const scene = await succeeding({ b: 'absent' });
      scene.peers.c.finding = () => ({ differs: true, isUnrepaired: false, isReplayed });
      scene.copy.contradict();
      scene.hash.noteReplay();
      expect([await secondsToCount(scene), [...new Set(scene.transfers)]]).toEqual([
        undefined,
        next,
      ]);
      expect(scene.state.replay.refusedAt !== undefined).toBe(next.length === 0);
    },
  );

  test('does not go from a replay that differs to a voter whose repair has failed', async () => {
    const scene = await succeeding({ b: 'absent' });
    scene.peers.c.finding = () => ({ differs: true, isUnrepaired: true, isReplayed: false });
    scene.copy.contradict();
    scene.hash.noteReplay();
    expect([await secondsToCount(scene), scene.transfers]).toEqual([undefined, []]);
    expect(scene.state.replay.refusedAt).toBeDefined();
  });

  test.each([
    ['unrepaired', []],
    ['differs', ['c']],
  ])('never makes a copy count that could not be repaired; the other is %s', async (c, next) => {
    const scene = await succeeding({ b: 'unrepaired', c });
    Object.defineProperty(scene.state, 'unrepaired', { value: 'a reason' });
    expect([await secondsToCount(scene), [...new Set(scene.transfers)]]).toEqual([undefined, next]);
  });
});
