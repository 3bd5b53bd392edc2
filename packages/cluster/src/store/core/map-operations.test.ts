import { expect, test } from 'vitest';
import { pureStore } from '../../../test/store/pure-store.js';
import { KEEP_EXPIRY } from './map-operations.js';

const [A, B] = ['m1:ma', 'm1:mb'];
const [DONE, NOT_DONE] = [{ isDone: true }, { isDone: false }];
const write = (key, value, ttlMs = 0) => ({ key, value, ttlMs });
const increment = (store, by, ttlMs = 0) =>
  store.run('increment', { ticket: 0, key: A, by, ttlMs });
/** A row of `A` with a value of one character. */
const ROW_BYTES = 96 + A.length + 1;

test('set keeps to its condition, and delete tells whether the key existed', () => {
  const store = pureStore();
  expect(store.set(A, '1', { mustExist: true })).toEqual(NOT_DONE);
  expect(store.set(A, '2', { mustExist: false })).toEqual(DONE);
  expect(store.set(A, '3', { mustExist: false })).toEqual(NOT_DONE);
  expect(store.set(A, '4', { mustExist: true })).toEqual(DONE);
  expect(store.row(A)).toStrictEqual({ key: A, value: '4', index: 4 });
  const deleteA = { type: 'delete', ticket: 0, key: A };
  expect(store.runAll(deleteA, deleteA)).toEqual([DONE, NOT_DONE]);
  expect(store.state).toMatchObject({ bytes: 0, revision: 6 });
});

test('a key lives through the last millisecond of its time, which never runs backwards', () => {
  const store = pureStore();
  store.set(A, '1', { ttlMs: 10 });
  store.timeMs = 1_010;
  expect(store.set(A, '2', { ttlMs: KEEP_EXPIRY, mustExist: true })).toEqual(DONE);
  store.timeMs = 1_011;
  expect(store.set(A, '3', { mustExist: true })).toEqual(NOT_DONE);
  store.timeMs = 5;
  store.set(A, '4', { ttlMs: KEEP_EXPIRY });
  expect([store.state.timeMs, store.row(A).endsAt]).toEqual([1_011, undefined]);
});

test('increment gives only a new key an expiry, and refuses what is no safe number', () => {
  const store = pureStore();
  expect([increment(store, 2, 10), increment(store, -5, 99)]).toEqual([{ sum: 2 }, { sum: -3 }]);
  expect(store.row(A)).toMatchObject({ value: '-3', endsAt: 1_010 });
  store.set(A, '0');
  expect(increment(store, Number.MAX_SAFE_INTEGER)).toEqual({ sum: Number.MAX_SAFE_INTEGER });
  expect(increment(store, 1)).toEqual({ refusal: 'no-number' });
  store.set(A, '"5"');
  expect(increment(store, 1)).toEqual({ refusal: 'no-number' });
});

test('a full store takes the writes that do not make it grow', () => {
  const store = pureStore({ bytesMax: ROW_BYTES });
  expect(store.set(A, '12')).toEqual({ refusal: 'full' });
  expect(store.set(A, '1')).toEqual(DONE);
  expect(store.set(B, '1')).toEqual({ refusal: 'full' });
  expect(store.set(A, '\u4e16')).toEqual({ refusal: 'full' });
  expect(store.commit({ writes: [write(A, null), write(B, '1')] })).toEqual(DONE);
  store.bytesMax = ROW_BYTES + 1;
  expect(store.set(B, '12')).toEqual(DONE);
  store.bytesMax = 1;
  expect(store.set(B, '34', { ttlMs: 5 })).toEqual(DONE);
  expect([store.keys(), store.state.bytes]).toEqual([[B], ROW_BYTES + 1 + 32]);
  expect(increment(store, 1)).toEqual({ refusal: 'full' });
});

test.each([
  ['nothing has changed', () => undefined, true],
  ['a read key is written', (store) => store.set('m1:ka', '1'), false],
  ['a read key has expired', (store) => Object.assign(store, { timeMs: 1_021 }), false],
  ['an absent key is written', (store) => store.set('m1:kb', '1'), false],
  ['a listed key is written', (store) => store.set(A, '1'), false],
  ['a listed key is deleted', (store) => store.run('delete', { ticket: 0, key: A }), false],
  ['a key beside the list is written', (store) => store.set('m1:na', '1'), true],
  ['the time is that of the first end', (store) => Object.assign(store, { timeMs: 1_020 }), true],
])('a commit is checked: %s', (_, change, isDone) => {
  const store = pureStore();
  store.set(A, '0');
  store.set(B, '0');
  store.set('m1:ka', '0', { ttlMs: 20 });
  change(store);
  const keys = [
    { key: 'm1:ka', revision: 3 },
    { key: 'm1:kb', revision: 0 },
  ];
  const ranges = [
    { prefix: 'm1:m', newest: 2, count: 2 },
    { prefix: 'm1:z', newest: 0, count: 0 },
  ];
  const outcome = store.commit({ keys, ranges, writes: [write('m1:ww', '1')] });
  expect(outcome).toEqual(isDone ? DONE : { refusal: 'conflict', ticket: store.state.revision });
  expect(store.row('m1:ww') !== undefined).toBe(isDone);
});

test('a commit fails after the end of a listed row', () => {
  const store = pureStore();
  expect(store.commit({ untilMs: 1_000 })).toEqual(DONE);
  expect(store.commit({ untilMs: 999 })).toMatchObject({ refusal: 'conflict' });
});

/** A store in which the transaction of ticket 2 has lost, and has reserved `A` and the prefix `m1:r`. */
function withReservations() {
  const store = pureStore();
  const reads = {
    keys: [{ key: A, revision: 1 }],
    ranges: [{ prefix: 'm1:r', newest: 0, count: 0 }],
  };
  store.set(A, '0');
  store.commit({ ...reads, untilMs: 1 });
  return { store, reads };
}

test('a loser reserves its reads against later tickets, until it wins', () => {
  const { store, reads } = withReservations();
  expect(store.set(A, '1')).toEqual({ refusal: 'conflict', ticket: 3, rival: `tk${A}` });
  expect(store.commit({ writes: [write('m1:rx', '1'), write(B, '1')] }, 3)).toEqual({
    refusal: 'conflict',
    ticket: 3,
    rival: 'trm1:r',
  });
  expect(store.set(B, '1')).toEqual(DONE);
  expect(store.commit({ ...reads, writes: [write(A, '2'), write('m1:ry', '2')] }, 2)).toEqual(DONE);
  expect(store.keys('t')).toEqual([]);
});

test('an older ticket passes a reservation and takes it over, and a later one does neither', () => {
  const { store, reads } = withReservations();
  store.commit({ ...reads, untilMs: 1 }, 3);
  expect(store.commit(reads, 3)).toEqual(DONE);
  expect(store.values('t')).toEqual(['2', '2']);
  expect(store.set('m1:rx', '1', { ticket: 1 })).toEqual(DONE);
  store.commit(reads, 1);
  expect(store.values('t')).toEqual(['1', '1']);
});

test('a reservation ends with its time, which each loss renews, or when it is dropped', () => {
  const { store, reads } = withReservations();
  store.timeMs = 1_050;
  store.commit({ keys: reads.keys, untilMs: 1 }, 2);
  store.timeMs = 1_101;
  expect([store.set('m1:rx', '1'), store.set(A, '1').refusal]).toEqual([DONE, 'conflict']);
  store.commit({ dropped: [`tk${A}`] }, 2);
  expect(store.set(A, '1')).toEqual(DONE);
});
