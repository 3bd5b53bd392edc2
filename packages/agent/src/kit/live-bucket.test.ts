import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { createLiveBucket } from './live-bucket.js';

test.each([
  [0.05, 0.5],
  [1, 1],
  [3, 30],
  [7000, 7000],
])('a caller just below %d a second passes, also after a flood (burst %d)', (perSecond, burst) => {
  const clock = new VirtualClock();
  const take = createLiveBucket(() => ({ perSecond, burst }), clock);
  const steady = (): boolean[] =>
    Array.from({ length: 200 }, () => {
      clock.advanceBy(1010 / perSecond);
      return take();
    });
  expect(steady()).not.toContain(false);
  expect(Array.from({ length: Math.ceil(burst) + 1 }, take).at(-1)).toBe(false);
  expect(steady()).not.toContain(false);
});
