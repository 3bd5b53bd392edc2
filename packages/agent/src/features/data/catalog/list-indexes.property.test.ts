import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ListIndexes } from './list-indexes.js';

const START_MS = 1_800_000_000_000;
const hashes = fc.constantFrom(5, 1_000_000, 77, 2 ** 47 + 9);

test('the index of a query rises with each change, and with nothing else', async () => {
  // The last hash has the same lower bits as the first.
  const hash = fc.oneof(hashes, fc.constant(2 ** 30 + 5));
  const steps = fc.array(fc.record({ hash, stepMs: fc.integer({ min: -5000, max: 5000 }) }));
  await fc.assert(
    fc.property(steps, (all) => {
      const indexes = new ListIndexes();
      let last = { hash: -1, index: 0 };
      let wallMs = START_MS;
      for (const { hash, stepMs } of all) {
        wallMs += stepMs;
        const { index, isNew } = indexes.indexOf({ query: 'q', hash, wallMs }, last.index);
        expect([isNew, index > last.index]).toEqual([hash !== last.hash, hash !== last.hash]);
        expect(indexes.indexOf({ query: 'q', hash, wallMs }, 0).index).toBe(index);
        last = { hash, index };
      }
    }),
  );
});

test('a caller that moves between agents with different clocks wakes only for changes', async () => {
  const steps = fc.array(fc.record({ hash: hashes, agent: fc.constantFrom(0, 1) }));
  await fc.assert(
    fc.property(steps, (all) => {
      const agents = [new ListIndexes(), new ListIndexes()] as const;
      let last = { hash: -1, index: 0 };
      for (const { hash, agent } of all) {
        const list = { query: 'q', hash, wallMs: START_MS + agent * 60_000 };
        const { index, isNew } = agents[agent].indexOf(list, last.index);
        expect(isNew).toBe(hash !== last.hash);
        expect(index).toBeGreaterThanOrEqual(last.index + Number(isNew));
        last = { hash, index };
      }
    }),
  );
});

test('a query that was forgotten continues above its last index', () => {
  const indexes = new ListIndexes();
  const ask = (query: string, hash: number): number =>
    indexes.indexOf({ query, hash, wallMs: START_MS }, 0).index;
  const [, , last = 0] = [3, 2, 1].map((hash) => ask('q', hash));
  for (let other = 0; other < 10_000; other += 1) ask(String(other), 1);
  expect(ask('q', 0)).toBeGreaterThan(last);
});
