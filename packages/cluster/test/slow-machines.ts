import { randomBelow } from '@konsul/runtime/internal';

export const SLOW_DISK = { syncLatency: { type: 'uniform', minMs: 1_000, maxMs: 1_500 } };

/**
 * Lets each member run only for moments, between pauses of up to `pauseMsMax`.
 *
 * @returns a function that ends this.
 */
export function starve({ world, names }, pauseMsMax) {
  const rng = world.rng('starvation');
  const later = (maxMs, work) =>
    world.clock.schedule(world.clock.nowMs() + 1 + randomBelow(rng, maxMs), work);
  let isOver = false;
  const pause = (name) => {
    if (isOver || !world.isRunning(name)) return;
    world.pause(name);
    later(pauseMsMax, () => {
      if (world.isRunning(name)) world.resume(name);
      later(100, () => pause(name));
    });
  };
  for (const name of names) later(100, () => pause(name));
  return () => {
    isOver = true;
  };
}

/** Stalls a leader's disk in `count` writes, each long enough to double its Raft timeouts. */
export async function makePatient(sim, { name, store, group }, count) {
  for (let done = 0; done < count; done += 1) {
    const release = sim.hangDisk(name);
    const write = store?.map('stalls').set('k', done) ?? group.submit({ add: 'stall' });
    write.catch(() => undefined);
    await sim.sleep(0.6 * (store ?? group).status().raft.electionTimeoutMs);
    release();
    await sim.sleep(200);
  }
}
