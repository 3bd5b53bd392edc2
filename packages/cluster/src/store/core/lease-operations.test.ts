import { expect, test } from 'vitest';
import { pureStore } from '../../../test/store/pure-store.js';
import { heldBy } from './keys.js';
import { lockKey } from './lease-operations.js';

const lock = '1:l';
const [DONE, NOT_DONE] = [{ isDone: true }, { isDone: false }];

function withLeases(settings?) {
  const store = pureStore(settings);
  store.run('open', { lease: 'x', ttlMs: 10 });
  store.run('open', { lease: 'y', ttlMs: 50 });
  return Object.assign(store, {
    lock: (lease, ifFree = false) => store.run('lock', { lease, lock, ifFree }),
  });
}

test('a lock has a line, which only the owner of a place leaves', () => {
  const store = withLeases();
  const { token } = store.lock('x', true);
  expect(store.lock('y', true)).toEqual({ refusal: 'locked' });
  expect([store.lock('y'), store.values('l')]).toEqual([{ token: token + 1 }, ['x', 'y']]);
  const unlock = (lease) => store.run('unlock', { lease, lock, token });
  expect(['y', 'x', 'x'].map(unlock)).toEqual([NOT_DONE, DONE, NOT_DONE]);
  expect([store.values('l'), store.keys('h').length]).toEqual([['y'], 1]);
});

test('a lease is renewed until its end, and a sweep then frees its locks', () => {
  const store = withLeases();
  store.lock('x');
  store.lock('y');
  store.timeMs = 1_010;
  expect(store.run('renew', { lease: 'x', ttlMs: 10 })).toEqual(DONE);
  store.timeMs = 1_020;
  store.run('sweep');
  expect(store.values('l')).toEqual(['x', 'y']);
  store.timeMs = 1_021;
  expect(store.run('renew', { lease: 'x', ttlMs: 10 })).toEqual({ refusal: 'no-lease' });
  expect(store.lock('x')).toEqual({ refusal: 'no-lease' });
  store.run('sweep');
  expect([store.values('l'), store.keys('s')]).toEqual([['y'], ['sy']]);
  expect([store.run('close', { lease: 'y' }), store.keys()]).toEqual([DONE, []]);
});

test('a sweep removes 500 rows, the oldest first', () => {
  const store = pureStore();
  const set = (at) => ({ type: 'set', ticket: 0, key: `m1:m${at}`, value: '', ttlMs: 502 - at });
  store.runAll(...Array.from({ length: 502 }, (_, at) => set(at)));
  store.timeMs += 1_000;
  store.run('sweep');
  expect(store.keys()).toEqual(['m1:m0', 'm1:m1']);
});

test.each([
  ['is held', () => undefined, DONE],
  ['is released', (store, token) => store.run('unlock', { lease: 'x', lock, token }), undefined],
  ['has expired, and is not swept', (store) => Object.assign(store, { timeMs: 1_011 }), undefined],
])('a fenced write, when its lock %s', (_, change, outcome = { refusal: 'not-held' }) => {
  const store = withLeases();
  const { token } = store.lock('x');
  change(store, token);
  expect(store.set('m1:ma', '1', { fence: heldBy('x') + lockKey(lock, token) })).toEqual(outcome);
  expect(store.keys('m').length).toBe(outcome === DONE ? 1 : 0);
});

test('the first command of version 2 moves a store for good, and none before it has a fence', () => {
  const store = withLeases({ version: 1 });
  expect(() => store.set('m1:ma', '1', { fence: 'h1:x' })).toThrow('version 1');
  const versionAfter = (version) =>
    Object.assign(store, { version }).run('sweep') && store.state.version;
  expect([1, 2, 1].map(versionAfter)).toEqual([1, 2, 2]);
});
