import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import {
  covers,
  mergeHistories,
  partialHistory,
  type RunHistory,
  syncedVersionOf,
} from './history.js';

const runs = ['a', 'b', 'c', 'd'].map((run, at) => ({
  run,
  cuts: 0,
  epoch: at,
  primary: 'dc1',
  start: at,
}));
const history: fc.Arbitrary<RunHistory> = fc
  .tuple(fc.subarray(runs), fc.array(fc.nat(9), { minLength: 4, maxLength: 4 }))
  .map(([some, ends]) => some.map((run, at) => ({ ...run, end: ends[at] ?? 0 })));
const version = fc.record({ run: fc.constantFrom('a', 'b', 'c', 'd'), index: fc.nat(9) });

describe("histories, the runs from which a datacenter's data descends", () => {
  test.prop([history, history, version])(
    'cover after a union everything that one of them covers',
    (one, other, seen) => {
      const both = mergeHistories(one, other);
      expect(covers(both, seen)).toBe(covers(one, seen) || covers(other, seen));
      expect(mergeHistories(other, one)).toEqual(both);
    },
  );

  test.prop([history, history, version])(
    'cover nothing new after partialHistory',
    (own, source, seen) => {
      const isNothing = seen.index === 0;
      expect(covers(partialHistory(own, source), seen) && !isNothing).toBe(
        covers(own, seen) && !isNothing,
      );
    },
  );

  test.prop([history])('have the synced version of their newest run that is not empty', (own) => {
    const synced = syncedVersionOf(own);
    expect(synced?.run).toBe(own.filter(({ end }) => end > 0).at(-1)?.run);
    if (synced !== undefined) expect(covers(own, synced)).toBe(true);
  });
});
