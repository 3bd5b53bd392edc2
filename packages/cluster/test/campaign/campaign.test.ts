import { test } from 'vitest';
import { runSeed } from './run-seed.js';

const SEED_FROM = Number(process.env['SIM_FROM'] ?? 17);
const SEED_COUNT = Number(process.env['SIM_SEEDS'] ?? 4);

test.each(Array.from({ length: SEED_COUNT }, (_, index) => SEED_FROM + index))(
  'the promises of the guide hold through deployments: seed %i',
  async (seed) => void (await runSeed(seed)),
  120_000,
);

test('a founder that returns after another founding is not told to empty its directory', async () => {
  await runSeed(487);
});
