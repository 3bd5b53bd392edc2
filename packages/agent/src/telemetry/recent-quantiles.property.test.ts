import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { QUANTILES, RecentQuantiles } from './recent-quantiles.js';

test('each quantile is within 5 % of the one that sorting finds', async () => {
  const value = fc.oneof(fc.constant(0), fc.double({ min: 0.001, max: 6e7, noNaN: true }));
  const observation = fc.tuple(value, fc.integer({ min: 0, max: 119_999 }));
  await fc.assert(
    fc.property(fc.array(observation, { size: 'large' }), (observations) => {
      const quantiles = new RecentQuantiles();
      for (const [one, atMs] of observations.sort((a, b) => a[1] - b[1])) quantiles.add(one, atMs);
      const recent = observations.filter(([, atMs]) => atMs >= 60_000).map(([one]) => one);
      recent.sort((a, b) => a - b);
      for (const [at, found] of quantiles.values(119_999).entries()) {
        const exact = recent[Math.ceil((QUANTILES[at] ?? 0) * recent.length) - 1];
        if (exact === undefined) expect(found).toBeNaN();
        else expect(Math.abs(found - exact)).toBeLessThanOrEqual(0.05 * exact);
      }
    }),
  );
});

test.each([-3, 0, 1e-9, 7, 1e12])('the only observation %d is reported exactly', (value) => {
  const quantiles = new RecentQuantiles();
  quantiles.add(value, 0);
  expect(quantiles.values(59_999)).toEqual([value, value, value]);
  expect(quantiles.values(60_000)).toEqual([Number.NaN, Number.NaN, Number.NaN]);
});
