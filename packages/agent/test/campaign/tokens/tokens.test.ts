import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import { playTokens } from './rounds.js';
import { drawTokens } from './tokens-run.js';

test.each([1, 2, 5, 90, 91, 159])('with seed %i, the cache changes no answer', async (seed) => {
  const { violations } = await playTokens(drawTokens(seed));
  expect(describeViolations(violations)).toBe('');
});
