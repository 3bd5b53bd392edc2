import { expect, test } from 'vitest';
import { uncut } from '../../src/store/api/pages.js';
import { addClient } from './simulated-clients.js';
import { loneStore } from './simulated-store.js';

const numbers = (count) => Array.from({ length: count }, (_, at) => at);

test('a list has all keys, and a loop gets pages, at a member and a client', async () => {
  const { sim, store } = await loneStore();
  await sim.run(() => Promise.all(numbers(2_500).map((key) => store.map('m').set(key, key))));
  for (const caller of [store, await addClient(sim, 'client')]) {
    const map = caller.map('m');
    const lists = [
      (options) => map.list(options),
      (options) => caller.transaction((tx) => tx.list(map, options)),
    ];
    for (const list of lists) {
      expect(await sim.run(() => list(undefined))).toHaveLength(2_500);
      expect(await sim.run(() => list({ prefix: '1' }))).toHaveLength(1_111);
      expect(await sim.run(() => list({ limit: 7 }))).toHaveLength(7);
      const lengths = [];
      for (let after: string | undefined; lengths.at(-1) !== 0;) {
        const page = await sim.run(() => list({ after }));
        lengths.push(page.length);
        after = page.at(-1)?.[0];
      }
      expect(lengths).toEqual([1_000, 1_000, 500, 0]);
    }
  }
});

test('the lists of a queue have all jobs', async () => {
  const { sim, store } = await loneStore();
  const queue = store.queue('q');
  await sim.run(() => Promise.all(numbers(1_001).map((id) => queue.add(0, { id }))));
  await sim.run(() => Promise.all(numbers(1_001).map((id) => queue.cancel(id))));
  for (const list of [queue.list, queue.failed]) {
    expect(await sim.run(() => list())).toHaveLength(1_001);
    expect(await sim.run(() => list({ after: undefined }))).toHaveLength(1_000);
  }
});

test('a list that may be cut fails, unless it is a page', () => {
  const items = Array(100_000);
  expect(() => uncut(items, {})).toThrow('the list has 100000 entries or more');
  expect(uncut(items, { limit: 100_000 })).toBe(items);
  expect(uncut(items.slice(1), {})).toHaveLength(99_999);
});
