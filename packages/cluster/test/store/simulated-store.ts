import { simulatedCluster } from '../simulated-cluster.js';

/** Three members with a working store, and without `replicate` unless `expect` is given. */
export async function simulatedStore({ options = {}, ...settings } = {}) {
  const sim = simulatedCluster({ expect: 0, storeOf: () => options, ...settings });
  const works = ({ store }) => store !== undefined && store.status().problem === undefined;
  const storeLeader = () => sim.running().find(({ store }) => store?.status().isLeader);
  Object.assign(sim, {
    storeLeader,
    storeFollowers: () => sim.running().filter((one) => one !== storeLeader()),
    stores: () => sim.running().map(({ store }) => store),
    untilStoreWorks: () => sim.until(() => sim.running().every(works) && storeLeader()),
    nowMs: () => sim.world.clock.nowMs(),
    /** Waits inside a task, on the world's clock. */
    pause: (durationMs) =>
      new Promise((wake) => sim.world.clock.schedule(sim.nowMs() + durationMs, wake)),
    /** The error of some work. */
    failure: (work) =>
      sim.run(work).then(
        () => Promise.reject(new Error('it has not failed')),
        (error) => error,
      ),
  });
  if (settings.isFounded !== false) await sim.untilStoreWorks();
  return sim;
}

/** A store of one member, which costs a fraction of three. */
export async function loneStore(options = {}) {
  const sim = await simulatedStore({ count: 1, options: { expect: 1, ...options } });
  return { sim, store: sim.stores()[0] };
}
