import { expect, test } from 'vitest';
import { viewOf } from '../../test/views.js';
import { shortDisksOf } from './short-disks.js';

const diskOf = (id, more = {}) => ({
  id,
  path: '/data',
  freeBytes: 1,
  logBytesMax: 2,
  bytesMax: 3,
  writableBytes: 4,
  isFull: true,
  ...more,
});
const heard = (id, atMs, more = {}) => ({ disk: diskOf(id, more), atMs });

test("a leader takes its voters' reports, and not those of spares", () => {
  const reports = { a: { disk: diskOf('a') }, c: { disk: diskOf('c') }, d: { disk: diskOf('d') } };
  const view = viewOf({ servers: { d: {} }, reports });
  expect(shortDisksOf(view, [heard('b', 0), heard('d', 0)], 9)).toEqual([
    heard('a', 9),
    heard('c', 9),
  ]);
});

test("a follower takes the leader's list, except for its own disk", () => {
  const shortDisks = [diskOf('a', { bytesMax: 99 }), diskOf('c')];
  const reports = { a: { disk: diskOf('a') }, b: { shortDisks }, c: null };
  expect(shortDisksOf(viewOf({ leaderId: 'b', reports }), [heard('b', 0)], 9)).toEqual([
    heard('a', 9),
    heard('c', 9),
  ]);
});

test('a silent voter first loses its say on writes, then on the size, but never on the log', () => {
  const view = viewOf({ leaderId: undefined, reports: { b: null } });
  const at = (ageMs) => shortDisksOf(view, [heard('b', 100)], 100 + ageMs);
  const silent = { writableBytes: undefined, isFull: false };
  expect(at(2_999)).toEqual([heard('b', 100)]);
  expect(at(3_000)).toEqual([heard('b', 100, silent)]);
  expect(at(59_999)).toEqual([heard('b', 100, silent)]);
  expect(at(60_000)).toEqual([heard('b', 100, { ...silent, bytesMax: undefined })]);
});
