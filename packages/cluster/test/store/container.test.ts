// Tests the store near the memory limit of its container.
import { expect, test } from 'vitest';
import { mockContainer } from './mock-container.js';
import { addClient } from './simulated-clients.js';
import { simulatedStore } from './simulated-store.js';

const MIB = 1024 * 1024;
const LIMIT = 'pod/app/memory.limit_in_bytes';
const LIMIT_BYTES = 8 * MIB;
const LARGE = 'x'.repeat(150_000);

/** A store of 600 kB, in a container of which the process has `share`. */
async function inContainer(share, { files = { [LIMIT]: LIMIT_BYTES }, containerBytes = '' } = {}) {
  const container = mockContainer(files, share * LIMIT_BYTES);
  const options = { expect: 1, bytesMax: 4 * MIB };
  const sim = await simulatedStore({ count: 1, options, isStarted: false, isFounded: false });
  sim.options.cluster.n1 = { containerBytes };
  sim.add('n1');
  await sim.untilStoreWorks();
  const [store] = sim.stores();
  const map = store.map('m');
  for (const key of 'abcd') await sim.run(() => map.set(key, LARGE));
  await sim.sleep(1_500);
  const write = (key, value = LARGE) =>
    sim.run(() => map.set(key, value)).catch(({ code }) => code);
  return { container, sim, store, write };
}

test.each([0.81, 0.93])('a program that keeps %f of the limit goes on writing', async (share) => {
  const { write } = await inContainer(share);
  for (let at = 0; at < 30; at += 1) {
    expect(await write(at, 'x'.repeat(5_000))).toBe(true);
  }
});

test('growth that takes memory ends below the limit, and goes on when memory is free', async () => {
  const { container, sim, store, write } = await inContainer(0.7);
  const programBytes = container.usedBytes - 3 * store.status().bytes;
  for (let at = 0; (await write(at, 'x'.repeat(10_000))) === true; at += 1)
    container.usedBytes = programBytes + 3 * store.status().bytes;
  expect(container.usedBytes / LIMIT_BYTES).toBeGreaterThan(0.93);
  expect(container.usedBytes / LIMIT_BYTES).toBeLessThan(0.96);
  await sim.sleep(100_000);
  expect(await write('more')).toBe('STORE_FULL');
  container.usedBytes = 0.85 * LIMIT_BYTES;
  await sim.sleep(2_500);
  expect(await write('more', 'x'.repeat(50_000))).toBe(true);
  container.usedBytes = 0.5 * LIMIT_BYTES;
  await sim.sleep(2_500);
  expect(await write('most', LARGE.repeat(6))).toBe(true);
});

test('a cache evicts in a full container, by every kind of write', async () => {
  const { container, sim, store, write } = await inContainer(0.85);
  const client = await addClient(sim, 'script');
  const [cache, remote] = [store, client].map((one) => one.map('cache', { bytesMax: MIB }));
  const value = 'x'.repeat(1_000);
  for (let at = 100; at < 120; at += 1) await sim.run(() => cache.set(at, value, { ttlMs: 1e6 }));
  container.usedBytes = 0.97 * LIMIT_BYTES;
  await sim.sleep(2_500);
  const { bytes } = store.status();
  expect(await write('new', value)).toBe('STORE_FULL');
  const writes = [
    (key) => cache.set(key, value),
    (key) => cache.set(key, value, { ttlMs: 1e6 }),
    (key) => remote.set(key, value),
    (key) => store.transaction((tx) => tx.set(cache, key, value)),
    (key) => cache.increment(key),
  ];
  for (const [kind, one] of writes.entries())
    await sim.run(() => Promise.all([0, 1, 2, 3, 4, 5].map((at) => one(200 + 10 * kind + at))));
  expect(store.status().bytes).toBeLessThanOrEqual(bytes);
  expect((await sim.run(() => cache.list())).length).toBeGreaterThan(15);
  const error = await sim.failure(() => cache.set('large', LARGE));
  expect(error.message).toContain('memory limit of its container');
});

test('garbage is collected before it fills the container, and no sooner', async () => {
  const { container, sim } = await inContainer(0.85);
  const litter = async (share) => {
    container.usedBytes += share * LIMIT_BYTES;
    container.garbageBytes += share * LIMIT_BYTES;
    expect(container.usedBytes).toBeLessThan(LIMIT_BYTES);
    await sim.sleep(100);
  };
  await litter(0.09);
  expect(container.collectionCount).toBe(0);
  for (let at = 0; at < 20; at += 1) await litter(0.02);
  // Data that no collection frees does not cause one after the other.
  container.usedBytes = 0.98 * LIMIT_BYTES;
  container.garbageBytes = 0;
  container.collectionCount = 0;
  await sim.sleep(5_000);
  expect(container.collectionCount).toBe(1);
});

test('a member that is short of memory keeps room to load the store again', async () => {
  const { store, write } = await inContainer(0.81);
  for (let at = 0; (await write(at, 'x'.repeat(50_000))) === true; at += 1);
  expect(store.status().bytes / LIMIT_BYTES).toBeCloseTo(1 / 3, 1);
});

test('a cache evicts no more than its writes need', async () => {
  const { container, sim, store } = await inContainer(0.5);
  const cache = store.map('cache', { bytesMax: MIB });
  const fill = (from) =>
    sim.run(async () => {
      for (let at = from; at < from + 10; at += 1) await cache.set(at, 'x'.repeat(1_000));
      return (await cache.list()).length;
    });
  await fill(100);
  container.usedBytes = 0.85 * LIMIT_BYTES;
  await sim.run(() => store.map('m').set('e', LARGE));
  await sim.sleep(1_500);
  expect(await fill(200)).toBe(20);
});

test('a store that was larger before memory became short cannot grow back', async () => {
  const { container, sim, store, write } = await inContainer(0.5);
  for (const key of 'efgh') await write(key);
  for (const key of 'defgh') await sim.run(() => store.map('m').delete(key));
  container.usedBytes = 0.97 * LIMIT_BYTES;
  expect([await write('d'), await write('e')]).toEqual([true, 'STORE_FULL']);
});

test('a reservation limits nothing', async () => {
  const files = { [LIMIT]: 4_096 * MIB, 'pod/app/memory.soft_limit_in_bytes': LIMIT_BYTES };
  const { write } = await inContainer(2, { files });
  expect(await write('new')).toBe(true);
});

test('the limit of a parent group counts, and so does each change of it', async () => {
  const parent = 'pod/memory.limit_in_bytes';
  const { container, sim, write } = await inContainer(0.97, { files: { [parent]: LIMIT_BYTES } });
  expect(await write('e')).toBe('STORE_FULL');
  container.files[parent] = '9223372036854771712';
  await sim.sleep(2_500);
  expect(await write('e')).toBe(true);
  container.files[parent] = LIMIT_BYTES;
  await sim.sleep(1_500);
  expect([await write('f'), await write('g')]).toEqual([true, 'STORE_FULL']);
});

test.each([
  { containerBytes: '0', files: { [LIMIT]: LIMIT_BYTES }, outcome: true },
  { containerBytes: LIMIT_BYTES, files: {}, outcome: 'STORE_FULL' },
])('containerBytes of $containerBytes replaces the limit', async ({ outcome, ...options }) => {
  const { write } = await inContainer(0.97, options);
  expect(await write('new')).toBe(outcome);
});

test('a member that restarts with more memory lifts its bound', async () => {
  const { container, sim } = await inContainer(0.97);
  sim.world.crash('n1');
  container.files[LIMIT] = 4_096 * MIB;
  sim.world.restart('n1');
  await sim.sleep(1);
  await sim.untilStoreWorks();
  await sim.sleep(2_500);
  expect(await sim.run(() => sim.stores()[0].map('m').set('new', LARGE))).toBe(true);
});
