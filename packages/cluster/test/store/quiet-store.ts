import { simulatedStore } from './simulated-store.js';

export const COPY = { role: 'copy', directory: undefined, expect: undefined };

/** Three voters and the copy `n4`, at a moment of a quiet time that the seed chooses. */
export async function quietStore(seed) {
  const storeOf = ({ name }) => (name === 'n4' ? COPY : {});
  const sim = await simulatedStore({ seed, count: 4, storeOf });
  await sim.run(() => sim.at('n1').store.map('m').set('k', 0));
  const isQuiet = () => sim.stores().every((store) => store?.status().raft?.isQuiet);
  await sim.until(isQuiet);
  await sim.sleep(3_000 + ((seed * 937) % 2_500));
  await sim.until(isQuiet);
  return { sim, isQuiet, leader: sim.storeLeader(), others: sim.storeFollowers() };
}

/** The virtual time that some work takes. */
export function durationOf(sim, work) {
  return sim.run(async () => {
    const startMs = sim.nowMs();
    await work();
    return sim.nowMs() - startMs;
  });
}
