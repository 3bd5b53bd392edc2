import { expect, test } from 'vitest';
import { pureStore } from '../../../test/store/pure-store.js';
import { applyCommand } from './commands.js';
import { Draft, EMPTY_STATE } from './rows.js';

test('an answer has the revision of its first operation', () => {
  const draft = new Draft(EMPTY_STATE);
  const command = { version: 2, bytesMax: 1e9, operations: [{ type: 'sweep' }, { type: 'sweep' }] };
  const apply = () => applyCommand(draft, command, { timeMs: 1, term: 1 }).revision;
  expect([apply(), apply()]).toEqual([1, 3]);
});

test("only the majority's clock moves the tokens, and only from version 2 on", () => {
  const store = pureStore();
  store.run('clock', { wallOffsetMs: 5 });
  expect(store.state.token).toBe(0);
  const clock = { wallOffsetMs: 5, majorityWallMs: 7 };
  store.run('clock', clock);
  expect(store.state.token).toBe(7_000);
  expect(() => pureStore({ version: 1 }).run('clock', clock)).toThrow('follow no clock');
});

test('a text with a wide character counts two bytes for each character', () => {
  const [narrow, wide] = ['aaaé', 'aaa€'].map((value) => {
    const store = pureStore();
    store.set('m1:ma', value);
    return store.state.bytes;
  });
  expect(wide - narrow).toBe(4);
});

test('one bounded write of a transaction makes its map evict', () => {
  const store = pureStore();
  const value = 'v'.repeat(1_000);
  store.set('m1:ma', value);
  const bounded = { key: 'm1:mb', value, ttlMs: 0, mapBytesMax: 1_500 };
  store.commit({ writes: [{ key: 'm1:na', value, ttlMs: 0 }, bounded] });
  expect(store.keys('m')).toEqual(['m1:mb', 'm1:na']);
});

test('a sweep removes an expired lease together with all its locks', () => {
  const store = pureStore();
  store.run('open', { lease: 'x', ttlMs: 10 });
  for (const lock of ['1:a', '1:b']) store.run('lock', { lease: 'x', lock, ifFree: false });
  store.timeMs += 11;
  store.run('sweep');
  expect(store.keys()).toEqual([]);
});

test('a tick stays taken after a later one has begun another span', () => {
  const store = pureStore();
  store.run('clock', { wallOffsetMs: 9_000 });
  const claim = (atMs, claim) =>
    store.run('tick', { schedule: 's', tick: { rule: '1', atMs, previousMs: null, claim } }).isDone;
  expect([claim(10, 'a'), claim(50, 'b'), claim(10, 'c')]).toEqual([true, true, false]);
});

test('version 1 keeps the whole error of a job in a full store', () => {
  const store = pureStore({ version: 1 });
  const [queue, lease, error] = ['1:q', 'x', 'e'.repeat(1_000)];
  store.run('open', { lease, ttlMs: 10 });
  store.run('add', { queue, id: 'a', data: '1', delayMs: 0, jobCountMax: 1 });
  store.run('work', { queue, lease, ends: [], count: 1 });
  store.bytesMax = 1;
  store.run('work', { queue, lease, ends: [{ heldKey: store.keys('h')[0], error }], count: 0 });
  expect(JSON.parse(store.values('f')[0]).error).toBe(error);
});
