import { expect, test } from 'vitest';
import { FAILED, HANGS, viewOf } from '../../test/views.js';
import {
  canStop,
  healthOf,
  isReadyWithoutAllVoters,
  isUnheard,
  missingVotersProblem,
} from './health.js';

const WELL = {
  voters: [...'abc'],
  missing: [],
  stalled: [],
  silent: [],
  isSettled: true,
  isStalled: false,
};

test.each([
  ['is a little slow', { progress: { c: { lastContactMs: 999, lastProgressMs: 999 } } }, [], []],
  ['answers although gossip has given it up', { servers: { c: FAILED } }, [], []],
  ['told of a fault long ago', { reports: { c: { ...HANGS, ageMs: 3_001 } } }, [], []],
  ['is silent', { progress: { c: { lastContactMs: 1_000, lastProgressMs: 9_000 } } }, ['c'], []],
  ['is silent in an idle group', { progress: { c: { lastContactMs: 1_000 } } }, ['c'], []],
  ['needs a snapshot', { progress: { c: { isReplicating: false } } }, ['c'], []],
  ['is far behind', { commitIndex: 10_010, progress: { c: { matchIndex: 9 } } }, ['c'], []],
  ['is unknown', { progress: { c: null } }, ['c'], []],
  ['closes', { reports: { c: { closingMs: 0 } } }, ['c'], []],
  ['has left', { servers: { c: { status: 'left' } } }, ['c'], []],
  ['stores nothing for a moment', { progress: { c: { lastProgressMs: 4_999 } } }, ['c'], []],
  ['stores nothing for seconds', { progress: { c: { lastProgressMs: 5_000 } } }, ['c'], ['c']],
  ['tells of a fault', { reports: { c: { ...HANGS, ageMs: 3_000 } } }, ['c'], ['c']],
])('a leader judges a voter that %s', (_, facts, missing, stalled) => {
  expect(healthOf(viewOf(facts))).toEqual({ ...WELL, missing, stalled });
  expect(canStop(viewOf(facts))).toBe(missing.length === 0);
});

test.each([
  [4_000, 3_999, []],
  [4_000, 4_000, ['c']],
  [10_000, 5_000, ['c']],
])('with a timeout of %i ms, a write of %i ms makes %j missing', (timeoutMs, writeMs, missing) => {
  const view = viewOf({ progress: { c: { lastProgressMs: writeMs } } });
  const log = { ...view.log, electionTimeoutMs: timeoutMs };
  expect(healthOf({ ...view, log }).missing).toEqual(missing);
});

test('a group is stalled when it needs a voter that stores nothing', () => {
  const dead = { lastContactMs: 1_000 };
  const isStalled = (facts) => healthOf(viewOf(facts)).isStalled;
  expect(isStalled({ reports: { c: HANGS }, progress: { b: dead } })).toBe(true);
  expect(isStalled({ reports: { c: HANGS }, outgoingVoters: [...'ac'] })).toBe(true);
  expect(isStalled({ reports: { c: HANGS }, outgoingVoters: [...'ab'] })).toBe(false);
  expect(isStalled({ progress: { b: dead, c: dead } })).toBe(false);
});

test.each([
  ['a voter while all are well', 'b', { a: { health: WELL, ageMs: 1_000 } }, true],
  ['a voter that is missing itself', 'b', { a: { health: { ...WELL, missing: ['b'] } } }, true],
  ['a spare while a voter is missing', 'd', { a: { health: { ...WELL, missing: ['c'] } } }, true],
  ['a voter while another is missing', 'b', { a: { health: { ...WELL, missing: ['c'] } } }, false],
  ['a voter that knows of a closing one', 'b', { a: { health: WELL }, c: { closingMs: 0 } }, false],
  ['a voter during a change', 'b', { a: { health: { ...WELL, isSettled: false } } }, false],
  ['a voter with old news', 'b', { a: { health: WELL, ageMs: 1_001 } }, false],
  ['a voter without news', 'b', { a: null }, false],
])('canStop of %s', (_, id, reports, expected) => {
  expect(canStop(viewOf({ own: { id }, servers: { d: {} }, reports }))).toBe(expected);
});

test.each([
  [5_000, { ageMs: 5_000 }, true],
  [5_000, null, true],
  [4_999, { ageMs: 60_000 }, false],
  [60_000, { ageMs: 4_999 }, false],
  [0, { health: healthOf(viewOf({ progress: { b: { lastContactMs: 5_000 } } })) }, true],
  [0, { health: healthOf(viewOf({ progress: { b: { lastContactMs: 4_999 } } })) }, false],
])(
  'a follower is unheard after 5 s without an answer in either direction: %#',
  (ledMs, a, expected) => {
    expect(isUnheard(viewOf({ own: { id: 'b' }, ledMs, reports: { a } }))).toBe(expected);
  },
);

test("failing reads count at a follower, but a leader's problem would stop its commands", () => {
  const at = (id, readsFailingMs) =>
    isUnheard(viewOf({ own: { id }, ledMs: 9_000, readsFailingMs }));
  expect([at('b', 4_999), at('b', 5_000), at('a', 5_000)]).toEqual([false, true, false]);
});

test('nobody can stop without a leader, or in a group of two', () => {
  expect(canStop(viewOf({ leaderId: undefined }))).toBe(false);
  expect(canStop(viewOf({ voters: [...'ab'] }))).toBe(false);
});

test.each([
  ['a voter', { voters: [...'abd'] }, true],
  ['a voter whose vote is not committed', { voters: [...'abd'], configurationIndex: 11 }, false],
  ['a voter of a joint configuration', { voters: [...'abd'], outgoingVoters: [...'abc'] }, false],
  ['a spare', { own: { id: 'd', hasBeenReady: true } }, false],
  ['a new worker beside a voter', { own: { id: 'd', host: 'b' } }, false],
  ['a restarted worker beside a voter', { own: { id: 'd', host: 'b', hasBeenReady: true } }, true],
  [
    'a restarted worker beside the dead voter',
    { own: { id: 'd', host: 'c', hasBeenReady: true } },
    false,
  ],
])('readiness of %s while a voter is dead', (_, facts, expected) => {
  const view = viewOf({ own: { id: 'd' }, servers: { a: null, c: FAILED, d: {} }, ...facts });
  expect(isReadyWithoutAllVoters(view)).toBe(expected);
});

test.each([
  [{ progress: { c: { lastContactMs: 99 } } }, undefined],
  [{ progress: { c: { lastContactMs: 100 } } }, 'the group lacks the voter c:1'],
  [
    { reports: { b: HANGS }, servers: { c: null }, progress: { c: null } },
    'the group lacks the voter b:1, c',
  ],
  [{ configurationIndex: 11 }, 'the voters are changing'],
  [{ leaderId: 'b' }, 'the leader has changed'],
])('all voters are present only if each has answered since the question: %j', (facts, problem) => {
  expect(missingVotersProblem(viewOf(facts), 100)).toBe(problem);
});
