import { expect, test } from 'vitest';
import { simulatedCluster } from '../simulated-cluster.js';
import { advisesEmptying } from './advice.js';
import { runSeed, SCENE_NAMES } from './run-seed.js';

test.each([17, 20, 487])('the promises hold through random faults: seed %i', async (seed) => {
  await runSeed(seed, { scene: 'random' });
});

test.each([2, 3, 4, 5, 6, 7, 8])('the store keeps its promises: seed %i', async (seed) => {
  await runSeed(seed, { scene: 'store' });
});

test.each([2, 3])('the store keeps its promises on slow machines: seed %i', async (seed) => {
  await runSeed(seed, { scene: 'slow-store' });
});

test.each([2, 3, 4])('order, time and history hold in every role: seed %i', async (seed) => {
  await runSeed(seed, { scene: 'history' });
});

test.each(SCENE_NAMES)('the promises hold, and the signals are true: %s', async (scene) => {
  await runSeed(1, { scene });
});

test('a founder that returns after another founding is not told to empty its directory', async () => {
  const sim = simulatedCluster({ count: 5 });
  const { world, names, log } = sim;
  const foundings = () =>
    log.filter(({ message }) => message.includes('has bootstrapped the group'));
  await world.runUntilAsync(() => foundings().length > 0, 60_000);
  const [{ node: founder }] = foundings();
  const others = names.filter((name) => name !== founder);
  const heal = world.partition([[founder], others]);
  world.crash(founder);
  world.dns.set('app', others);
  await sim.settle();
  expect(foundings()).toHaveLength(2);
  heal();
  world.restart(founder);
  const problems = new Set();
  world.check('problems', () => void problems.add(sim.at(founder).group?.status().problem));
  await sim.settle();
  expect(sim.at(founder).group.status().groupId).toBe(foundings()[1].groupId);
  const said = [...problems, ...log.map((line) => JSON.stringify(line))];
  expect(said.filter(advisesEmptying)).toEqual([]);
});
