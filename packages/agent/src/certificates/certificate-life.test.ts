import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isHalfOver, issuedAtMs, lifeFrom } from './certificate-life.js';

const HOUR_MS = 3_600_000;
const nowMs = Date.parse('2030-01-01');

test.each([
  ['of servers, whose clock may be in another time zone', 72 * HOUR_MS, 7.2 * HOUR_MS],
  ['of a year', 8760 * HOUR_MS, 24 * HOUR_MS],
  ['of a minute', 60_000, 60_000],
])('certificates %s are valid early enough', (_, ttlMs, allowanceMs) => {
  expect(nowMs - lifeFrom(nowMs, ttlMs).notBeforeMs).toBe(allowanceMs);
});

test('a certificate is due for renewal when half of its life is over, however long that is', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 60_000, max: 1000 * 8760 * HOUR_MS }), (ttlMs) => {
      const life = lifeFrom(nowMs, ttlMs);
      expect(issuedAtMs(life)).toBeCloseTo(nowMs, 0);
      const spanMs = life.notAfterMs - life.notBeforeMs - 60_000;
      expect(0.9 * spanMs).toBeLessThan(ttlMs);
      expect(isHalfOver(life, nowMs + ttlMs * 0.49)).toBe(false);
      expect(isHalfOver(life, nowMs + ttlMs * 0.51)).toBe(true);
    }),
  );
});
