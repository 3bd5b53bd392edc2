import { expect, test } from 'vitest';
import { simulatedStore } from './simulated-store.js';

const codeOf = (call) =>
  call.then(
    () => 'written',
    ({ code }) => code,
  );

function writesOf(store, signal) {
  const [map, queue] = [store.map('things'), store.queue('jobs')];
  return [
    map.set('set', 'A', { signal }),
    map.delete('kept', { signal }),
    map.increment('count', { signal }),
    map.update('update', () => 'A', { signal }),
    map.clear({ prefix: 'kept', signal }),
    store.transaction((tx) => tx.set(map, 'transaction', 'A'), { signal }),
    queue.add('A', { signal }),
    queue.remove('kept', { signal }),
  ];
}

test('the log refuses every kind of write with the signal of a lock that has ended', async () => {
  const sim = await simulatedStore();
  const { store } = sim.storeFollowers()[0];
  const [map, queue] = [store.map('things'), store.queue('jobs')];
  await sim.run(() => Promise.all([map.set('kept', 0), queue.add(0, { id: 'kept' })]));
  await sim.run(() => map.set('brief', 0, { ttlMs: 1 }));
  const signal = await sim.run(() => store.lock('l', (given) => given));
  const codes = await sim.run(() => Promise.all(writesOf(store, signal).map(codeOf)));
  expect(codes).toEqual(Array(8).fill('LEASE_LOST'));
  expect(await sim.run(() => map.list({ signal }))).toEqual([['kept', 0]]);
  expect(await sim.run(() => queue.counts())).toMatchObject({ waiting: 1 });
});

test('a lock is held until the writes with its signal have ended, awaited or not', async () => {
  const sim = await simulatedStore();
  const { store } = sim.storeFollowers()[0];
  await sim.run(() => store.map('things').set('kept', 0));
  const writes = [];
  const work = (signal) => {
    writes.push(...writesOf(store, signal), ...writesOf(store, signal));
  };
  await sim.run(() => store.lock('l', work));
  expect(await sim.run(() => Promise.all(writes.map(codeOf)), 1)).toEqual(
    Array(16).fill('written'),
  );
});

test.each([1, 2, 3])('a cut-off holder does not overwrite the next one: seed %i', async (seed) => {
  const sim = await simulatedStore({ seed });
  const [a, b] = sim.storeFollowers();
  // Its clock is so slow that it never suspects the loss.
  sim.world.setClockRate(a.name, 0.3);
  let [heal, written] = [undefined, undefined];
  const holding = codeOf(
    a.store.lock('l', async (signal) => {
      heal = sim.world.partition([[a.name], sim.names.filter((name) => name !== a.name)]);
      written = await codeOf(a.store.map('things').set('k', 'A', { signal }));
    }),
  );
  await sim.until(() => heal !== undefined);
  await sim.run(() =>
    b.store.lock('l', (signal) => b.store.map('things').set('k', 'B', { signal })),
  );
  heal();
  expect(await sim.run(() => holding)).toBe('LEASE_LOST');
  expect(['LEASE_LOST', 'ABORTED']).toContain(written);
  expect(await sim.run(() => b.store.map('things').get('k'))).toBe('B');
});

test('lock fails if only the answer of its release shows that another has held it', async () => {
  const sim = await simulatedStore();
  const [a, b] = sim.storeFollowers();
  let finish: (() => void) | undefined;
  const holding = codeOf(a.store.lock('l', () => new Promise((resolve) => (finish = resolve))));
  await sim.until(() => finish !== undefined);
  // A suspended machine's monotonic clock stands still.
  sim.world.setClockRate(a.name, 0.01);
  await sim.run(() => b.store.lock('l', () => undefined, { timeoutMs: 30_000 }));
  sim.world.setClockRate(a.name, 1);
  finish();
  expect(await sim.run(() => holding)).toBe('LEASE_LOST');
});
