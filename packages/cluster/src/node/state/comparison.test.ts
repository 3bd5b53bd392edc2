import { describe, expect, test } from 'vitest';
import { copyOf, diskSum, serverOf, sumMachine } from '../../../test/copy-parts.js';
import { notHere } from '../links.js';
import { Comparison } from './comparison.js';
import { takeFreshSnapshot } from './fresh-snapshot.js';
import { Repair } from './repair.js';

const UNDER_B = { leaderId: 'b' };
const otherForm = (factor) => {
  const machine = sumMachine(factor);
  return Object.assign(machine, { snapshot: () => ({ total: machine.state.sum }) });
};

/** The follower `a` with the sum 1, whose leader `b` runs `machine`. */
async function following(machine = sumMachine(), { kind = 'state', agreeing = ['a'] } = {}) {
  const [leader, copy] = [await copyOf(machine), await copyOf()];
  const scene = serverOf(copy, UNDER_B);
  let image = [];
  const apply = async (amount) => {
    for (const one of [leader, copy]) await one.apply(amount);
    image = [Buffer.from(`${leader.index}`), ...(await leader.image())];
  };
  await apply(1);
  const checkpoint = (index) => leader.hash.at(index);
  for (const id of 'bc')
    scene.peers[id] = { checkpoint, audit: () => agreeing, image: () => image };
  const comparison = new Comparison(scene.server, { ...scene.parts, kind });
  scene.show(UNDER_B);
  void comparison.run();
  const read = async (timeoutMs = 5_000) =>
    (await copy.run(comparison.read(() => copy.machine.state.sum, timeoutMs)))?.[0];
  const countOf = (call) => scene.calls.filter((one) => one === call).length;
  return { ...copy, ...scene, copy, leader, apply, comparison, read, countOf };
}

describe('a read at a follower', () => {
  test('needs an audit after the start, and a comparison after each command and election', async () => {
    const { read, calls, apply, show } = await following();
    expect([await read(), await read(), calls.splice(0)]).toEqual([
      1,
      1,
      ['audit b', 'checkpoint b'],
    ]);
    await apply(2);
    expect([await read(), calls.splice(0)]).toEqual([3, ['checkpoint b']]);
    show({ leaderId: 'c', term: 3 });
    expect([await read(), calls]).toEqual([3, ['checkpoint c']]);
  });

  test('gives the first audit three tries', async () => {
    const { read, countOf } = await following(sumMachine(), { agreeing: ['b', 'c'] });
    expect([await read(), countOf('audit b')]).toEqual([1, 3]);
  });

  test('sees the state that was compared, and no later command', async () => {
    const { read, apply, peers, state, copy, leader } = await following();
    await read();
    await apply(2);
    peers.b.checkpoint = (index) => {
      void state.stateMachine.apply([copy.command(100)]);
      return leader.hash.at(index);
    };
    expect(await read()).toBe(3);
  });

  test('trusts no answer of a former leader, and ends with its time or its server', async () => {
    const { read, apply, peers, show, leader } = await following();
    await read();
    await apply(2);
    peers.c.checkpoint = () => null;
    peers.b.checkpoint = (index) => show({ leaderId: 'c', term: 3 }) ?? leader.hash.at(index);
    expect(await read()).toBeUndefined();
    const waiting = read(3_600_000);
    show({ leaderId: 'c', term: 3, state: 'stopped' });
    expect(await waiting).toBeUndefined();
  });

  test('of the store waits only while its copy is known to differ', async () => {
    const { read, apply, peers, copy } = await following(sumMachine(), { kind: 'store' });
    await read();
    peers.b.checkpoint = () => null;
    await apply(2);
    expect(await read()).toBe(3);
    copy.contradict();
    expect(await read()).toBeUndefined();
  });

  test('is free at a leader unless it differs', async () => {
    const { read, show, copy } = await following(sumMachine(2));
    show();
    expect(await read()).toBe(1);
    copy.contradict();
    expect(await read()).toBeUndefined();
  });
});

describe('a repair', () => {
  test('keeps the copy aside, answers reads from the image, and renews the snapshot', async () => {
    const { read, calls, counted, sleep, raft } = await following(sumMachine(2));
    expect([await read(), calls.slice(-2)]).toEqual([2, ['keep aside', 'image b']]);
    await sleep(1);
    expect([counted, raft.status().snapshotIndex]).toEqual([['cluster.group.repairs'], 1]);
  });

  test('follows the last one after a second, unless the leader asks for agreement', async () => {
    const { read, apply, ask, run, host, comparison } = await following(sumMachine(2));
    await read();
    await apply(1);
    expect([await read(900), await read(500)]).toEqual([undefined, 4]);
    await apply(1);
    const startMs = host.clock.nowMs();
    expect([await run(ask('agree', 5_000)), comparison.repairCount]).toEqual([true, 3]);
    expect(host.clock.nowMs() - startMs).toBeLessThan(500);
  });

  test.each([
    [notHere('the leader has changed'), 0],
    [Object.assign(new Error('no space'), { code: 'ENOSPC' }), 0],
    [new Error('a fault of the machine'), 1],
  ])('that fails with %s stops the server %i times', async (error, count) => {
    const { read, peers, failures, counted } = await following(sumMachine(2));
    peers.b.image = () => Promise.reject(error);
    expect([await read(500), failures.length, counted]).toEqual([undefined, count, []]);
  });

  test('of other outcomes in another form is tried again after a minute or a restart', async () => {
    const { read, countOf, sleep, show, counted, ask, run } = await following(otherForm(2));
    expect(await read()).toBeUndefined();
    await sleep(59_000);
    expect([countOf('image b'), counted]).toEqual([1, ['cluster.group.failedRepairs']]);
    await sleep(3_000);
    expect(countOf('image b')).toBe(2);
    show({ ...UNDER_B, servers: { c: { name: 'c:2' } } });
    await sleep(1_000);
    expect([countOf('image b'), await run(ask('agree', 3_600_000))]).toEqual([3, false]);
  });

  test('after an audit of another form lets reads go on, and a restart brings a new audit', async () => {
    const { read, copy, leader, state, countOf, sleep, show, peers } = await following(otherForm());
    await read();
    for (const one of [copy, leader]) one.audit();
    const image = [Buffer.from('2'), ...(await leader.image())];
    peers.b.image = () => image;
    state.invalidate(2);
    expect(await read()).toBe(1);
    await sleep(10_000);
    expect([countOf('audit b'), state.kept]).toMatchObject([1, { isDue: false }]);
    peers.b.audit = () => ['b'];
    show({ ...UNDER_B, servers: { c: { name: 'c:2' } } });
    await sleep(1_000);
    expect([countOf('audit b'), state.kept]).toMatchObject([2, { isDue: true }]);
    peers.b.audit = () => ['a', 'b'];
    await sleep(4_000);
    expect([state.kept, countOf('image b')]).toEqual([undefined, 1]);
  });
});

describe("a leader's image", () => {
  async function serving(facts, machine = sumMachine()) {
    const copy = await copyOf(machine);
    await copy.apply(1);
    const scene = serverOf(copy, facts);
    new Repair(scene.server, scene.parts);
    const send = async () => {
      const texts = [];
      for await (const chunk of scene.handlers.get('image')({}, Buffer.from('b')))
        texts.push(`${chunk}`);
      return texts;
    };
    return { copy, fetch: () => copy.run(send()) };
  }

  test('is a new snapshot, with samples', async () => {
    const machine = diskSum();
    expect(await (await serving({}, machine)).fetch()).toEqual([
      `2 [[null,${machine.digest()}]]`,
      'image',
    ]);
  });

  test("is refused if it differs, or is ahead of the caller's log", async () => {
    await expect((await serving({ progress: { b: { matchIndex: 1 } } })).fetch()).rejects.toThrow(
      'lacks entries',
    );
    const { copy, fetch } = await serving({ progress: { b: { matchIndex: 2 } } });
    copy.contradict();
    await expect(fetch()).rejects.toThrow('own copy differs');
  });

  test.each([
    [5, [], 5],
    [4, [5, 6], 5],
    [3, [4, 6], 6],
  ])(
    'holds all applied entries: after the snapshot %i and %j it is %i',
    async (snapshotIndex, next, index) => {
      const raft = {
        status: () => ({ appliedIndex: 5, snapshotIndex }),
        takeSnapshot: async () => ({ index: next.shift() }),
      };
      expect(await takeFreshSnapshot(raft)).toBe(index);
    },
  );
});
