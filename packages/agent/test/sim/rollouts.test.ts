import { expect, test } from 'vitest';
import { hunt, mistakes } from './rollout-mistakes.js';
import { runRollouts } from './rollout-run.js';

// Time limit of these tests. For a longer run with 1000 seeds and all injected bugs, use `npm run
// sim:rollouts`.

test.each([1, 2])('rollouts keep their rules under random faults: seed %i', async (seed) => {
  const { violations, counts, trace } = await runRollouts(seed);
  expect(violations, trace.join('\n')).toEqual([]);
  expect(counts['start']).toBeGreaterThan(0);
});

test.each(mistakes.slice(0, 1))('the simulation finds a planted mistake: $name', async (mistake) =>
  expect(await hunt(mistake)).toBeDefined(),
);
