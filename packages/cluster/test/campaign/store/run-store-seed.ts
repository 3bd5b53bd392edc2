import assert from 'node:assert/strict';
import { pick, randomBelow, seededRng } from '@konsul/runtime/internal';
import { simulatedStore } from '../../store/simulated-store.js';
import { Faults } from '../faults.js';
import { Callers, PROGRAMS, TICK_MS } from './callers.js';
import { Diskless } from './diskless.js';
import { PLOTS } from './plots.js';
import { shortClients } from './short-clients.js';
import { checkStore } from './store-checks.js';
import { WallClocks } from './wall-clocks.js';

/** A lease of a dead process ends, and its job runs again, within this time. */
const DRAIN_MS = 30_000;
/** One seed in so many begins with the short clients, which cost as much as the rest of it. */
const SHORT_CLIENTS_EVERY = 20;

/** Runs one seed of the scene `store` or `slow-store`, and throws if a promise is broken. */
export async function runStoreSeed(seed, { onEnd = undefined, plots = PLOTS } = {}) {
  const rng = seededRng(seed);
  const {
    play,
    mayReplicate,
    countsAllTime = false,
    setsClocks = false,
  } = plots[seed % plots.length];
  const upTo = (maxMs) => ({ type: 'uniform', minMs: maxMs / 10, maxMs });
  const usesCron = seed % 2 === 0;
  const callers = new Callers(() => sim.nowMs());
  const parts = { rng, callers, programOf: () => 'old' };
  const clocks = new WallClocks(parts);
  const startCallers = (process) => callers.start(process, PROGRAMS[parts.programOf()], usesCron);
  const sim = await simulatedStore({
    seed,
    count: pick(rng, [3, 3, 4]),
    expect: mayReplicate ? pick(rng, [0, 0, 3]) : 0,
    isStarted: false,
    isFounded: false,
    options: { drainMs: pick(rng, [0, 5_000]) },
    world: {
      link: { latency: upTo(pick(rng, [0.2, 2, 10])) },
      disk: { syncLatency: upTo(pick(rng, [1, 5, 40])) },
    },
    lookupOf: (node) => faults.lookupOf(node),
    onStart: (process) => clocks.onStart(process),
    onStore(process) {
      process.cluster.on('fault', (error) => process.node.fail(error));
      // The faults look at the group of a process, for its disk and for its start.
      if (!mayReplicate) faults.onGroup(Object.assign(process, { group: process.store }));
      startCallers(process);
    },
  });
  const faults = new Faults(sim, 3);
  const diskless = new Diskless(parts, startCallers);
  Object.assign(parts, { sim, faults, clocks, diskless });
  try {
    for (const name of [...sim.names]) sim.add(name);
    // The founding of the group of `replicate` waits for every member, also for a copy.
    if (mayReplicate) await sim.settle();
    diskless.start();
    await sim.untilStoreWorks();
    await sim.sleep(randomBelow(rng, 2_000));
    if (plots === PLOTS && seed % SHORT_CLIENTS_EVERY === 0) await shortClients(parts);
    if (!setsClocks) clocks.planJumps();
    await play(parts);
    clocks.correct();
    diskless.calm();
    await finish(parts, countsAllTime);
  } catch (cause) {
    const head = `seed ${seed}, store, ${play.name}: ${cause.message.split('\n\n')[0]}`;
    throw new Error([head, '', ...faults.script].join('\n'), { cause });
  } finally {
    onEnd?.(sim);
  }
}

async function finish({ sim, callers, faults, clocks, diskless }, countsAllTime) {
  const processes = () => [...sim.running(), ...diskless.running()];
  const members = () => processes().filter(({ isClient }) => !isClient);
  const isAgreed = () =>
    members().every(({ cluster }) => cluster?.members().length === members().length);
  await sim.until(() => isAgreed() && sim.names.every(sim.isReady) && diskless.isReady(), 90_000);
  await sim.untilStoreWorks();
  await sim.sleep(1_000);
  callers.isStopped = true;
  const { store } = sim.running()[0];
  const isOpen = (call) =>
    processes().includes(call.process) && (call.returnedAtMs ?? call.failedAtMs) === undefined;
  await sim.until(() => !callers.calls.some(isOpen), DRAIN_MS);
  const tickCount = callers.ticks.length;
  const read = () =>
    sim.run(async () => ({
      accounts: new Map(await store.map('accounts').list()),
      runs: await runsAt(store),
      count: await store.map('counts').get('all'),
      expiring: await store.map('expiring').list(),
      guarded: await store.map('guarded').list(),
      jobs: await store.queue('jobs').counts(),
    }));
  const endMs = sim.nowMs() + DRAIN_MS;
  let last = await read();
  const isDrained = () => last.jobs.waiting + last.jobs.running + last.expiring.length === 0;
  while (!isDrained() && sim.nowMs() < endMs) {
    await sim.sleep(1_000);
    last = await read();
  }
  const { isMajorityRight } = clocks;
  const wasPaused = (...span) => faults.wasPaused(...span) || diskless.wasFrozen(...span);
  checkStore(callers, last, { wasPaused, isMajorityRight, countsAllTime });
  diskless.checkVotes();
  for (const { name, store: other } of diskless.running()) {
    const runs = await sim.run(() => runsAt(other));
    assert.deepEqual(runs, last.runs, `${name} reads other data at the end`);
  }
  await sim.run(() => store.lock('order', () => undefined));
  // Ticks that a clock ahead has run early are not repeated.
  await sim.until(() => callers.ticks.length > tickCount, 20 * TICK_MS);
  const repair = sim.log.find(({ message }) => message.includes('copy differs'));
  assert.equal(repair, undefined, `the copy of ${repair?.node} has differed`);
}

async function runsAt(store) {
  return new Map(await store.map('runs').list({ limit: 100_000 }));
}
