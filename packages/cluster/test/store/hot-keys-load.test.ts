import { expect, test } from 'vitest';
import { leftOf, meanRuns, sale, sorted, times } from './hot-keys.js';
import { addClient } from './simulated-clients.js';
import { simulatedStore } from './simulated-store.js';

const SEEDS = times(Number(process.env.SIM_SEEDS ?? 2), (at) => at + 1);

async function shop(seed, count) {
  const sim = await simulatedStore({ seed });
  const clients = [];
  for (const name of ['c1', 'c2', 'c3']) clients.push(await addClient(sim, name));
  await sim.run(() => clients[0].map('stock').set('tea', count));
  await sim.sleep(500);
  return { sim, clients };
}

test.each(SEEDS)(
  '400 transactions on one key run at most 5 times on average, seed %i',
  async (seed) => {
    const { sim, clients } = await shop(seed, 400);
    const [leader, follower] = [sim.storeLeader().store, sim.storeFollowers()[0].store];
    const stores = [[follower], sim.stores(), clients, [leader, follower, clients[0]]][seed % 4];
    await sim.run(async () => {
      const sales = times(400, (at) => sale(stores[at % stores.length]));
      expect(sorted(await leftOf(sales))).toEqual(times(400));
      expect(meanRuns(sales)).toBeLessThanOrEqual(5);
    });
  },
);

test.each(SEEDS)("the leader's line starves no follower and no client, seed %i", async (seed) => {
  const { sim, clients } = await shop(seed, 100);
  await sim.run(async () => {
    const crowd = times(97, () => sale(sim.storeLeader().store));
    const others = [clients[0], ...sim.storeFollowers().map(({ store }) => store)];
    expect(Math.min(...(await leftOf(others.map((store) => sale(store)))))).toBeGreaterThan(70);
    await leftOf(crowd);
  });
});

test.each(SEEDS)('updates that leave shared commits tell the truth, seed %i', async (seed) => {
  const { sim, clients } = await shop(seed, 0);
  const rng = sim.world.rng('limits');
  const below = (bound) => rng.uint32() % bound;
  const stores = [clients[0], ...sim.storeFollowers().map(({ store }) => store)];
  const append = async (id) => {
    await sim.pause(20 * below(20));
    const limitMs = 1 + below([10, 300, 10_000][below(3)]);
    const controller = new AbortController();
    void sim.pause(limitMs).then(() => controller.abort());
    const limits = below(2) ? { timeoutMs: limitMs } : { signal: controller.signal };
    const endMs = sim.nowMs() + limitMs;
    try {
      await stores[id % 3].map('m').update('ids', (ids = []) => [...ids, id], limits);
      return [1];
    } catch ({ code, mayHaveRun }) {
      expect(code).toBe(limits.signal ? 'ABORTED' : 'TIMEOUT');
      expect(sim.nowMs()).toBeGreaterThan(endMs - 1);
      expect(sim.nowMs()).toBeLessThan(endMs + 300);
      return mayHaveRun ? [0, 1] : [0];
    }
  };
  void sim.pause(200).then(() => sim.world.crash(sim.storeLeader().name, { type: 'process' }));
  const allowed = await sim.run(() => Promise.all(times(300, append)));
  await sim.sleep(3_000);
  const ids = await sim.run(() => stores[1].map('m').get('ids'));
  const countOf = (id) => ids.filter((one) => one === id).length;
  expect(times(300).filter((id) => !allowed[id].includes(countOf(id)))).toEqual([]);
  expect(new Set(allowed.map(String)).size).toBe(3);
});
