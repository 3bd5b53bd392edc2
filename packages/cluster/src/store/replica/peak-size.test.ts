import { expect, test } from 'vitest';
import { PeakSize } from './peak-size.js';

test.each([
  [[100e6, 90e6], true],
  [[100e6, 95e6], false],
  [[1e6, 100e6], false],
  [[200_000, 0], false],
])('after the sizes %j, a store has shrunk: %s', (sizes, hasShrunk) => {
  const peak = new PeakSize();
  for (const bytes of sizes) peak.note(bytes);
  expect(peak.hasShrunk).toBe(hasShrunk);
  peak.forget();
  expect(peak.hasShrunk).toBe(false);
});
