import { test } from 'vitest';
import { runJobsSeed } from './run-jobs-seed.js';

test.each([2, 3, 4, 7, 8, 9, 12])('the queues keep their promises: seed %i', async (seed) => {
  await runJobsSeed(seed);
});
