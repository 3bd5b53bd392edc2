import { expect, test } from 'vitest';
import { backoffMs } from './backoff.js';
import { seededRng } from './rng.js';

test('the pause doubles up to its bound, after any number of failures', () => {
  const pauses = [1, 2, 3, 4, 5000].map((count) => backoffMs(count, { minMs: 100, maxMs: 500 }));
  expect(pauses).toEqual([100, 200, 400, 500, 500]);
  expect(backoffMs(5000, { minMs: 0, maxMs: 500 })).toBe(0);
});

test('random pauses fill the upper half', () => {
  const backoff = { minMs: 100, maxMs: 500, rng: seededRng(1) };
  const pauses = Array.from({ length: 1000 }, () => backoffMs(3, backoff));
  expect([Math.floor(Math.min(...pauses)), Math.ceil(Math.max(...pauses))]).toEqual([200, 400]);
});
