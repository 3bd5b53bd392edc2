import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { emptyTree, type Tree } from './tree.js';

const anyKey = fc.oneof(
  fc
    .array(fc.constantFrom('a', 'b', 'ab', '/', '\xff', '\0', '\ud83d', '\uffff'), { maxLength: 5 })
    .map((parts) => parts.join('')),
  fc.constantFrom('config/web/port', 'config/web', 'config/', 'config/db/host'),
);

type Change =
  | { type: 'put'; key: string; value: number }
  | { type: 'delete'; key: string }
  | { type: 'deletePrefix'; key: string }
  | { type: 'commit' };

const change: fc.Arbitrary<Change> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({ type: fc.constant('put' as const), key: anyKey, value: fc.nat() }),
  },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('delete' as const), key: anyKey }) },
  fc.record({ type: fc.constant('deletePrefix' as const), key: anyKey }),
  fc.record({ type: fc.constant('commit' as const) }),
);

/**
 * A simple model to compare the tree with: a plain map. `sorted` lists its entries in the tree's
 * order.
 */
type Model = Map<string, number>;

function sorted(model: Model): [string, number][] {
  return [...model].sort(([left], [right]) => (left < right ? -1 : 1));
}

function contents(tree: Tree<number>): [string, number][] {
  return Array.from(tree.entries(), ({ key, value }) => [key, value]);
}

function applyToModel(model: Model, step: Change): Set<string> {
  const touched = new Set<string>();
  if (step.type === 'put') {
    model.set(step.key, step.value);
    touched.add(step.key);
  } else if (step.type === 'delete') {
    if (model.delete(step.key)) touched.add(step.key);
  } else if (step.type === 'deletePrefix') {
    for (const key of [...model.keys()]) {
      if (key.startsWith(step.key) && model.delete(key)) touched.add(key);
    }
  }
  return touched;
}

describe('a tree', () => {
  test.prop([fc.array(anyKey, { size: 'medium' }), anyKey], { numRuns: 300 })(
    'gives the last value below a prefix',
    (keys, prefix) => {
      const changes = emptyTree<string>('tree', undefined, 4).begin();
      for (const key of keys) changes.put(key, key);
      const below = keys.filter((key) => key.startsWith(prefix)).sort();
      expect(changes.last(prefix)).toBe(below.at(-1));
      expect(changes.commit().tree.last(prefix)).toBe(below.at(-1));
    },
  );

  test.prop([fc.array(change, { maxLength: 60 }), anyKey], { numRuns: 500 })(
    'has the same content and order as a sorted map, and old versions stay unchanged',
    (changes, probe) => {
      const model: Model = new Map();
      const versions: { tree: Tree<number>; expected: [string, number][] }[] = [];
      let tree = emptyTree<number>('test');
      let transaction = tree.begin();
      let touched = new Set<string>();
      for (const step of [...changes, { type: 'commit' } as const]) {
        if (step.type === 'put') transaction.put(step.key, step.value);
        else if (step.type === 'delete') {
          expect(transaction.delete(step.key)).toBe(model.has(step.key));
        } else if (step.type === 'deletePrefix') {
          const before = model.size;
          const expected = [...model.keys()].filter((key) => key.startsWith(step.key)).length;
          expect(transaction.deletePrefix(step.key)).toBe(expected);
          expect(before).toBeGreaterThanOrEqual(expected);
        } else {
          const commit = transaction.commit();
          const dropped = commit.dropped.flatMap((some) => [...some.keys()]);
          expect(new Set([...commit.keys, ...dropped])).toEqual(touched);
          tree = commit.tree;
          versions.push({ tree, expected: sorted(model) });
          transaction = tree.begin();
          touched = new Set();
        }
        for (const key of applyToModel(model, step)) touched.add(key);
        expect(transaction.get(probe)).toBe(model.get(probe));
      }
      for (const { tree: version, expected } of versions) {
        expect(contents(version)).toEqual(expected);
        expect(version.size).toBe(expected.length);
        expect(version.get(probe)).toBe(new Map(expected).get(probe));
        const under = expected.filter(([key]) => key.startsWith(probe));
        expect(Array.from(version.entries(probe), ({ key, value }) => [key, value])).toEqual(under);
        const above = expected.filter(([key]) => key >= probe);
        const found = Array.from(version.entriesFrom(probe), ({ key, value }) => [key, value]);
        expect(found).toEqual(above);
      }
    },
  );

  test.prop([fc.array(change, { maxLength: 60 }), anyKey], { numRuns: 300 })(
    'knows the newest index below any prefix',
    (changes, probe) => {
      const model: Model = new Map();
      let tree = emptyTree<number>('test');
      changes.forEach((step, at) => {
        const transaction = tree.begin();
        const stamped = step.type === 'put' ? { ...step, value: at + 1 } : step;
        if (stamped.type === 'put') transaction.put(stamped.key, stamped.value);
        else if (stamped.type === 'delete') transaction.delete(stamped.key);
        else if (stamped.type === 'deletePrefix') transaction.deletePrefix(stamped.key);
        applyToModel(model, stamped);
        tree = transaction.commit().tree;
        for (const prefix of ['', probe, probe.slice(0, 1)]) {
          const under = [...model].filter(([key]) => key.startsWith(prefix));
          expect(tree.newestIndex(prefix)).toBe(Math.max(0, ...under.map(([, value]) => value)));
          const values = Array.from(tree.entries(prefix), ({ value }) => value);
          const since = values[values.length >> 1] ?? 0;
          expect([...tree.changedSince(prefix, since)]).toEqual(
            values.filter((one) => one > since),
          );
        }
      });
    },
  );

  test.prop([fc.array(change, { maxLength: 40 })])(
    'a transaction that is not committed changes nothing',
    (changes) => {
      const seeded = emptyTree<number>('test').begin();
      for (const key of ['a', 'ab', 'ab/c', 'b']) seeded.put(key, 1);
      const { tree } = seeded.commit();
      const before = contents(tree);
      const transaction = tree.begin();
      for (const step of changes) {
        if (step.type === 'put') transaction.put(step.key, step.value);
        else if (step.type === 'delete') transaction.delete(step.key);
        else if (step.type === 'deletePrefix') transaction.deletePrefix(step.key);
      }
      expect(contents(tree)).toEqual(before);
    },
  );

  test.prop([fc.uniqueArray(anyKey, { maxLength: 30 }), fc.nat()])(
    'changes after a commit do not affect the committed tree',
    (keys, value) => {
      const transaction = emptyTree<number>('test').begin();
      for (const key of keys) transaction.put(key, value);
      const { tree } = transaction.commit();
      const before = contents(tree);
      for (const key of keys) transaction.put(key, value + 1);
      transaction.deletePrefix('a');
      expect(contents(tree)).toEqual(before);
    },
  );
});
