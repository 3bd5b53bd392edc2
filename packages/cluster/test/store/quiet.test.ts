import { expect, test } from 'vitest';
import { quietStore } from './quiet-store.js';

test('an idle store stays quiet with good signals, and canStop wakes it first', async () => {
  const { sim, isQuiet, leader, others } = await quietStore(1);
  for (let count = 0; count < 20; count += 1) {
    await sim.sleep(700);
    expect(isQuiet()).toBe(true);
    for (const { cluster, store } of sim.running()) {
      expect(cluster.status()).toMatchObject({ isReady: true, canStop: true, problem: undefined });
      expect(store.status()).toMatchObject({ missingVoters: [], survives: 'member' });
    }
  }
  expect(await sim.run(() => leader.cluster.canStop())).toBe(true);
  expect(isQuiet()).toBe(false);
  await sim.until(isQuiet);
  sim.world.pause(others[0].name);
  expect(await sim.run(() => others[1].cluster.canStop())).toBe(false);
});
