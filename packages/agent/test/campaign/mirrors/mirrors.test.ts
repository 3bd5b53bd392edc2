import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { drawMirrors, playMirrors } from './mirrors.js';

// Among them, these seeds have churn, a new disk, a moved hub, rebuilds and adoption.
test.each([3, 4, 5])('with seed %i, each copy keeps the promises of mirrors', async (seed) => {
  const { violations, counts } = await playMirrors(drawMirrors(seed));
  expect(describeViolations(violations)).toBe('');
  expect(counts["looks at the hub's copy, which is current"]).toBeGreaterThan(0);
});
