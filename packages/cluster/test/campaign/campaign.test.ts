import { test } from 'vitest';
import { runSeed, SCENE_NAMES } from './run-seed.js';

test.each([17, 18, 19, 20])('the promises hold through random faults: seed %i', async (seed) => {
  await runSeed(seed, { scene: 'random' });
});

test.each(SCENE_NAMES)('the promises hold, and the signals are true: %s', async (scene) => {
  await runSeed(1, { scene });
});

test('a founder that returns after another founding is not told to empty its directory', async () => {
  await runSeed(487, { scene: 'random' });
});
