import { fc, test } from '@fast-check/vitest';
import {
  type DroppedKeys,
  emptyTree,
  type LeafFormat,
  OwnKeys,
  type Page,
  StoredKeys,
  type Tree,
  TreeLoader,
} from '@konsul/runtime/tree/internal';
import { describe, expect } from 'vitest';
import { tableKey } from './byte-string.js';
import { FieldKeys } from './field-keys.js';
import { reorder } from './reorder.js';
import { WatchRegistry } from './watch-registry.js';
import type { TouchedKeys } from './watch-set.js';

interface Row {
  readonly group: string;
  readonly name: string;
  readonly key: string;
  readonly modifyIndex: number;
}

const letter = fc.constantFrom(...'aabbAB/', '\0', 'é', '\ud800', '😀');
const names = fc.tuple(
  fc.string({ unit: letter, maxLength: 2 }),
  fc.string({ unit: letter, maxLength: 3 }),
);
const row = fc.tuple(names, fc.nat(50)).map(
  ([[group, name], modifyIndex]): Row => ({
    group,
    name,
    key: tableKey(group, name),
    modifyIndex,
  }),
);
/** A key, or its beginning, which may end inside a name or a character. */
const position = fc.tuple(row, fc.nat(8)).map(([{ key }, length]) => key.slice(0, length));

const change = fc.oneof(
  { weight: 3, arbitrary: fc.record({ put: fc.array(row, { maxLength: 50, size: 'max' }) }) },
  { weight: 2, arbitrary: fc.record({ deleteEach: fc.integer({ min: 1, max: 5 }), position }) },
  { weight: 2, arbitrary: fc.record({ deletePrefix: position }) },
  fc.record({ commit: fc.constantFrom('plain', 'and load') }),
);
const changes = fc.array(change, { maxLength: 16, size: 'max' });
const positions = fc.array(position, { minLength: 6, maxLength: 6 });
const pageSize = fc.constantFrom(4, 5, 12);

const sorted = (rows: Map<string, Row>): Row[] =>
  [...rows.values()].sort((left, right) => (left.key < right.key ? -1 : 1));

/** Compares by identity, which is much faster than `toEqual`. */
function expectRows(entries: Iterable<{ key: string; value: Row }>, rows: readonly Row[]): void {
  const found = [...entries];
  expect(found.length).toBe(rows.length);
  expect(found.findIndex(({ key, value }, at) => value !== rows[at] || key !== value.key)).toBe(-1);
}

/** Whatever a page holds or says must follow from the tree's present rows. */
function faultsOf({ root, shape }: Tree<Row>): string[] {
  const faults: string[] = [];
  const depths = new Set<number>();
  const visit = (page: Page, depth: number): Row[] => {
    const { isLeaf, items } = page;
    const rows = items.flatMap((item) =>
      isLeaf ? [shape.format.rowOf(item)] : visit(item as Page, depth + 1),
    );
    const most = isLeaf ? shape.pageSize : Math.min(shape.pageSize, 24);
    const least = page !== root ? Math.max(2, most >> 2) : isLeaf ? 0 : 2;
    if (isLeaf) depths.add(depth);
    if (items.length < least || items.length > most) faults.push('size');
    if (page.firstKey !== (rows[0]?.key ?? '')) faults.push('first key');
    if (page.entryCount !== rows.length) faults.push('count');
    if (page.newestIndex !== newestOf(rows)) faults.push('index');
    return rows;
  };
  visit(root, 0);
  return depths.size > 1 ? [...faults, 'depth'] : faults;
}

function newestOf(rows: readonly Row[]): number {
  return Math.max(0, ...rows.map(({ modifyIndex }) => modifyIndex));
}

function woken(commit: Omit<TouchedKeys, 'table'>, watched: readonly string[]): string[] {
  const registry = new WatchRegistry();
  const calls: string[] = [];
  for (const at of watched) {
    for (const method of ['addKey', 'addPrefix'] as const) {
      const watch = registry.createWatchSet();
      watch[method]('rows', at);
      watch.onFire(() => calls.push(`${method} ${at}`));
    }
  }
  registry.fire([{ ...commit, table: 'rows' }]);
  return calls.sort();
}

/** The keys that one `deletePrefix` has deleted, kept in a plain sorted list. */
function droppedList(keys: readonly string[]): DroppedKeys {
  return {
    size: keys.length,
    keys: () => keys,
    has: (key) => keys.includes(key),
    hasPrefix: (prefix) => keys.some((key) => key.startsWith(prefix)),
  };
}

function loaded(empty: Tree<Row>, rows: readonly Row[]): Tree<Row> {
  const loader = new TreeLoader(empty);
  for (const one of rows) loader.put(one.key, one);
  return loader.finish();
}

describe.each<[string, LeafFormat<Row>]>([
  ['stores its keys', new StoredKeys()],
  ['has rows with a key', new OwnKeys<Row>()],
  ['reads keys from fields', new FieldKeys<Row>(['group', 'name'])],
])('a tree with small pages that %s', (_name, format) => {
  test.prop([changes, positions, pageSize], { numRuns: 60 })(
    'equals a sorted map, wakes the watches of the changed keys, and keeps nothing deleted',
    (steps, probes, size) => {
      const empty = emptyTree('rows', format, size);
      const model = new Map<string, Row>();
      const versions: [Tree<Row>, Row[]][] = [];
      let open = empty.begin();
      let touched = { keys: [] as string[], dropped: [] as DroppedKeys[] };
      for (const step of [...steps, { commit: 'plain' }]) {
        const before = sorted(model);
        if ('put' in step) {
          for (const one of step.put) {
            open.put(one.key, one);
            model.set(one.key, one);
            touched.keys.push(one.key);
          }
        } else if ('deleteEach' in step) {
          const keys = before.filter((_, at) => at % step.deleteEach === 0).map(({ key }) => key);
          const doomed = [step.position, ...keys.filter((key) => key >= step.position).reverse()];
          for (const key of doomed) {
            if (model.has(key)) touched.keys.push(key);
            expect(open.delete(key)).toBe(model.delete(key));
          }
        } else if ('deletePrefix' in step) {
          const keys = before
            .map(({ key }) => key)
            .filter((key) => key.startsWith(step.deletePrefix));
          expect(open.deletePrefix(step.deletePrefix)).toBe(keys.length);
          for (const key of keys) model.delete(key);
          if (keys.length > 0) touched.dropped.push(droppedList(keys));
        } else {
          const own = open.commit();
          expect(own.keys).toEqual(touched.keys);
          const listed = ({ dropped = [] }: Omit<TouchedKeys, 'table'>): unknown =>
            dropped.map((some) => [
              some.size,
              [...some.keys()],
              probes.map((at) => [some.has(at), some.hasPrefix(at)]),
            ]);
          expect(listed(own)).toEqual(listed(touched));
          const watched = [
            ...probes,
            ...(versions.at(-1)?.[1].slice(0, 3) ?? []).map(({ key }) => key),
          ];
          expect(woken(own, watched)).toEqual(woken(touched, watched));
          const tree = step.commit === 'plain' ? own.tree : loaded(empty, before);
          versions.push([own.tree, before], [tree, before]);
          open = tree.begin();
          touched = { keys: [], dropped: [] };
        }
      }
      for (const [tree, rows] of versions) {
        expect(faultsOf(tree)).toEqual([]);
        expectRows(tree.entries(), rows);
        expect(rows.filter((one) => tree.get(one.key) !== one)).toEqual([]);
        for (const probe of probes) {
          const below = rows.filter(({ key }) => key.startsWith(probe));
          expectRows(tree.entries(probe), below);
          expectRows(
            tree.entriesFrom(probe),
            rows.filter(({ key }) => key >= probe),
          );
          expect([tree.count(probe), tree.newestIndex(probe)]).toEqual([
            below.length,
            newestOf(below),
          ]);
          expect(tree.get(probe)).toBe(rows.find(({ key }) => key === probe));
        }
      }
    },
  );

  test.prop([fc.array(row, { maxLength: 200, size: 'max' }), fc.nat(200), pageSize], {
    numRuns: 50,
  })(
    'loads rows of which only some are sorted, and the last row of a key wins',
    (rows, sortedCount, size) => {
      const byKey = (some: readonly Row[]): Row[] =>
        sorted(new Map(some.map((one) => [one.key, one])));
      const given = [
        ...rows.slice(0, 3),
        ...byKey(rows.slice(0, sortedCount)),
        ...rows.slice(sortedCount),
      ];
      const tree = loaded(emptyTree('rows', format, size), given);
      expect(faultsOf(tree)).toEqual([]);
      expectRows(tree.entries(), byKey(given));
    },
  );
});

test.prop([fc.array(row, { maxLength: 200, size: 'max' }), pageSize], { numRuns: 50 })(
  'a tree that is built from another has the same rows, in the order of its own key',
  (given, size) => {
    const rows = given.filter(({ group, name }) => !(group + name).includes('\0'));
    const source = loaded(emptyTree('source', new FieldKeys<Row>(['name', 'group']), size), rows);
    const steps = reorder(source, emptyTree('rows', new FieldKeys<Row>(['group', 'name']), size));
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    expect(faultsOf(step.value)).toEqual([]);
    expectRows(step.value.entries(), sorted(new Map(rows.map((one) => [one.key, one]))));
  },
);

test('a prefix is counted and deleted without a visit to most of its rows', () => {
  const seen = new Set<number>();
  const loader = new TreeLoader(emptyTree<{ readonly key: string }>('rows', new OwnKeys()));
  for (let at = 0; at < 30_000; at += 1) {
    const key = String(at).padStart(5, '0');
    const get = (): string => (seen.add(at) ? key : '');
    loader.put(key, Object.defineProperty({ key }, 'key', { get }));
  }
  const tree = loader.finish();
  seen.clear();
  expect([tree.count('1'), tree.begin().deletePrefix('1')]).toEqual([10_000, 10_000]);
  expect(seen.size).toBeLessThan(50);
});
