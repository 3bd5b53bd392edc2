import { fc, test } from '@fast-check/vitest';
import { describe, expect, vi } from 'vitest';
import { compareTexts } from './claim.js';
import { BUCKET_COUNT, bucketOf } from './digest.js';
import { compareVersions, type RunHistory } from './history.js';
import type { Item } from './item.js';
import { ItemIndex } from './item-index.js';

const history: RunHistory = ['aa', 'bb', 'cc'].map((run, place) => ({
  run,
  cuts: 0,
  epoch: place + 1,
  primary: 'dc1',
  start: 1,
  end: 20,
}));

const item: fc.Arbitrary<Item> = fc.record({
  key: fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'),
  kind: fc.constant(0),
  version: fc.record({
    run: fc.constantFrom('aa', 'bb', 'cc', 'elsewhere'),
    index: fc.integer({ min: 1, max: 20 }),
  }),
  value: fc.option(fc.uint8Array({ maxLength: 2 }), { nil: undefined }),
});
const change = fc.oneof(
  item.map((put) => ({ key: put.key, put })),
  fc.constantFrom('a', 'b', 'c').map((key) => ({ key, put: undefined })),
);

/** Applies changes to an index and to a plain map. The index is read before those at `readsAt`. */
function play(
  changes: readonly { readonly key: string; readonly put: Item | undefined }[],
  readsAt: readonly number[] = [],
): {
  readonly index: ItemIndex;
  readonly items: ReadonlyMap<string, Item>;
} {
  const index = new ItemIndex();
  const items = new Map<string, Item>();
  for (const [at, { key, put }] of changes.entries()) {
    if (readsAt.includes(at)) Array.from(index.changesAfter(history, { run: 'aa', index: 0 }));
    index.refresh(key, put);
    if (put === undefined) items.delete(key);
    else items.set(key, put);
  }
  return { index, items };
}

describe('the index of items', () => {
  test.prop([fc.array(change, { maxLength: 60 })])(
    'gives the same digests, whichever way the items were written',
    (changes) => {
      const { index, items } = play(changes);
      const fresh = play([...items.values()].map((put) => ({ key: put.key, put }))).index;
      expect(index.rootDigest()).toEqual(fresh.rootDigest());
      expect(String(index.nodeDigests())).toBe(String(fresh.nodeDigests()));
      expect(index.size).toBe(items.size);
      for (const { key, value } of items.values()) {
        expect(index.liveKeys(bucketOf(key)).includes(key)).toBe(value !== undefined);
      }
    },
  );

  test.prop([
    fc.array(change, { maxLength: 60 }),
    fc.record({
      run: fc.constantFrom('aa', 'bb', 'cc'),
      index: fc.integer({ min: 0, max: 20 }),
      key: fc.option(fc.constantFrom('a', 'c', 'f'), { nil: undefined }),
    }),
    fc.array(fc.nat(60)),
  ])(
    'tells what changed after a position, oldest first, as a sorted list does',
    (changes, after, readsAt) => {
      const { index, items } = play(changes, readsAt);
      const expected = [...items.values()]
        .filter(({ version }) => history.some(({ run }) => run === version.run))
        .filter(({ key, version }) => {
          const order = compareVersions(history, version, after);
          return order > 0 || (order === 0 && after.key !== undefined && key > after.key);
        })
        .sort(
          (a, b) => compareVersions(history, a.version, b.version) || compareTexts(a.key, b.key),
        );
      expect([...index.changesAfter(history, after)].map(({ key }) => key)).toEqual(
        expected.map(({ key }) => key),
      );
    },
  );

  test('sorts only the newest changes for a read, however many keys there are', () => {
    const index = new ItemIndex();
    const write = (key: string, at: number): void =>
      index.refresh(key, { key, kind: 0, version: { run: 'aa', index: at }, value: undefined });
    const keysAfter = (at: number): string[] =>
      Array.from(index.changesAfter(history, { run: 'aa', index: at }), ({ key }) => key);
    for (let at = 0; at < 1_000; at += 1) write(`old/${at}`, 1);
    write('b', 2);
    expect(keysAfter(1)).toEqual(['b']);
    write('c', 2);
    write('a', 2);
    const sort = vi.spyOn(Array.prototype, 'sort');
    const keys = keysAfter(1);
    const sortedCount = sort.mock.contexts.flat().length;
    sort.mockRestore();
    expect(keys).toEqual(['a', 'b', 'c']);
    expect(sortedCount).toBeLessThan(10);
  });

  test('keeps the last change of each key when it removes outdated changes', () => {
    const write = (key: string, run: string, index: number) => ({
      key,
      put: { key, kind: 0, version: { run, index }, value: undefined },
    });
    const once = [write('read', 'aa', 1), write('unread', 'aa', 2), write('later', 'bb', 1)];
    const often = Array.from({ length: 5_000 }, (_, at) => write('busy', 'aa', at + 3));
    const { index } = play([...once, ...often], [1]);
    expect([...index.changesAfter(history, { run: 'aa', index: 0 })]).toEqual([
      { key: 'read', run: 'aa', index: 1 },
      { key: 'unread', run: 'aa', index: 2 },
      { key: 'busy', run: 'aa', index: 5_002 },
      { key: 'later', run: 'bb', index: 1 },
    ]);
  });

  test.prop([item, item])('different items have different digests', (one, other) => {
    const [first, second] = [one, other].map((put) => play([{ key: put.key, put }]).index);
    const isSame = JSON.stringify(one) === JSON.stringify(other);
    const isEmpty = one.value === undefined && other.value === undefined;
    expect(String(first?.rootDigest()) === String(second?.rootDigest())).toBe(isSame || isEmpty);
  });
});

test.prop([fc.string()])('every key has a valid bucket', (key) => {
  expect(bucketOf(key)).toBeGreaterThanOrEqual(0);
  expect(bucketOf(key)).toBeLessThan(BUCKET_COUNT);
});
