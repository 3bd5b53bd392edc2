import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { confirmed, dependsOnTime, judgeDowntime } from './downtime.js';
import { Draft, EMPTY_STATE } from './rows.js';

const [OWN, GAP] = [1_000, 60_000];
const at = (timeMs, term = 4, sinceTerm = 2) => ({ reading: { timeMs, term, sinceTerm } });
const [RIGHT, AHEAD, BEHIND, NONE] = [at(OWN + GAP), at(1e12), at(-1e12), { wallMs: 0 }];
const judge = (answers, more = {}) =>
  judgeDowntime({
    term: 5,
    voterLists: [['a', 'b', 'c']],
    answers: new Map(Object.entries(answers)),
    ownTimeMs: OWN,
    commandTerm: 4,
    backupOffsetMs: undefined,
    ...more,
  });

test.each([
  ['three right clocks', { a: RIGHT, b: RIGHT, c: RIGHT }, GAP, 2, false],
  ['two right clocks', { a: RIGHT, b: RIGHT }, GAP, 2, false],
  ['one ahead', { a: AHEAD, b: RIGHT, c: RIGHT }, GAP, 2, false],
  ['one behind', { a: BEHIND, b: RIGHT, c: RIGHT }, GAP, 2, false],
  ['one without a record', { a: NONE, b: RIGHT, c: RIGHT }, GAP, 2, false],
  ['one ahead, and one absent', { a: AHEAD, b: RIGHT }, GAP, 5, true],
  ['one behind, and one absent', { a: BEHIND, b: RIGHT }, 0, 5, true],
  ['one without a record, and one absent', { a: NONE, b: RIGHT }, 0, 5, true],
  ['only one record', { a: NONE, b: RIGHT, c: {} }, 0, 5, false],
  ['no record, and one absent', { a: NONE, b: {} }, 0, 5, false],
  ['no answer', {}, 0, 5, true],
  ['a usual election', { a: at(OWN), b: at(OWN - 5) }, 0, 2, false],
  [
    'a usual election beside a process that has not opened the store',
    { a: at(OWN), b: {} },
    0,
    5,
    false,
  ],
  ['a voter that has missed an election', { a: at(OWN + GAP, 2, 1), b: RIGHT }, GAP, 2, false],
  ['a record from before a loss of time', { a: at(1e9, 1, 1), b: AHEAD, c: RIGHT }, GAP, 5, false],
])('%s', (_, answers, gapMs, sinceTerm, mayRise) => {
  expect(judge(answers)).toMatchObject({ term: 5, timeMs: OWN + gapMs, sinceTerm, mayRise });
});

test('records count for nothing after a leader that has told nobody', () => {
  const later = { term: 6, commandTerm: 5 };
  expect(judge({ a: RIGHT, b: RIGHT, c: RIGHT }, later)).toEqual({
    term: 6,
    sinceTerm: 6,
    timeMs: OWN,
    wallMs: 0,
    mayRise: false,
    mayWallRise: false,
    unconfirmedMs: 0,
  });
  // The third voter may have been told, and may say that no time was lost.
  expect(judge({ a: RIGHT, b: RIGHT }, later)).toMatchObject({ timeMs: OWN, mayRise: true });
  expect(judge({ a: RIGHT, b: RIGHT, c: at(0, 5) }, later).timeMs).toBe(OWN + GAP);
});

test('answers agree up to a second', () => {
  const of = (byMs) => judge({ a: RIGHT, b: at(OWN + GAP + byMs) });
  expect(of(1_000)).toMatchObject({ sinceTerm: 2, mayRise: false, unconfirmedMs: 1_000 });
  expect(of(1_001)).toMatchObject({ sinceTerm: 5, mayRise: true, unconfirmedMs: 1_001 });
});

test('a single voter is trusted, but never sets the time back', () => {
  const alone = { voterLists: [['a']] };
  expect(judge({ a: AHEAD, b: RIGHT }, alone).timeMs).toBe(1e12);
  expect(judge({ a: BEHIND, b: RIGHT }, alone).timeMs).toBe(OWN);
});

test('during a change of the voters, both majorities must confirm', () => {
  const voterLists = [
    ['a', 'b', 'c'],
    ['c', 'd', 'e'],
  ];
  const answers = { a: AHEAD, b: AHEAD, c: RIGHT, d: RIGHT, e: NONE };
  expect(judge(answers, { voterLists })).toMatchObject({ timeMs: OWN + GAP, sinceTerm: 5 });
  expect(confirmed([['a', 'b']], (id) => (id === 'a' ? 1 : 2))).toBe(1);
  expect(confirmed([[]], () => 1)).toBe(-Infinity);
});

test("a restore compares the backup's date with the wall clocks, and ignores records", () => {
  const wall = (wallMs) => ({ wallMs, ...RIGHT });
  const answers = { a: wall(9e12), b: wall(5e11 + OWN + GAP), c: wall(5e11 + OWN + GAP) };
  const restore = { backupOffsetMs: 5e11 };
  expect(judge(answers, restore)).toMatchObject({ timeMs: OWN + GAP, sinceTerm: 5 });
  expect(judge({ a: wall(9e12), b: {}, c: wall(0) }, restore).timeMs).toBe(OWN);
});

test('the wall clock is the one that a majority has reached', () => {
  const [a, b, c] = [{ wallMs: 5_000 }, { wallMs: 9_000 }, { wallMs: 9_500 }];
  expect(judge({ a, b, c })).toMatchObject({ wallMs: 9_000, mayWallRise: false });
  expect(judge({ a, b })).toMatchObject({ wallMs: 5_000, mayWallRise: true });
  expect(judge({ b, c })).toMatchObject({ wallMs: 9_000, mayWallRise: false });
  expect(judge({ a, b: {}, c: {} }).wallMs).toBe(0);
});

test('a minority of wrong clocks never adds time, whoever answers', async () => {
  const voter = fc.constantFrom(RIGHT, NONE, undefined);
  const wrong = fc.integer({ min: -1e12, max: 1e12 }).map((timeMs) => at(timeMs));
  const property = fc.property(fc.tuple(wrong, wrong, voter, voter, voter), (all) => {
    const answers = Object.fromEntries(Object.entries(all).filter(([, one]) => one));
    const { timeMs } = judge(answers, { voterLists: [Object.keys(all)] });
    expect(timeMs).toBeLessThanOrEqual(OWN + GAP);
    if (all.slice(2).every((one) => one === RIGHT)) expect(timeMs).toBe(OWN + GAP);
  });
  await fc.assert(property);
});

test('rows with an end and waiting jobs depend on time', () => {
  const withRow = (key, endsAt) => {
    const draft = new Draft(EMPTY_STATE);
    draft.put(key, '', endsAt);
    return dependsOnTime(draft.commit().state);
  };
  expect([withRow('mk'), withRow('mk', 5), withRow('rq')]).toEqual([false, true, true]);
});
