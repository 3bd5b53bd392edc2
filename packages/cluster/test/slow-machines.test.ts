import { expect, test } from 'vitest';
import { SLOW_DISK, starve } from './slow-machines.js';
import { simulatedStore } from './store/simulated-store.js';

const PATIENT = { timeoutMs: 30_000 };

test.each([
  ['slow disks', 3],
  ['slow disks', 5],
  ['starved processes', 3],
  ['starved processes', 5],
])('with %s, %i voters bootstrap, keep their votes and replace a leader', async (cause, count) => {
  const hasSlowDisks = cause === 'slow disks';
  const sim = await simulatedStore({
    count: count + 1,
    options: { expect: count },
    isFounded: false,
    world: hasSlowDisks ? { disk: SLOW_DISK } : {},
  });
  if (!hasSlowDisks) starve(sim, 900);
  const works = ({ store, cluster }) =>
    store !== undefined && store.status().problem === undefined && cluster.status().isReady;
  await sim.until(() => sim.running().every(works) && sim.storeLeader(), 90_000);
  const write = () => sim.stores()[0].map('m').set('k', 1, PATIENT);
  await sim.run(write);
  const logLength = sim.log.length;
  const writes = [];
  for (let turn = 0; turn < 50; turn += 1) {
    writes.push(write());
    await sim.sleep(300);
    // A member that does not answer for a second is missing, whatever the cause.
    if (hasSlowDisks) expect(sim.storeLeader()?.store.status().missingVoters).toEqual([]);
  }
  await sim.run(() => Promise.all(writes));
  expect(sim.log.slice(logLength).filter(({ changes }) => changes !== undefined)).toEqual([]);

  await sim.until(sim.storeLeader);
  const { name, cluster } = sim.storeLeader();
  sim.world.crash(name, { type: 'process' });
  await sim.run(write);
  const hasVote = () => sim.storeLeader()?.store.status().voters.includes(cluster.name);
  await sim.until(() => hasVote() === false);
});
