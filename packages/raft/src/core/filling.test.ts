import { expect, test } from 'vitest';
import { Filling, type FillMark } from './filling.js';

/** An append, and the end of the log after it. */
interface Append {
  readonly term: number;
  readonly commitIndex: number;
  readonly isOnlyVoter?: boolean;
  readonly lastIndex?: number;
  readonly lastTerm?: number;
}

/** A log, and the steps that a follower takes with it. */
function follower(lastIndex = 0, lastTerm = 0, saved?: FillMark) {
  const log = { lastIndex, lastTerm };
  const filling = new Filling(log, saved);
  const append = ({ term, commitIndex, isOnlyVoter = false, ...end }: Append) => {
    Object.assign(log, end);
    filling.noteAppend({ term, commitIndex }, isOnlyVoter);
    return filling.takeMark();
  };
  return { log, filling, append };
}

test('a mark is saved before the first short write, and again only when the log passes it', () => {
  const { append, filling } = follower();
  expect(append({ term: 3, commitIndex: 10 })).toBeUndefined();
  expect(append({ term: 3, commitIndex: 11, lastIndex: 2, lastTerm: 2 })).toEqual({
    term: 3,
    index: 11,
  });
  expect(append({ term: 3, commitIndex: 20, lastIndex: 8 })).toBeUndefined();
  expect(append({ term: 3, commitIndex: 21, lastIndex: 12 })).toEqual({ term: 3, index: 21 });
  expect(append({ term: 3, commitIndex: 21, lastIndex: 21, lastTerm: 3 })).toBeUndefined();
  expect(filling.lacksCommittedEntries).toBe(false);
});

test('a log that was complete once saves no mark when it lags', () => {
  const filled = follower();
  filled.append({ term: 2, commitIndex: 0, lastIndex: 2, lastTerm: 2 });
  for (const { append, filling } of [filled, follower(2, 2)]) {
    expect(append({ term: 2, commitIndex: 50, lastIndex: 5 })).toBeUndefined();
    expect(filling.lacksCommittedEntries).toBe(true);
  }
});

test('a filling goes on after a restart', () => {
  const { append } = follower(5, 2, { term: 3, index: 10 });
  expect(append({ term: 3, commitIndex: 30, lastIndex: 12 })).toEqual({ term: 3, index: 30 });
});

test('the low commit index of a new leader does not lower the mark', () => {
  const { append, filling } = follower(5, 2, { term: 3, index: 10 });
  append({ term: 4, commitIndex: 6, lastIndex: 7 });
  expect(filling.lacksCommittedEntries).toBe(true);
});

test('an entry of a recovered leader ends the mark, though its log is shorter', () => {
  const { append, filling } = follower(5, 2, { term: 3, index: 10 });
  append({ term: 900, commitIndex: 7, lastIndex: 7, lastTerm: 900 });
  expect(filling.lacksCommittedEntries).toBe(false);
});

test('a first snapshot counts as one entry short, until a read has succeeded', () => {
  const { log, filling } = follower();
  Object.assign(log, { lastIndex: 40, lastTerm: 2 });
  filling.noteSnapshot(3, false);
  expect(filling.takeMark()).toEqual({ term: 3, index: 41 });
  filling.noteComplete();
  expect(filling.lacksCommittedEntries).toBe(false);
});

test('a snapshot is the whole log if an append has named its index as committed', () => {
  const { log, filling, append } = follower();
  append({ term: 3, commitIndex: 40 });
  Object.assign(log, { lastIndex: 40, lastTerm: 3 });
  filling.noteSnapshot(3, true);
  expect(filling.lacksCommittedEntries).toBe(false);
});

test('a snapshot of the time as the only voter does not lower the mark', () => {
  const { log, filling, append } = follower();
  append({ term: 3, commitIndex: 90 });
  Object.assign(log, { lastIndex: 40, lastTerm: 2 });
  filling.noteSnapshot(3, true);
  expect(filling.takeMark()).toEqual({ term: 3, index: 90 });
});

test('a server that has become the only voter may lead after its leader was elected again', () => {
  const { append, filling } = follower();
  append({ term: 2, commitIndex: 4, lastIndex: 4, lastTerm: 2 });
  append({ term: 3, commitIndex: 5, lastIndex: 6, isOnlyVoter: true });
  expect(filling.lacksCommittedEntries).toBe(false);
});
