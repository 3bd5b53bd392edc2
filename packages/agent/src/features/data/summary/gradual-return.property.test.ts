import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { GradualReturn } from './gradual-return.js';

const DURATION_MS = 30_000;
const place = 'dc1/web';

test('a place that never lost its instances gets all callers', () => {
  const returns = new GradualReturn(DURATION_MS);
  expect(returns.step({ place, isUsable: true }, 0)).toBe(1);
});

test('the steps are those that the reference of the configuration names', () => {
  const returns = new GradualReturn(DURATION_MS);
  returns.step({ place, isUsable: false }, 0);
  const shares = [1000, 8500, 16_000, 23_500, 31_000].map((nowMs) =>
    returns.step({ place, isUsable: true }, nowMs),
  );
  expect(shares).toEqual([0.1, 0.25, 0.5, 0.75, 1]);
});

test('without a duration all callers come at once', () => {
  const returns = new GradualReturn(0);
  expect(returns.step({ place, isUsable: false }, 0)).toBe(0);
  expect(returns.step({ place, isUsable: true }, 0)).toBe(1);
});

test('a place gets no caller while it is away, then more and more, and all after the duration', async () => {
  const lookups = fc.array(
    fc.record({ isUsable: fc.boolean(), pauseMs: fc.integer({ min: 0, max: DURATION_MS / 2 }) }),
  );
  await fc.assert(
    fc.property(lookups, (steps) => {
      const returns = new GradualReturn(DURATION_MS);
      let nowMs = 0;
      let backAtMs: number | undefined;
      let before = 1;
      for (const { isUsable, pauseMs } of steps) {
        nowMs += pauseMs;
        const share = returns.step({ place, isUsable }, nowMs);
        backAtMs = isUsable ? (backAtMs ?? nowMs) : undefined;
        if (!isUsable) expect(share).toBe(0);
        else {
          expect(share).toBeGreaterThan(0);
          expect(share).toBeGreaterThanOrEqual(before);
          if (nowMs - (backAtMs ?? 0) >= DURATION_MS) expect(share).toBe(1);
        }
        before = share;
      }
    }),
  );
});

test('places do not disturb each other', () => {
  const returns = new GradualReturn(DURATION_MS);
  returns.step({ place, isUsable: false }, 0);
  expect(returns.step({ place: 'dc1/db', isUsable: true }, 1)).toBe(1);
  expect(returns.step({ place, isUsable: true }, 1)).toBeLessThan(1);
});

test('a place that nobody asked for during a whole duration gets all callers at once', () => {
  const returns = new GradualReturn(DURATION_MS);
  returns.step({ place, isUsable: false }, 0);
  expect(returns.step({ place, isUsable: true }, DURATION_MS)).toBe(1);
});
