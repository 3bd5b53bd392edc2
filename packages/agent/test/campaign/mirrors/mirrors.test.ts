import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { drawMirrors, playMirrors } from './mirrors.js';

test.each([1, 2, 3, 4])('with seed %i, each copy keeps the promises of mirrors', async (seed) => {
  const { violations, counts } = await playMirrors(drawMirrors(seed));
  expect(describeViolations(violations)).toBe('');
  expect(counts["looks at the hub's copy, which is current"]).toBeGreaterThan(0);
});
