import { expect, test } from 'vitest';
import { leftOf, meanRuns, sale, sorted, times } from './hot-keys.js';
import { loneStore } from './simulated-store.js';

const NEVER = new Promise(() => undefined);
const codeOf = (call) => call.catch(({ code, mayHaveRun }) => `${code} ${mayHaveRun}`);

async function shop(count) {
  const { sim, store } = await loneStore();
  const stock = store.map('stock');
  await sim.run(() => Promise.all(['tea', 'rice'].map((key) => stock.set(key, count))));
  return { sim, store, stock };
}

test('transactions on one key commit in their order, and one on another key passes them', async () => {
  const { sim, store, stock } = await shop(30);
  await sim.run(async () => {
    const sales = times(30, () => sale(store));
    await sale(store, { key: 'rice' }).left;
    expect(stock.peek('tea')).toBeGreaterThan(27);
    expect(await leftOf(sales)).toEqual(times(30).reverse());
    expect(meanRuns(sales)).toBeLessThan(2);
  });
});

test('transactions that list a prefix and write below it line up, too', async () => {
  const { sim, store } = await loneStore();
  const seats = store.map('seats');
  let runCount = 0;
  const book = (guest) =>
    store.transaction((tx) => {
      runCount += 1;
      tx.set(seats, guest, tx.list(seats).length);
    });
  await sim.run(() => Promise.all(times(20, book)));
  expect(sorted(times(20, (guest) => seats.peek(guest)))).toEqual(times(20));
  expect(runCount).toBeLessThan(40);
});

test('functions that hang in their turn hold up the line once, and not one after the other', async () => {
  const { sim, store } = await shop(20);
  const hang = (run) => run > 1 && NEVER;
  const pair = () => {
    const sound = sale(store);
    void codeOf(sale(store, { before: hang }).left);
    return sound;
  };
  expect(sorted(await sim.run(() => leftOf(times(20, pair)), 1_000))).toEqual(times(20));
});

test('slow functions that find nothing to write do not run one after the other', async () => {
  const { sim, store } = await shop(1);
  const buy = () => sale(store, { before: () => sim.pause(100) }).left.catch(() => 'none');
  const results = await sim.run(() => Promise.all(times(60, buy)), 1_000);
  expect(results.sort()).toEqual([0, ...times(59, () => 'none')]);
});

test.each([2_000, 4_000])(
  'functions of %i ms that find nothing to write end in time',
  async (ms) => {
    const { sim, store } = await shop(1);
    const buy = () => sale(store, { before: () => sim.pause(ms) }).left;
    const results = await sim.run(() => Promise.allSettled(times(30, buy)));
    expect(results.filter(({ reason }) => reason?.message === 'sold out')).toHaveLength(29);
  },
);

test.each([
  ['sets a key that is missing', (tx, map) => tx.get(map, 'milk') ?? tx.set(map, 'milk', 1)],
  ['deletes a key that all read', (tx, map) => [tx.get(map, 'tea'), tx.delete(map, 'tea')]],
])('transactions share commits after the first one %s', async (_, touch) => {
  const { sim, store, stock } = await shop(1);
  const index = store.status().raft.appliedIndex;
  const visit = (guest) =>
    store.transaction((tx) => {
      touch(tx, stock);
      tx.set(stock, guest, (tx.get(stock, guest) ?? 0) + 1);
    });
  await sim.run(() => Promise.all(times(40, visit)));
  expect(times(40, (guest) => stock.peek(guest))).toEqual(times(40, () => 1));
  expect(store.status().raft.appliedIndex - index).toBeLessThan(10);
});

test('transactions that each take the first free key stay in one line', async () => {
  const { sim, store, stock } = await shop(1);
  let runCount = 0;
  const book = (guest) =>
    store.transaction((tx) => {
      runCount += 1;
      const seat = times(20).find((at) => tx.get(stock, at) === undefined);
      tx.set(stock, seat, guest);
    });
  await sim.run(() => Promise.all(times(20, book)));
  expect(runCount).toBeLessThan(40);
});

test('a slow function runs twice beside a stream of transactions and plain writes', async () => {
  const { sim, store, stock } = await shop(1_000);
  let isDone = false;
  const repeat = async (write) => {
    while (!isDone) await write();
  };
  await sim.run(async () => {
    const quick = () => sale(store, { before: () => sim.pause(40) }).left;
    const plain = () => sim.pause(100).then(() => stock.increment('tea'));
    const streams = [quick, quick, quick, plain].map(repeat);
    const slow = sale(store, { before: () => sim.pause(600) });
    await slow.left;
    isDone = true;
    await Promise.all(streams);
    expect(slow.runCount).toBe(2);
  });
});

test("functions that write each other's keys from inside do not deadlock", async () => {
  const { sim, store, stock } = await shop(10);
  const nest = (key, other) => [
    sale(store, { key }),
    sale(store, { key, before: (run) => run === 2 && sale(store, { key: other }).left }),
  ];
  await sim.run(() => leftOf([...nest('tea', 'rice'), ...nest('rice', 'tea')]), 1_000);
  expect([stock.peek('tea'), stock.peek('rice')]).toEqual([7, 7]);
});

test('a transaction that waits for the reservation of another key lets its line go on', async () => {
  const { sim, store, stock } = await shop(10);
  await sim.run(async () => {
    const slow = sale(store, { key: 'rice', before: () => sim.pause(3_000) });
    await stock.increment('rice');
    await sim.pause(3_100);
    const both = store.transaction((tx) => {
      tx.set(stock, 'tea', tx.get(stock, 'tea') - 1);
      tx.set(stock, 'rice', 0);
    });
    expect(await sale(store, { timeoutMs: 1_000 }).left).toBe(9);
    await Promise.all([both, slow.left]);
  });
});

test('a transaction leaves the line at its timeout or its signal, without an effect', async () => {
  const { sim, store, stock } = await shop(10);
  const controller = new AbortController();
  await sim.run(async () => {
    const ahead = times(2, () => sale(store, { before: (run) => run > 1 && sim.pause(200) }));
    const limits = [{ timeoutMs: 50 }, { signal: controller.signal }];
    const leaving = limits.map((one) => codeOf(sale(store, one).left));
    const last = sale(store);
    await sim.pause(30).then(() => controller.abort());
    expect(await Promise.all(leaving)).toEqual(['TIMEOUT false', 'ABORTED false']);
    expect(stock.peek('tea')).toBe(9);
    expect(await leftOf([...ahead, last])).toEqual([9, 8, 7]);
  });
});

test('updates share a commit whatever their limits, and also with the signal of a lock', async () => {
  const { sim, store } = await loneStore();
  const indexOf = () => store.status().raft.appliedIndex;
  const burst = async (key, limitsOf) => {
    const index = indexOf();
    const add = (at) => store.map('m').update(key, (sum = -1) => sum + 1, limitsOf(at));
    expect(await Promise.all(times(8, add))).toEqual(times(8));
    expect(indexOf() - index).toBeLessThan(3);
  };
  const own = (at) => ({ signal: new AbortController().signal, timeoutMs: 1_000 * (9 - at) });
  await sim.run(() => burst('a', own));
  await sim.run(() => store.lock('l', ({ signal }) => burst('b', () => ({ signal }))));
});

test('an update that is aborted before its shared commit is sent has no effect', async () => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  const controller = new AbortController();
  const results = await sim.run(() =>
    Promise.all([
      codeOf(map.update('k', (text = '') => `${text}a`, { signal: AbortSignal.abort() })),
      codeOf(map.update('k', (text = '') => `${text}b`, { signal: controller.signal })),
      map.update('k', (text = '') => controller.abort() ?? `${text}c`),
    ]),
  );
  expect([...results, map.peek('k')]).toEqual(['ABORTED false', 'ABORTED false', 'c', 'c']);
});
