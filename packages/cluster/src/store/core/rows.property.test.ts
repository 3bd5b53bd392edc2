import { fc, test } from '@fast-check/vitest';
import { expect } from 'vitest';
import { nameOf, ownerOf } from './keys.js';
import { countersOf, Draft, EMPTY_STATE, rowBytes, StateLoader } from './rows.js';

const SPACES = ['m1:a', 'm2:a:', 'm10:0123456789', 'j1:q', 'p1:q', 'r1:q', 'f1:q', 'h1:x', 's'];
const key = fc.tuple(fc.constantFrom(...SPACES), fc.nat(40)).map((parts) => parts.join(''));
const value = fc.constantFrom(undefined, '', '12', '\u4e16');
const change = fc.tuple(key, value, fc.option(fc.nat(12), { nil: undefined }));
const commits = fc.array(fc.array(change, { maxLength: 250, size: 'max' }), { maxLength: 4 });

const valuesOf = (tree, prefix = '') => [...tree.entries(prefix)].map(({ value }) => value);
const byEnd = (rows) =>
  rows.filter(({ endsAt }) => endsAt >= 0).sort((a, b) => a.endsAt - b.endsAt);
const sum = (rows) => rows.reduce((bytes, row) => bytes + rowBytes(row), 0);

function checkTrees({ rows, ends, mapEnds, usage, bytes }) {
  expect(bytes).toBe(sum(valuesOf(rows)));
  expect(valuesOf(ends)).toEqual(byEnd(valuesOf(rows)));
  const maps = SPACES.slice(0, 3).sort();
  expect(mapEnds.size).toBe(byEnd(valuesOf(rows, 'm')).length);
  for (const map of maps) expect(valuesOf(mapEnds, map)).toEqual(byEnd(valuesOf(rows, map)));
  const parts = [
    { key: 'j1:q', bytes: sum([...'jprf'].flatMap((table) => valuesOf(rows, table))) },
    ...maps.map((map) => ({ key: map, bytes: sum(valuesOf(rows, map)) })),
  ];
  expect(valuesOf(usage)).toEqual(parts.filter((part) => part.bytes > 0));
}

test.prop([commits], { numRuns: 30 })(
  'all trees follow from the rows, also after loading',
  (all) => {
    let state = EMPTY_STATE;
    for (const changes of all) {
      const draft = new Draft(state);
      for (const [key, value, endsAt] of changes) {
        if (value === undefined) draft.delete(key);
        else draft.put(key, value, endsAt);
      }
      ({ state } = draft.commit());
    }
    checkTrees(state);
    const loader = new StateLoader();
    for (const row of valuesOf(state.rows)) loader.add(row);
    checkTrees(loader.finish(2, countersOf(state)));
  },
);

test('a key names its owner, whatever the name holds', () => {
  const owners = ['m2:a:key', 'h10:0123456789l1:x', 'sx'].map(ownerOf);
  expect(owners).toEqual(['m2:a:', 'h10:0123456789', '']);
  expect(owners.map(nameOf)).toEqual(['a:', '0123456789', '']);
});

test('a draft with wrong bytes is not committed', () => {
  expect(() => new Draft({ ...EMPTY_STATE, bytes: 1 }).commit()).toThrow('empty store');
});
