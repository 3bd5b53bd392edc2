import { describe, expect, test } from 'vitest';
import { FAILED, HANGS, survivorView, viewOf } from '../../test/views.js';
import { conditionOf, missingVoters } from './server-state.js';

const recovery = (id, index, more?) => ({
  id,
  count: 1,
  term: 50,
  from: { term: 2, index },
  ...more,
});
const COMPLETE = { isComplete: true };
const NO_LEADER = { leaderId: undefined };
const DIVERGED = { reports: { a: { fault: 'diverged' } } };

test.each([
  ['all are well', {}],
  ['it is a spare', { leaderId: 'b', voters: [...'bc'] }],
  ["one voter's disk hangs", { reports: { c: HANGS } }],
  ['the leader has sent no report', { leaderId: 'b' }],
  ['a recovered server is dead', { servers: { b: { ...FAILED, recovery: recovery('b', 5) } } }],
  [
    'expect was lowered, and is raised again',
    { own: { group: 'a.b.c.d.e', expect: 5 }, servers: { b: null, c: null } },
  ],
  ['its recovery is complete', { own: { recovery: recovery('a', 5, COMPLETE) }, voters: ['a'] }],
])('a server serves when %s', (_, facts) => {
  expect(conditionOf(viewOf(facts))).toEqual({ state: 'serving', problem: undefined });
});

test.each([
  ['two-groups', /there are two groups/, { servers: { x: { group: 'x', expect: 1 } } }],
  ['differs', /is being replaced/, { reports: { a: { differs: true } } }],
  ['command-fails', /whether to skip it/, { reports: { a: { failedAt: 'skip' } } }],
  ['disk-hangs', /this server's disk does not answer/, { reports: { a: HANGS } }],
  ['other-history', /leader lacks.*stop all other members.*move its directory aside/, DIVERGED],
  [
    'not-added',
    /leader to add it.*with their directories$/,
    { ...NO_LEADER, voters: [], learners: [] },
  ],
  ['not-added', /leader to add it/, { ...NO_LEADER, voters: [...'xyz'], learners: [] }],
  ['not-added', /catching up/, { leaderId: 'b', voters: [...'xyz'], learners: [] }],
  [
    'no-progress',
    /b:1, but gets no answers/,
    { leaderId: 'b', ledMs: 5_000, reports: { b: null } },
  ],
  [
    'no-leader',
    /^no leader is known; 2 of 3 voters are here$/,
    { ...NO_LEADER, servers: { c: null } },
  ],
  [
    'no-leader',
    /3 of 3 voters are here; the disk of b:1 does not/,
    { ...NO_LEADER, reports: { b: HANGS } },
  ],
  [
    'no-leader',
    /2 of 3/,
    { ...NO_LEADER, servers: { a: { status: 'left' }, b: { group: undefined }, c: FAILED } },
  ],
  [
    'no-majority',
    /1 of 3.* id b or c$/,
    {
      ...NO_LEADER,
      servers: { b: { group: 'x' }, c: { ...FAILED, group: undefined }, d: { group: undefined } },
    },
  ],
  ['no-majority', /1 of 3.* id x or y$/, { ...NO_LEADER, outgoingVoters: [...'axy'] }],
  ['few-voters', /until 3 machines/, { own: { stage: 'led', expect: 5 } }],
  ['few-voters', /until 3 machines/, { own: { recovery: recovery('a', 5) } }],
  ['no-progress', /b:1, c:1 answers, but stores nothing/, { reports: { b: HANGS, c: HANGS } }],
])('%s: %s', (state, text, facts) => {
  expect(conditionOf(viewOf(facts))).toEqual({ state, problem: expect.stringMatching(text) });
});

test('a survivor names the missing voters and then the last resort, also if it has diverged', () => {
  const text =
    /no majority.* b \(last at b:1\) or c \(last at c:1\)\. If those are permanently lost/;
  expect(conditionOf(survivorView()).problem).toMatch(text);
  expect(conditionOf(survivorView(DIVERGED)).problem).toMatch(text);
});

describe('after a recovery', () => {
  test.each([
    [recovery('b', 10), {}, 'waits to catch up'],
    [recovery('b', 9), { last: { term: 50, index: 10 } }, 'waits to catch up'],
    [recovery('b', 9), {}, 'no command yet, so stop its servers'],
    [recovery('b', 9, COMPLETE), {}, 'stop the recovered group.*move its directory aside'],
    [recovery('b', 10, { from: undefined }), {}, 'move its directory aside'],
  ])('a server that has not followed it takes no part: %#', (other, facts, text) => {
    expect(conditionOf(viewOf({ servers: { b: { recovery: other } }, ...facts }))).toEqual({
      state: 'other-history',
      problem: expect.stringMatching(`of b:1 was recovered without this server.*${text}`),
    });
  });

  test.each([
    [recovery('a', 9), recovery('b', 10), ['other-history', 'few-voters']],
    [recovery('a', 10), recovery('b', 10), ['few-voters', 'other-history']],
    [recovery('a', 10), recovery('b', 10, COMPLETE), ['other-history', 'serving']],
    [recovery('a', 10), recovery('b', 9, COMPLETE), ['two-groups', 'two-groups']],
    [recovery('a', 10), recovery('b', 9, { from: undefined }), ['two-groups', 'two-groups']],
  ])('of two, a side gives way only if the other has all its commands: %#', (a, b, states) => {
    const servers = { a: { recovery: a }, b: { recovery: b } };
    const conditions = [...'ab'].map((id) => conditionOf(viewOf({ own: { id }, servers })));
    expect(conditions.map(({ state }) => state)).toEqual(states);
    for (const { state, problem = '' } of conditions) {
      expect(/recovered twice.*directory aside/.test(problem)).toBe(state === 'other-history');
      expect(problem.includes('keep their directories')).toBe(state === 'two-groups');
    }
  });
});

test("missing voters are the leader's, or else those that gossip and reports show", () => {
  const facts = { servers: { b: FAILED }, reports: { c: HANGS } };
  expect(missingVoters(viewOf(facts))).toEqual(['c']);
  expect(missingVoters(viewOf({ ...facts, ...NO_LEADER }))).toEqual(['b', 'c']);
});

test.each([
  [{}, "Run the leader's program here.*move its directory aside"],
  [{ b: { differs: true } }, 'Start the member that has led before'],
])('a copy whose repair has failed names the reason and the way out: %#', (others, wayOut) => {
  const reports = { a: { differs: true, unrepaired: 'a field is missing' }, ...others };
  expect(conditionOf(viewOf({ leaderId: 'b', reports }))).toEqual({
    state: 'unrepaired',
    problem: expect.stringMatching(`cannot take the leader's: a field is missing\\. ${wayOut}`),
  });
});
