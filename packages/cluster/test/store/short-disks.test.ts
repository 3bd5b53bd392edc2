import { expect, test } from 'vitest';
import {
  expectNoHarm,
  expectUsableAgain,
  MIB,
  SEEDS,
  storeOn,
  takeRoom,
  VALUE,
} from './simulated-disks.js';

test.each(SEEDS)('a burst of more than the disks hold is refused, seed %i', async (seed) => {
  const sim = await storeOn(6 * MIB, { seed });
  const writes = (store, at) =>
    Array.from({ length: 50 }, (_, count) => store.map('data').set(`${at} ${count}`, VALUE));
  const results = await sim.run(() => Promise.allSettled(sim.stores().flatMap(writes)));
  const refusals = results.flatMap(({ reason }) => reason ?? []);
  expect(refusals.length).toBeGreaterThan(100);
  for (const { message } of refusals) expect(message).toMatch(/STORE_FULL.*the disk of/);
  const stored = await sim.run(() => sim.stores()[0].map('data').list());
  expect(stored.length).toBe(results.length - refusals.length);
  await expectUsableAgain(sim);
  expectNoHarm(sim);
});

test.each(SEEDS)(
  'deletes and a restart work on disks that another program has filled, seed %i',
  async (seed) => {
    const sim = await storeOn(6 * MIB, { seed });
    const map = () => sim.stores()[0].map('data');
    const keys = Array.from({ length: 40 }, (_, at) => String(at).padEnd(4_000));
    await sim.run(() => Promise.all(keys.map((key) => map().set(key, 'x'.repeat(20_000)))));
    await sim.sleep(3_000);
    const removers = [];
    for (const name of sim.names) removers.push(await takeRoom(sim, name, 0));
    await sim.sleep(4_000);
    const error = await sim.failure(() => map().set('new', 1));
    expect(error.message).toMatch(/STORE_FULL.*the room that is left on the disk of \/data\/store/);

    sim.world.crash('n2');
    sim.world.restart('n2');
    await sim.untilStoreWorks();
    // The keys are longer than the rest of the log's segment.
    for (const key of keys) expect(await sim.run(() => map().delete(key))).toBe(true);
    for (const remove of removers) await remove();
    await sim.sleep(3_000);
    await expectUsableAgain(sim);
    expect(sim.running().flatMap(({ faults }) => faults)).toEqual([]);
  },
);
