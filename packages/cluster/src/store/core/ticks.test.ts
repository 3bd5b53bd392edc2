import { expect, test } from 'vitest';
import { pureStore } from '../../../test/store/pure-store.js';
import { historyOf } from './ticks.js';

/** A store whose wall clock shows 10,000. */
function withClock() {
  const store = pureStore();
  store.run('clock', { wallOffsetMs: 9_000 });
  return Object.assign(store, {
    tick: (atMs, previousMs = null, claim = 'a') =>
      store.run('tick', { schedule: 's', tick: { rule: '1', atMs, previousMs, claim } }),
    spans: () => historyOf(store.state.rows, 's').spans,
  });
}

test('a tick is due by the wall clock of the present leader', () => {
  const store = withClock();
  expect([store.tick(10_001), store.tick(10_000)]).toEqual([
    { refusal: 'early' },
    { isDone: true },
  ]);
  expect(store.run('sweep')).toEqual({ hasWallClock: true });
  store.term = 2;
  expect([store.tick(1), store.run('sweep')]).toEqual([
    { refusal: 'early' },
    { hasWallClock: false },
  ]);
});

test('a tick belongs to its first claim, which may be repeated until the next tick', () => {
  const store = withClock();
  const claims = [[10], [10, null, 'b'], [10], [20, 10], [10], [15]];
  expect(claims.map((claim) => Number(store.tick(...claim).isDone))).toEqual([1, 0, 1, 1, 0, 0]);
});

test('a missed tick or a jump of the clock begins a new span', () => {
  const store = withClock();
  for (const claim of [[0], [10], [20, 10], [50, 40], [5, 4], [30, 20]]) store.tick(...claim);
  expect(store.spans().join(' ')).toBe('0,0 5,5 10,30 50,50');
});

test('a long history gives up its shortest gap, but not the one before the next ticks', () => {
  const store = withClock();
  const times = Array.from({ length: 16 }, (_, at) => (at === 4 ? 350 : 100 * at));
  for (const atMs of times) store.tick(atMs);
  expect(store.spans()).toHaveLength(16);
  store.tick(999);
  expect(store.spans().slice(2, 5).join(' ')).toBe('200,200 300,350 500,500');
  expect(store.spans()).toHaveLength(16);
});
