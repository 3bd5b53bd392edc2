import assert from 'node:assert/strict';
import { seededRng } from '@konsul/runtime';
import { Fleet } from './fleet.js';
import { BYTES_MAX } from './limits.js';
import { downtime, fullStore, randomBlocks, randomFaults } from './load-plots.js';
import {
  blockingHandlers,
  closingOfAll,
  crashingJob,
  lateSuccess,
  lostWorker,
  returnOnSignal,
} from './worker-plots.js';

/** The plots take turns from seed 1 on. `options` are those of `openStore`. */
const JOB_PLOTS = [
  { play: blockingHandlers },
  { play: returnOnSignal },
  { play: crashingJob },
  { play: closingOfAll, options: { drainMs: 60_000 } },
  { play: lostWorker },
  { play: lateSuccess, options: { stallMs: 20_000 } },
  { play: fullStore, options: { bytesMax: BYTES_MAX } },
  { play: randomBlocks },
  { play: downtime },
  { play: randomFaults },
  { play: randomFaults, options: { stallMs: 10_000 } },
  { play: randomFaults, options: { stallMs: 12_000, drainMs: 0 } },
];

/** Runs one seed of the scene `jobs`, and throws if a promise is broken. */
export async function runJobsSeed(seed, { onEnd = undefined } = {}) {
  const rng = seededRng(seed);
  const { play, options = {} } = JOB_PLOTS[(seed - 1) % JOB_PLOTS.length];
  const fleet = new Fleet(rng);
  try {
    await fleet.start(seed, options);
    await play({ fleet, sim: fleet.sim, rng, options });
    const repair = fleet.sim.log.find(({ message }) => message.includes('copy differs'));
    assert.equal(repair, undefined, `the copy of ${repair?.node} has differed`);
  } catch (cause) {
    const head = `seed ${seed}, jobs, ${play.name}: ${cause.message.split('\n')[0]}`;
    throw new Error([head, '', ...fleet.script].join('\n'), { cause });
  } finally {
    onEnd?.(fleet.sim);
  }
}
