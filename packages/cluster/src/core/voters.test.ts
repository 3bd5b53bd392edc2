import { describe, expect, test } from 'vitest';
import { FAILED, HANGS, viewOf } from '../../test/views.js';
import { isStillNeeded, planVoters, successorOf, wantedVoterCount } from './voters.js';

const LEFT = { status: 'left' };
const silent = (ms) => ({ lastContactMs: ms, lastProgressMs: ms });
const withSpare = ({ servers, ...rest }) => viewOf({ servers: { d: {}, ...servers }, ...rest });
const plan = (view) =>
  planVoters(view)
    .map(({ type, id }) => `${type} ${id}`)
    .join(', ');

describe('planVoters', () => {
  test.each([
    ['has left', { servers: { c: LEFT } }],
    ['has failed', { servers: { c: FAILED }, progress: { c: silent(2_001) } }],
    ['is unknown to gossip', { servers: { c: null }, progress: { c: silent(2_001) } }],
    ['is cut off', { progress: { c: silent(30_001) } }],
    ['stores nothing', { progress: { c: { lastProgressMs: 5_000 } } }],
    ['says that its disk hangs', { reports: { c: HANGS } }],
    ['has been closing for a second', { reports: { c: { closingMs: 1_000 } } }],
    ['closes beside the leader', { reports: { a: { closingMs: 1_000 }, c: { closingMs: 1_000 } } }],
    ["shares the leader's machine", { servers: { c: { host: 'a' } } }],
    ["has left the spare's machine", { servers: { c: LEFT, d: { host: 'c' } } }],
    ['has left while expect rises', { servers: { c: LEFT, d: { expect: 5 } } }],
  ])('a spare takes the vote of a voter that %s', (_, facts) => {
    expect(plan(withSpare(facts))).toBe('promote d, demote c');
  });

  test.each([
    ['all are well', {}],
    ['gossip is wrong', { servers: { c: FAILED }, progress: { c: silent(2_000) } }],
    ['a link is broken for a while', { progress: { c: silent(30_000) } }],
    [
      'a voter has just begun to close',
      { servers: { c: LEFT }, reports: { c: { closingMs: 999 } } },
    ],
    [
      'expect rises while a voter is silent',
      { servers: { d: { expect: 5 } }, progress: { c: silent(1_000) } },
    ],
    ['a change is not committed', { servers: { c: LEFT }, configurationIndex: 11 }],
    ['a change is under way', { servers: { c: LEFT }, outgoingVoters: ['a'] }],
    ["the spare's machine has a vote", { servers: { c: LEFT, d: { host: 'b' } } }],
    ['the spare closes', { servers: { c: LEFT }, reports: { d: { closingMs: 0 } } }],
    ['the spare has failed', { servers: { c: LEFT, d: FAILED } }],
    ["the spare's disk hangs", { servers: { c: LEFT }, reports: { d: HANGS } }],
    ['the spare is silent', { servers: { c: LEFT }, progress: { d: silent(1_000) } }],
    [
      'the spare has no entry of a leader',
      { servers: { c: LEFT }, progress: { d: { matchIndex: 1 } } },
    ],
  ])('no vote moves when %s', (_, facts) => {
    expect(plan(withSpare(facts))).toBe('');
  });

  test('a copy that cannot be repaired gets no vote, and gives its own to one that agrees', () => {
    const bad = { differs: true, unrepaired: 'a reason' };
    const good = { differs: false, unrepaired: null };
    const reports = { a: bad, b: bad, c: bad, d: good };
    expect(plan(withSpare({ servers: { c: LEFT }, reports: { d: bad } }))).toBe('');
    expect(plan(withSpare({ reports }))).toBe('promote d, demote b');
    expect(plan(withSpare({ reports: { ...reports, c: good } }))).toBe('');
    expect(plan(withSpare({ reports: { ...reports, d: { differs: true } } }))).toBe('');
    const away = { servers: { d: LEFT }, progress: { d: silent(9_000) } };
    expect([plan(viewOf(away)), plan(viewOf({ ...away, reports }))]).toEqual(['remove d', '']);
  });

  test('a spare may lack a thousand entries', () => {
    const at = (matchIndex) =>
      plan(
        withSpare({
          servers: { c: LEFT },
          last: { term: 2, index: 5_000 },
          progress: { d: { matchIndex } },
        }),
      );
    expect([at(3_999), at(4_000)]).toEqual(['', 'promote d, demote c']);
  });

  test('a fault never makes the group smaller', () => {
    expect(plan(viewOf({ servers: { c: LEFT } }))).toBe('');
  });

  test('the number of voters follows expect, and a lost voter goes first', () => {
    expect(plan(withSpare({ servers: { b: { expect: 5 } } }))).toBe('promote d');
    expect(plan(withSpare({ voters: [...'abcd'] }))).toBe('demote b');
    expect(plan(withSpare({ voters: [...'abcd'], servers: { d: LEFT } }))).toBe('demote d');
  });

  test('new servers become learners, and learners that are gone are removed', () => {
    const servers = { d: {}, e: FAILED, f: FAILED };
    expect(
      planVoters(viewOf({ servers, learners: ['f'], progress: { f: silent(2_001) } })),
    ).toEqual([
      { type: 'add-learner', id: 'd', address: 'd' },
      { type: 'remove', id: 'f' },
    ]);
  });
});

test('the expect of a dead server counts only if none lives', () => {
  const dead = { ...FAILED, expect: 5 };
  expect(wantedVoterCount(viewOf({ servers: { c: dead } }).servers)).toBe(3);
  expect(wantedVoterCount(viewOf({ servers: { a: LEFT, b: LEFT, c: dead } }).servers)).toBe(5);
});

test.each([
  ['has the longest log', { progress: { b: { matchIndex: 9 } } }, 'c'],
  ['has the longest log, in any order', { progress: { c: { matchIndex: 9 } } }, 'b'],
  [
    'has just answered',
    { progress: { b: silent(501), c: { ...silent(500), matchIndex: 9 } } },
    'c',
  ],
  ['keeps up', { progress: { b: { lastProgressMs: 1_000 } } }, 'c'],
  ['does not close', { reports: { b: { closingMs: 0 } } }, 'c'],
  ['is a voter that stays', { servers: { b: LEFT }, reports: { c: HANGS } }, undefined],
])('the successor of a leader %s', (_, facts, id) => {
  expect(successorOf(withSpare(facts))).toBe(id);
});

test('the successor is one of the voters whose copies agree', () => {
  expect(successorOf(withSpare({}), ['d', 'c'])).toBe('c');
});

describe('a closing server', () => {
  const closing = (ids) => Object.fromEntries([...ids].map((id) => [id, { closingMs: 0 }]));

  test.each([
    ['gossip has forgotten a voter', { reports: closing('a'), servers: { c: null } }, true],
    ['a spare stays', { reports: closing('abc') }, true],
    ['there is no leader for a moment', { reports: closing('abc'), leaderId: undefined }, true],
    [
      'the spare is on its own machine',
      { reports: closing('a'), servers: { d: { host: 'a' } } },
      true,
    ],
    [
      'its demotion is not committed',
      { reports: closing('a'), voters: [...'bcd'], configurationIndex: 11 },
      true,
    ],
    [
      'its demotion is committed',
      { reports: closing('a'), voters: [...'bcd'], servers: { e: {} }, configurationIndex: 10 },
      false,
    ],
    ['the spare closes, too', { reports: closing('ad') }, false],
    ["the spare's disk hangs", { reports: { ...closing('a'), d: HANGS } }, false],
    [
      "the spare's machine keeps a vote",
      { reports: closing('a'), servers: { d: { host: 'b' } } },
      false,
    ],
    ['all close during a change', { reports: closing('abcd'), outgoingVoters: ['a'] }, false],
    ['the group has never worked', { reports: closing('a'), own: { stage: 'led' } }, false],
  ])('when %s', (_, facts, isNeeded) => {
    expect(isStillNeeded(withSpare(facts))).toBe(isNeeded);
  });
});
