import { expect, test } from 'vitest';
import { COPY, placedView, silent } from '../../../test/placed-views.js';
import { planVoters, successorOf } from '../voters.js';
import { steadyTimesOf } from './steadiness.js';

const LOST = { servers: { c: { status: 'left' } } };
const plan = (places, facts) =>
  planVoters(placedView(places, facts))
    .map(({ type, id }) => `${type === 'promote' ? '+' : '-'}${id}`)
    .join(' ');

test.each([
  ['a crowded zone gives a vote to an empty one', '1 2 2 1 3', {}, '+e -b'],
  ['the leader keeps its own vote', '1 2 1 3', {}, '+d -c'],
  ['regions count before zones', 'eu1 eu1 us1 eu2 ap1', {}, '+e -b'],
  ['zones of two regions may have one name', 'eu1 eu2 us1 us3', {}, ''],
  ['home counts before regions', 'eu1 eu2 us1 ap1 eu1', { home: 'eu' }, '+e -c'],
  ['the odd vote goes to the first of home', 'eu1 us1 us2 eu2', { home: 'eu,us' }, '+d -b'],
  ['a voter without a place may be in any zone', '1 - 2 3', {}, '+d -b'],
  ['a lost vote stays in its zone', '1 2 3 - 1 3', LOST, '+f -c'],
  ['a lost vote leaves home if it must', 'eu eu eu us', { home: 'eu', ...LOST }, '+d -c'],
  ['without places the first spare gets a lost vote', '- - - - -', LOST, '+d -c'],
  ['a new vote goes to an empty zone', '1 2 3 1 4', { own: { expect: 5 } }, '+e'],
  ['spread votes stay', '1 2 3 4 1', {}, ''],
  ['votes without places stay', '- - - - -', {}, ''],
])('%s', (_, places, facts, changes) => {
  expect(plan(places, facts)).toBe(changes);
});

test('a surplus vote is taken from a crowded zone', () => {
  const servers = Object.fromEntries([...'abcd'].map((id) => [id, { expect: 3 }]));
  expect(plan('1 2 3 1', { voters: [...'abcd'], servers })).toBe('-d');
});

test.each([
  ['a voter is silent', { progress: { b: silent(1_000) } }],
  ['a voter has not told its place', { reports: { b: null } }],
  ['the leader closes', { reports: { a: { closingMs: 0 } } }],
  ['the group is being founded', { own: { stage: 'led' } }],
  ['the spare has just returned', { unsteady: ['d'] }],
  ['the spare is behind', { progress: { d: { matchIndex: 1 } } }],
  ["the spare's copy differs", { reports: { d: { differs: true } } }],
  ["the spare's disk is full", { reports: { d: { disk: { isFull: true } } } }],
  ["the spare is on a voter's machine", { servers: { d: { host: 'b' } } }],
  ['the empty zone has only a copy', { servers: { d: COPY } }],
])('no vote moves for its place while %s', (_, facts) => {
  expect(plan('1 2 1 3', facts)).toBe('');
});

test('a closing leader prefers the first of home, unless that is silent', () => {
  const home = 'eu,us,ap';
  expect(successorOf(placedView('eu ap us', { home }))).toBe('c');
  expect(successorOf(placedView('eu ap us', { home, progress: { c: silent(600) } }))).toBe('b');
});

test('a server that has been silent waits longer than a new one', () => {
  const progress = { b: silent(2_999), c: silent(3_000) };
  const first = steadyTimesOf(placedView('1 2 3', { progress }), new Map(), 0);
  const later = steadyTimesOf(placedView('1 2 3 4'), first, 500);
  expect(Object.fromEntries(later)).toEqual({ a: 2_000, b: 2_000, c: 10_000, d: 2_500 });
  expect(steadyTimesOf(placedView('1 2 3', { leaderId: 'b' }), later, 600).size).toBe(0);
});
