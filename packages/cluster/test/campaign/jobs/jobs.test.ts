import { test } from 'vitest';
import { JOB_PLOTS, runJobsSeed } from './run-jobs-seed.js';

test.each(JOB_PLOTS.map(({ play }, at) => [play.name, at + 1]))(
  'the queues keep their promises: %s, seed %i',
  async (_, seed) => {
    await runJobsSeed(seed);
  },
);
