import { expect, test } from 'vitest';
import { simulatedCluster } from './simulated-cluster.js';

/** The virtual times from the answers of ten commands until a follower has applied each. */
async function lagsOf(sim, { machine }) {
  const lagsMs = [];
  for (let count = 0; count < 10; count += 1) {
    await sim.sleep(137);
    const place = await sim.run(() => sim.leader().group.submit({ add: 'a' }));
    const startMs = sim.world.clock.nowMs();
    await sim.world.runUntilAsync(() => machine.items.length > place, 1_000);
    lagsMs.push(sim.world.clock.nowMs() - startMs);
  }
  return lagsMs;
}

test('a follower learns of commits at once only while it has a listener', async () => {
  const sim = await simulatedCluster().settle();
  const [follower] = sim.followers();
  const seen = [];
  const ends = [
    follower.group.watch(() => Promise.reject(new Error('a mistake'))),
    follower.group.watch(() => seen.push(follower.machine.items.length)),
  ];
  await sim.sleep(2_000);
  expect(Math.max(...(await lagsOf(sim, follower)))).toBeLessThan(15);
  await sim.sleep(3_000);
  expect(seen).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  expect(sim.log.filter(({ message }) => message === 'a listener of watch threw')).toHaveLength(1);

  for (const end of ends) end();
  await sim.sleep(12_000);
  const lateMs = Math.max(...(await lagsOf(sim, follower)));
  expect(lateMs).toBeGreaterThan(30);
  expect(lateMs).toBeLessThan(110);
  expect(seen).toHaveLength(10);

  await sim.run(() => sim.leader().group.submit({ add: 'a' }));
  const startMs = sim.world.clock.nowMs();
  expect(await sim.run(() => follower.group.read(() => follower.machine.items.length))).toBe(21);
  expect(sim.world.clock.nowMs() - startMs).toBeLessThan(15);
});
