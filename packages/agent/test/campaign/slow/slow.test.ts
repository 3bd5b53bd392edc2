import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { drawSlow, playSlow } from './slow.js';

test.each([1, 2, 3])('with seed %i, a slow datacenter keeps all promises', async (seed) => {
  const { violations, counts } = await playSlow(drawSlow(seed));
  expect(describeViolations(violations)).toBe('');
  expect(counts['default reads']).toBeGreaterThan(0);
});
