import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { z } from 'zod';
import { loneStore, simulatedStore } from './simulated-store.js';
import { holdAtVersion1 } from './version-1.js';

const MIB = 1024 * 1024;
const { execArgv } = process;

afterEach(() => {
  process.execArgv = execArgv;
});

/** `heaps` has the MiB of some members, which count at their next start. */
function withHeaps(heaps, options = {}) {
  const storeOf = ({ name }) => {
    process.execArgv = [`--max-old-space-size=${heaps[name] ?? 1_000}`];
    return options;
  };
  return simulatedStore({ storeOf });
}

const boundsOf = (sim) => sim.stores().map((store) => store?.status().bytesMax / MIB);

test('the default bound follows the smallest heap, also while that member is down', async () => {
  const heaps = { n3: 3 };
  const sim = await withHeaps(heaps);
  await sim.until(() => boundsOf(sim).join() === '1,1,1');
  const small = sim.at('n3').cluster.name;
  for (const name of sim.names) sim.world.crash(name);
  for (const name of ['n1', 'n2']) sim.world.restart(name);
  await sim.untilStoreWorks();
  await sim.sleep(5_000);
  const set = (key) => sim.at('n1').store.map('files').set(key, 'x'.repeat(600_000));
  await sim.run(() => set('a'));
  expect((await sim.failure(() => set('b'))).message).toMatch(
    /^\[STORE_FULL].*bytesMax of 1048576.*heap of 3 MiB/,
  );
  sim.world.restart('n3');
  await sim.untilStoreWorks();
  expect((await sim.failure(() => set('b'))).message).toContain(small);
  heaps.n3 = 1_000;
  await sim.close('n3');
  sim.world.restart('n3');
  await sim.until(() => boundsOf(sim).join() === '256,256,256');
});

test('the heap of a member that has gone for good bounds nothing, and its row goes', async () => {
  const sim = await withHeaps({ n4: 3 });
  sim.add('n4');
  await sim.until(() => boundsOf(sim).join() === '1,1,1,1');
  await sim.close('n4');
  await sim.until(() => sim.stores().every((store) => store.status().bytes === 0), 120_000);
  expect(boundsOf(sim)).toEqual([256, 256, 256]);
});

test('a given bound that a heap cannot hold is lowered, with a warning', async () => {
  const sim = await withHeaps({ n1: 96, n2: 96, n3: 96 }, { bytesMax: 100 * MIB });
  expect(boundsOf(sim)).toEqual([64, 64, 64]);
  expect(sim.log.filter(({ message }) => message.includes('over half of the heap'))).toHaveLength(
    3,
  );
});

test('a given bound follows the smallest heap, also one that holds the default', async () => {
  const sim = await withHeaps({ n1: 3_000, n2: 3_000, n3: 900 }, { bytesMax: 1_000 * MIB });
  await sim.sleep(3_000);
  expect(boundsOf(sim)).toEqual([600, 600, 600]);
});

test('a burst is refused at a quarter of the heap, by bytes and by count, and the next call is taken', async () => {
  const sim = await withHeaps({ n1: 4 }, { bytesMax: 2 * MIB });
  const { store } = sim.at('n1');
  const [map, queue, large] = [store.map('things'), store.queue('jobs'), 'x'.repeat(100_000)];
  const takenOf = async (count, call) => {
    const results = await sim.run(() =>
      Promise.allSettled(Array.from({ length: count }, (_, at) => call(at))),
    );
    expect(results.at(-1).reason.message).toMatch(/^\[OVERLOADED].*1048576 bytes of the heap/);
    return results.filter(({ status }) => status === 'fulfilled').length;
  };
  expect(await takenOf(5, (at) => map.set(at, large))).toBe(2);
  expect(await takenOf(5, () => queue.add(large))).toBe(2);
  expect(await takenOf(5, (at) => store.transaction((tx) => tx.set(map, at, large)))).toBe(2);
  await sim.run(() => map.set('filling', large.repeat(9)));
  expect(await takenOf(400, () => map.increment('count'))).toBe(294);
  expect(await sim.run(() => map.set(0, large.repeat(4)))).toBe(true);
});

test('a transaction of a burst is refused at the write that has no room, and holds none afterwards', async () => {
  const sim = await withHeaps({ n1: 4 }, { bytesMax: 2 * MIB });
  const { store } = sim.at('n1');
  const [map, large] = [store.map('things'), 'x'.repeat(100_000)];
  let writtenCount = 0;
  const write = (at) =>
    store.transaction((tx) => {
      for (const value of [large, 0, large]) tx.set(map, at, value);
      writtenCount += 1;
    });
  const burst = () => sim.run(() => Promise.allSettled([1, 2, 3, 4, 5].map(write)));
  await burst();
  expect(writtenCount).toBe(2);
  let answer = (_value) => {};
  const late = new Promise((resolve) => {
    answer = resolve;
  });
  await sim.failure(() => map.update('late', async () => late, { timeoutMs: 100 }));
  answer(large);
  await sim.sleep(1);
  await burst();
  expect(writtenCount).toBe(4);
});

test('a refused write fails its whole transaction, and leaves its room to the others', async () => {
  const sim = await withHeaps({ n1: 4 }, { bytesMax: 2 * MIB });
  const { store } = sim.at('n1');
  const [map, value] = [store.map('things'), 'x'.repeat(10_000)];
  const write = (_, at) =>
    store.transaction(async (tx) => {
      tx.get(map, `${at}`.padEnd(1_000));
      tx.set(map, `${at} first`, value);
      await undefined;
      try {
        tx.set(map, `${at} second`, value);
      } catch {
        // A program may skip invalid rows like this.
      }
    });
  const results = await sim.run(() => Promise.allSettled(Array.from({ length: 30 }, write)));
  const takenCount = results.filter(({ status }) => status === 'fulfilled').length;
  expect(takenCount).toBeGreaterThanOrEqual(11);
  expect(takenCount).toBeLessThan(30);
  expect(await sim.run(() => map.list())).toHaveLength(2 * takenCount);
});

test('a store that is nearly full names its largest parts, and failed jobs keep to the bound', async () => {
  const sim = await simulatedStore({ options: { bytesMax: 100_000 } });
  const { store, name } = sim.storeLeader();
  const queue = store.queue('mails');
  for (const [at, length] of [20_000, 10, 30_000, 1_000].entries())
    await sim.run(() => store.map(`map-${at}`).set('k', 'x'.repeat(length)));
  expect(store.status().warning).toBeUndefined();
  const error = await sim.failure(async () => {
    for (;;) await queue.add(0);
  });
  const parts =
    /bytesMax of 100000\. Its largest parts: the queue "mails" \(4\d KiB\), the map "map-2" \(29 KiB\), the map "map-0" \(20 KiB\)\./;
  expect(error.message).toMatch(parts);
  expect(store.status()).toMatchObject({
    problem: undefined,
    warning: expect.stringMatching(parts),
  });
  const lines = sim.log
    .filter(({ node, level }) => node === name && level === 'warn')
    .filter(({ message }) => !message.startsWith('a new group begins'));
  expect(lines.map(({ message }) => message.slice(0, 20))).toEqual([
    'the store takes 80 %',
    'a write is refused: ',
  ]);
  const { waiting } = await sim.run(() => queue.counts());
  queue.work(() => Promise.reject(new Error('<html>'.repeat(500))), {
    attempts: 1,
    concurrency: 4,
  });
  await sim.sleep(2_000);
  expect(await sim.run(() => queue.counts())).toMatchObject({ failed: waiting });
  expect(store.status().bytes).toBeLessThan(101_000);
});

test('a map with a bound evicts alike on all copies, by every kind of write', async () => {
  const sim = await simulatedStore({ options: { bytesMax: 8_000 } });
  const { store } = sim.storeFollowers()[0];
  const cache = store.map('cache', { schema: z.number(), bytesMax: '1100' });
  const writes = [
    (key, ttlMs) => cache.set(key, 1, { ttlMs }),
    (key, ttlMs) => cache.increment(key, { ttlMs }),
    (key, ttlMs) => store.map('cache', { bytesMax: 1_100 }).increment(key, { ttlMs }),
    (key, ttlMs) => store.transaction((tx) => tx.set(cache, key, 1, { ttlMs })),
  ];
  await sim.run(() => cache.set('ok', 1));
  for (const [kind, write] of writes.entries()) {
    for (let at = 10; at < 20; at += 1) await sim.run(() => write(10 * kind + at, 60_000));
    expect((await sim.run(() => cache.list())).length).toBe(8);
  }
  for (const one of sim.stores()) {
    const keys = (await sim.run(() => one.map('cache').list())).map(([key]) => key);
    expect(keys.join()).toBe('43,44,45,46,47,48,49,ok');
  }
  const error = await sim.failure(() =>
    store.map('cache', { bytesMax: 1_100 }).set('k', 'x'.repeat(1_100)),
  );
  expect(error.message).toMatch(/^\[STORE_FULL].*bytesMax of its map/);
  expect((await sim.failure(() => cache.set('k', 'text'))).code).toBe('INVALID_VALUE');
  expect(() => store.map('cache', { maxBytes: 1 })).toThrow('maxBytes');
  store.map('large', { bytesMax: 8_000 });
  expect(sim.log.at(-1)).toMatchObject({
    map: 'large',
    message: expect.stringContaining('no effect'),
  });
});

test('small writes may take the half of the heap that an empty store leaves', async () => {
  process.execArgv = ['--max-old-space-size=4'];
  const { sim, store } = await loneStore();
  const map = store.map('m');
  await sim.run(() => Promise.all(Array.from({ length: 550 }, (_, at) => map.set(at, 1))));
  expect(await sim.run(() => map.list())).toHaveLength(550);
});

test('a large store of version 1 may take half of the heap, also after its move', async () => {
  const options = { expect: 1 };
  const release = holdAtVersion1();
  process.execArgv = ['--max-old-space-size=2'];
  const sim = await simulatedStore({ count: 1, options });
  const set = (key) => sim.at('n1').store.map('m').set(key, 'x'.repeat(200_000));
  for (const key of 'abcd') await sim.run(() => set(key));
  await sim.sleep(3_000);
  await sim.close('n1');
  release();
  sim.world.restart('n1');
  await sim.until(() => sim.stores()[0]?.status().version === 2);
  await sim.run(() => set('e'));
  expect((await sim.failure(() => set('f'))).code).toBe('STORE_FULL');
});

test("a voter's full container stops the growth at all members, and lowers no bytesMax", async () => {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(0);
  const rss = vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(MIB);
  onTestFinished(() => {
    for (const spy of [limit, rss]) spy.mockRestore();
  });
  const sim = await simulatedStore();
  // All members share this process, so the others must not read its limit.
  for (const name of ['n1', 'n2', 'n3']) {
    if (name === 'n3') limit.mockReturnValue(4 * MIB);
    else sim.options.cluster[name] = { containerBytes: 0 };
    await sim.close(name);
    sim.world.restart(name);
    await sim.untilStoreWorks();
  }
  const warnings = sim.log.filter(({ message }) => message.includes('may not fit'));
  expect(warnings).toMatchObject([{ node: 'n3', limitBytes: 4 * MIB }]);
  const bounds = boundsOf(sim);
  const map = sim.at('n1').store.map('m');
  const set = (key, length = 150_000) => map.set(key, 'x'.repeat(length));
  rss.mockReturnValue(3.5 * MIB);
  for (const key of 'ab') await sim.run(() => set(key).then(() => sim.pause(2_000)));
  const { code, message } = await sim.failure(() => set('c'));
  expect([code, boundsOf(sim)]).toEqual(['STORE_FULL', bounds]);
  expect(message).toContain(`${sim.at('n3').cluster.name} has nearly reached the memory limit`);
  await sim.run(() => map.delete('a').then(() => set('c', 140_000)));
  rss.mockReturnValue(MIB);
  await sim.sleep(62_000);
  expect(await sim.run(() => set('d'))).toBe(true);
});

test('a member in a container goes on while it cannot measure its memory', async () => {
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(4_096 * MIB);
  const rss = vi.spyOn(process.memoryUsage, 'rss').mockReturnValue(MIB);
  onTestFinished(() => {
    for (const spy of [limit, rss]) spy.mockRestore();
  });
  const { sim, store } = await loneStore();
  rss.mockImplementation(() => {
    throw new Error('EMFILE: too many open files, uv_resident_set_memory');
  });
  for (const key of 'ab')
    expect(await sim.run(() => store.map('m').set(key, 'x'.repeat(150_000)))).toBe(true);
});
