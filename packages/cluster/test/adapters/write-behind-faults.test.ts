// Tests the bound of limiters that write behind, at voters, a copy and a client together.
import { describe, expect, test } from 'vitest';
import { addClient } from '../store/simulated-clients.js';
import { simulatedStore } from '../store/simulated-store.js';
import { limiterOn, REAL_DATES } from './simulated-limiter.js';

const COPY = { role: 'copy', directory: undefined, expect: undefined };
const LIMIT = 40;
const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 3) }, (_, at) => at + 1);

async function fiveProcesses(seed) {
  const storeOf = ({ name }) => (name === 'web' ? COPY : {});
  const sim = await simulatedStore({ seed, storeOf, ...REAL_DATES });
  sim.add('web');
  await sim.until(() => sim.at('web')?.store?.status().isReady);
  const stores = [...sim.stores(), await addClient(sim, 'script')];
  const { rng } = sim.at('web').node;
  return { sim, stores, below: (bound) => rng.uint32() % Math.ceil(bound) };
}

/** Calls `request` in bursts at random limiters, and waits for all calls. */
async function sendBursts({ sim, below }, limiters, { durationMs, pauseMs }, request) {
  const calls = [];
  for (const endMs = sim.nowMs() + durationMs; sim.nowMs() < endMs;) {
    const limiter = limiters[below(limiters.length)];
    for (let left = below(8); left >= 0; left -= 1) calls.push(request(limiter));
    await sim.pause(below(pauseMs));
  }
  await Promise.all(calls);
}

describe.each(SEEDS)('seed %i', (seed) => {
  const excessPerProcess = [1, 3, 6][seed % 3];
  const bound = LIMIT + 5 * excessPerProcess;

  test('the bound holds while a process is cut off, and no hit counts twice', async () => {
    const all = await fiveProcesses(seed);
    const { sim, stores, below } = all;
    const options = { excessPerProcess, windowMs: 600_000, timeoutMs: 500 };
    const exact = limiterOn(stores[0], { ...options, excessPerProcess: 0 });
    const limiters = [exact, ...stores.map((store) => limiterOn(store, options))];
    const names = [...sim.names, 'script'];
    for (const [key, cutMs] of Object.entries({ short: 1_500, long: 17_000 })) {
      let [sentCount, admittedCount] = [0, 0];
      const send = (durationMs, pauseMs) =>
        sendBursts(all, limiters, { durationMs, pauseMs }, async ({ hit }) => {
          sentCount += 1;
          const count = await hit(key).catch((error) => void expect(error.code).toBe('TIMEOUT'));
          expect(count ?? 0).toBeLessThanOrEqual(sentCount);
          if (count <= LIMIT) admittedCount += 1;
        });
      await sim.run(() => send(50, 20));
      const cut = [sim.storeLeader().name, names[below(5)]][below(2)];
      const heal = sim.world.partition([[cut], names.filter((name) => name !== cut)]);
      await sim.run(() => send(cutMs, cutMs / 15));
      heal();
      await sim.untilStoreWorks();
      await sim.run(() => send(2_000, 150));
      const written = await sim.run(() => exact.written(key));
      expect(written).toBeGreaterThan(bound);
      expect(written).toBeLessThanOrEqual(sentCount);
      expect(admittedCount).toBeLessThanOrEqual(bound);
    }
  });

  test('each window admits its limit, and at most the excess more', async () => {
    const all = await fiveProcesses(seed);
    const { sim, stores } = all;
    const limiters = stores.map((store) => limiterOn(store, { excessPerProcess, windowMs: 1_000 }));
    let admittedCount = 0;
    await sim.run(() =>
      sendBursts(all, limiters, { durationMs: 2_900, pauseMs: 60 }, async ({ hit }) => {
        if ((await hit()) <= LIMIT) admittedCount += 1;
      }),
    );
    // A write that is under way at the end of a window counts in the next.
    expect(admittedCount).toBeGreaterThanOrEqual(3 * LIMIT - 2 * excessPerProcess);
    expect(admittedCount).toBeLessThanOrEqual(3 * bound);
  });
});

test('a leader that is cut off answers only its excess, also after its write has timed out', async () => {
  const sim = await simulatedStore(REAL_DATES);
  const { hit, hits, written } = limiterOn(sim.storeLeader().store, {
    excessPerProcess: 4,
    timeoutMs: 200,
  });
  await sim.run(hit);
  const followers = sim.storeFollowers().map(({ name }) => name);
  const heal = sim.world.partition([[sim.storeLeader().name], followers]);
  expect(await sim.run(() => hits(3))).toEqual([2, 3, 4]);
  for (const pauseMs of [0, 16_000]) {
    await sim.sleep(pauseMs);
    for (const key of ['a', ...(pauseMs > 0 ? ['new'] : [])])
      await expect(sim.run(() => hit(key), 300)).rejects.toMatchObject({ code: 'TIMEOUT' });
  }
  heal();
  await sim.untilStoreWorks();
  // The new leader has dropped the first write, which held two hits.
  expect([await sim.run(written), await sim.run(hit)]).toEqual([2, 3]);
});

test.each(['leader', 'follower', 'copy', 'client', 'all'])(
  'close writes the hits of many callers: %s',
  async (who) => {
    const { sim, stores } = await fiveProcesses(1);
    const members = { leader: sim.storeLeader(), copy: sim.at('web') };
    const { name, store } = members[who] ?? sim.storeFollowers()[0];
    const { hit } = limiterOn(who === 'client' ? stores[4] : store, { excessPerProcess: 5 });
    await sim.run(() => Promise.all(Array.from({ length: 1_200 }, (_, at) => hit(`${at}`))));
    if (who === 'client') await sim.run(() => stores[4].close());
    else await sim.closeTogether(who === 'all' ? sim.names : [name]);
    if (who === 'all') {
      for (const one of sim.names) sim.world.restart(one);
      await sim.sleep(1_000);
    }
    const rows = await sim.run(() => sim.stores()[0].map('limits').list({ limit: 2_000 }));
    expect(rows.filter(([, count]) => count === 1)).toHaveLength(1_200);
  },
);

test('callers beyond the memory of a limiter are counted exactly', async () => {
  const sim = await simulatedStore({ count: 1, options: { expect: 1 }, ...REAL_DATES });
  const { hit, written } = limiterOn(sim.stores()[0], { excessPerProcess: 5 });
  const keys = Array.from({ length: 1_100 }, (_, at) => `${at}`.padEnd(4_000));
  await sim.run(async () => {
    await Promise.all(keys.map(hit));
    expect([await written(keys[0]), await written(keys.at(-1))]).toEqual([undefined, 1]);
    await sim.pause(1_000);
    expect([await written(keys[0]), await hit(), await written()]).toEqual([1, 1, undefined]);
  });
});
