import { expect, test } from 'vitest';
import { COPY, placedView, silent } from '../../../test/placed-views.js';
import { FAILED } from '../../../test/views.js';
import { lastMoveOf, recentMove } from './last-move.js';
import { betterLeader, leaderCandidates } from './leader-choice.js';
import { leaderLinkProblem } from './leader-link.js';

const home = 'eu,us,ap';
const CUT = { progress: { d: silent(1_500) }, misses: { a: 'd' } };
const moved = (term) => ({ reports: { a: { lastMove: { term, attempt: 1, ageMs: 0 } } } });

/** `misses` has the servers that each one does not reach. */
function choice(places, { misses = {}, flapping = [], ...facts }) {
  const view = placedView(places, facts);
  const ids = [...view.servers.keys()];
  const reach = new Map(ids.map((id) => [id, ids.filter((to) => !misses[id]?.includes(to))]));
  const found = betterLeader(view, reach, flapping);
  return found && `${found.id} for ${found.reason}`;
}

test.each([
  ['reaches more', '- - - -', { ...CUT, misses: { a: 'd', b: 'd' } }, 'c for reach'],
  ['reaches more, and is next in home', 'eu ap us ap', { home, ...CUT }, 'c for reach'],
  ['reaches more, after a failed attempt', '- - - -', { ...CUT, ...moved(2) }, 'b for reach'],
  ['is first in home', 'ap us eu', { home }, 'c for place'],
  [
    'is second, if the first reaches less',
    'ap us eu ap',
    { home, misses: { c: 'd' } },
    'b for place',
  ],
  [
    'misses only a copy',
    'us eu ap ap',
    { home, servers: { d: COPY }, misses: { b: 'd' } },
    'b for place',
  ],
  ["can give the leader's vote a place", '- 1 2 3', {}, 'b for place'],
  ['should have the only vote', 'us ap eu', { home, voters: ['a'] }, 'c for place'],
])('the leadership goes to a server that %s', (_, places, facts, expected) => {
  expect(choice(places, facts)).toBe(expected);
});

test.each([
  ['nobody reaches a member', '- - - -', { ...CUT, misses: { a: 'd', b: 'd', c: 'd' } }],
  ['each voter misses another member', '- - - -', { ...CUT, misses: { a: 'd', b: 'c', c: 'b' } }],
  ['a blocked member has woken', '- - - - -', { ...CUT, misses: { a: 'de', b: 'd', c: 'd' } }],
  ['it has moved in the last minute', '- - - -', { ...CUT, ...moved(1) }],
  ['the first of home reaches less', 'us eu ap', { home, misses: { b: 'c' } }],
  ['a link of the first of home flaps', 'us eu ap', { home, flapping: ['b'] }],
])('the leadership stays when %s', (_, places, facts) => {
  expect(choice(places, facts)).toBeUndefined();
});

test.each([
  ['all is well', 'eu us ap eu', { home }],
  ['a copy is silent', '- - - -', { ...CUT, servers: { d: COPY } }],
  ['a failed member is silent', '- - - -', { ...CUT, servers: { d: FAILED } }],
  ['the voters change', '- - - -', { ...CUT, outgoingVoters: ['a'] }],
  [
    'the voters are unfit',
    '- - - -',
    { ...CUT, reports: { b: { failedAt: 'x' }, c: { differs: true } } },
  ],
  ['the first of home has just returned', 'us eu ap', { home, unsteady: ['b'] }],
  ['the first of home is about to get a vote', 'ap us us eu', { home, unsteady: ['d'] }],
  [
    'two lists prefer each other',
    'us eu ap',
    { home, reports: { b: { place: { region: 'eu', home: ['us', 'eu'] } } } },
  ],
  [
    'the only list prefers the leader',
    'eu us ap',
    { reports: { b: { place: { region: 'us', home: ['eu', 'us'] } } } },
  ],
])('no reach is measured when %s', (_, places, facts) => {
  expect(leaderCandidates(placedView(places, facts))).toEqual([]);
});

test('a move is passed on for a minute, and grows no younger on its way', () => {
  const told = (term, attempt, ageMs) => [
    { report: { lastMove: { term, attempt, ageMs } }, ageMs: 100 },
  ];
  const move = lastMoveOf(undefined, told(2, 1, 900), 1_000);
  expect(move).toEqual({ term: 2, attempt: 1, atMs: 0 });
  expect(lastMoveOf(move, [...told(2, 1, 0), ...told(1, 5, 0)], 9_000)).toBe(move);
  expect(lastMoveOf(move, told(2, 2, 0), 9_000).atMs).toBe(8_900);
  expect(recentMove(move, 60_000)).toEqual({ term: 2, attempt: 1, ageMs: 60_000 });
  expect(recentMove(move, 63_000)).toBeUndefined();
});

test('a server names its link to a leader that only others hear', () => {
  const problem = (reports, leaderlessMs = 5_000) =>
    leaderLinkProblem(placedView('- - - -', { leaderId: undefined, leaderlessMs, reports }));
  const led = { hasLeader: true, leaderId: 'c' };
  expect(problem({ b: null, c: null, d: led })).toMatch(/between a:1 and c:1$/);
  expect(problem({ b: { hasLeader: true }, c: null })).toMatch(/between a:1 and c:1$/);
  expect(problem({ b: led, c: null }, 4_999)).toBeUndefined();
  expect(problem({ b: led })).toBeUndefined();
  expect(problem({ c: null })).toBeUndefined();
});

test('only a move for reach may follow at once, and only one for a place', () => {
  const after = (reason) => ({ reports: { a: { lastMove: { term: 0, reason } } } });
  expect(choice('- - - -', { ...CUT, ...after('place') })).toBe('b for reach');
  expect(choice('- - - -', { ...CUT, ...after('reach') })).toBeUndefined();
  expect(choice('us eu ap', { home, ...after('place') })).toBeUndefined();
});
