import { simulatedStore } from './simulated-store.js';

export const [MINUTE_MS, HOUR_MS, YEAR_MS] = [60_000, 3_600_000, 365 * 86_400_000];

/** A store with keys of 15 s and of 10 hours. A process starts with the error of its clock in `wrongMs`. */
export async function storeWithKeys(settings = {}) {
  const wrongMs = settings.wrongMs ?? {};
  const onStart = ({ node, name }) => node.clock.jumpWall(wrongMs[name] ?? 0);
  const sim = await simulatedStore({ onStart, ...settings });
  const map = () => sim.stores()[0].map('m');
  await sim.run(() => map().set('short', 1, { ttlMs: 15_000 }));
  await sim.run(() => map().set('long', 1, { ttlMs: 10 * HOUR_MS }));
  const endMs = sim.nowMs() + 10 * HOUR_MS;
  const start = async (names = sim.names) => {
    for (const name of names) sim.world.restart(name);
    await sim.until(() => names.every((name) => sim.at(name).store !== undefined));
  };
  return Object.assign(sim, {
    wrongMs,
    map,
    start,
    async down(durationMs, names = sim.names) {
      for (const name of names) sim.world.crash(name);
      await sim.sleep(durationMs);
    },
    /** The time that the store has not counted, in whole seconds; negative if it has counted too much. */
    lostSeconds: () =>
      sim.run(async () => {
        const lostMs = (await map().ttl('long', { timeoutMs: 60_000 })) - (endMs - sim.nowMs());
        return Math.floor((lostMs + 50) / 1_000);
      }),
  });
}
