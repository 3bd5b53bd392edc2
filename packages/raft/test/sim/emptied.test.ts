import { expect, test } from 'vitest';
import { numberFrom } from './environment.js';
import { runEmptied } from './run-emptied.js';

const seedCount = numberFrom(process.env, 'SIM_SEEDS', 1) ?? 20;
const firstSeed = numberFrom(process.env, 'SIM_FROM') ?? 1;
const seeds = Array.from({ length: seedCount }, (_, at) => firstSeed + at);

test.each(seeds)('a group with emptied servers keeps every invariant, seed %i', async (seed) => {
  const { breaches, lossCount } = await runEmptied(seed);
  expect(breaches.slice(0, 5)).toEqual([]);
  expect(lossCount).toBeGreaterThan(0);
});
