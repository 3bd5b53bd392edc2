import { simulatedStore } from './store/simulated-store.js';

/** A working store whose members `n1`, `n2` and so on have these options of `startCluster`. */
export async function placedStore(places, settings = {}) {
  const sim = await simulatedStore({ count: 0, isFounded: false, ...settings });
  for (const [at, place] of places.entries()) {
    sim.options.cluster[`n${at + 1}`] = place;
    sim.add(`n${at + 1}`);
  }
  await sim.untilStoreWorks();
  return Object.assign(sim, {
    untilSurvives: (loss) =>
      sim.until(() => sim.stores().every((store) => store?.status().survives === loss), 90_000),
  });
}

export const inZones = (zones) => [...zones].map((zone) => ({ zone }));
export const inRegions = (regions, home) => regions.split(' ').map((region) => ({ region, home }));
