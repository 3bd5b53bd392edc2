import { fc, test } from '@fast-check/vitest';
import { describe, expect, it } from 'vitest';
import {
  doubtOf,
  doubtOfDeletions,
  type KeyTree,
  markOf,
  nextIndex,
  planMirror,
} from './mirror-plan.js';

const treeOf = (entries: Readonly<Record<string, string>>): KeyTree =>
  new Map(
    Object.entries(entries).map(([key, text]) => [
      key,
      { value: Buffer.from(text), flags: 0, modifyIndex: 1 },
    ]),
  );
const marksOf = (tree: KeyTree): Map<string, string> =>
  new Map([...tree].map(([key, pair]) => [key, markOf(pair)]));

describe('an answer of the source', () => {
  const memory = { index: 10, written: marksOf(treeOf({ a: '1' })) };

  it.each([
    [
      'without a leader',
      { index: 20, isLeaderKnown: false, hidden: 'none', tree: treeOf({ a: '1' }) },
      /leader/,
    ],
    [
      'that is empty at an old index',
      { index: 10, isLeaderKnown: true, hidden: 'none', tree: treeOf({}) },
      /empty/,
    ],
    [
      'that is empty at a lower one',
      { index: 1, isLeaderKnown: true, hidden: 'none', tree: treeOf({}) },
      /empty/,
    ],
    [
      'with a part hidden from the token',
      { index: 20, isLeaderKnown: true, hidden: 'some', tree: treeOf({ a: '1' }) },
      /access control/,
    ],
  ] as const)('%s is doubted', (_case, answer, reason) => {
    expect(doubtOf(answer, memory)).toMatch(reason);
  });

  it('that is empty because all keys were deleted is accepted', () => {
    expect(
      doubtOf({ index: 11, isLeaderKnown: true, hidden: 'none', tree: treeOf({}) }, memory),
    ).toBeUndefined();
  });

  it('to a caller without a token deletes nothing if the default policy is deny', () => {
    const answer = { index: 11, isLeaderKnown: true, hidden: 'unknown', tree: treeOf({}) } as const;
    expect(doubtOf(answer, memory)).toBeUndefined();
    expect(doubtOfDeletions(answer)).toMatch(/without a token/);
    expect(doubtOfDeletions({ ...answer, hidden: 'none' })).toBeUndefined();
  });

  it('with a lower index than before leads to a new start from index 0', () => {
    expect([nextIndex(5, 9), nextIndex(9, 9), nextIndex(12, 9)]).toEqual([0, 9, 12]);
  });
});

describe('a mirror', () => {
  const keys = fc.constantFrom<string>('a', 'b', 'c', 'd');
  const entries = fc.dictionary(keys, fc.constantFrom('1', '2'));

  test.prop([entries, entries, entries])(
    'copies every key of the source, and deletes only keys that are still as it wrote them',
    (from, to, wrote) => {
      const [source, target, written] = [treeOf(from), treeOf(to), marksOf(treeOf(wrote))];
      const { puts, deletes, kept } = planMirror(source, target, written);
      for (const key of Object.keys(from)) expect(puts.includes(key)).toBe(from[key] !== to[key]);
      for (const key of Object.keys(to)) {
        const isGone = !(key in from) && key in wrote;
        expect(deletes.includes(key)).toBe(isGone && wrote[key] === to[key]);
        expect(kept.includes(key)).toBe(isGone && wrote[key] !== to[key]);
      }
      expect(deletes.every((key) => key in to)).toBe(true);
    },
  );
});
