// One fault of a worker in each plot. The first four use only the calls of version 1 of the store.
import assert from 'node:assert/strict';
import { pick, randomBelow, shuffle } from '@konsul/runtime/internal';
import { MEMBERS, sleepIn, VOTERS } from './fleet.js';

const QUEUE = 'work';
const LEASE_MS = 10_000;
/** An election, a probe and a claim. */
const TAKEOVER_MS = 7_000;

function work(fleet, names, handler, options = {}) {
  fleet.deploy(names, (process) =>
    process.store.queue(QUEUE).work((data, job) => handler(process, job, data), options),
  );
}

function add(fleet, ids) {
  return fleet.ask((store) => Promise.all(ids.map((id) => store.queue(QUEUE).add(id, { id }))));
}

async function failedAtEnd(fleet) {
  await fleet.untilWorks();
  await fleet.drain(QUEUE);
  return (await fleet.ask((store) => store.queue(QUEUE).failed())).map(({ id }) => id);
}

const idsOf = (count) => Array.from({ length: count }, (_, at) => `job${at}`);
const someOf = (rng, names) => shuffle(rng, [...names]).slice(randomBelow(rng, names.length));

/** Handlers compute for longer than a lease, at once or in a chain of short blocks. */
export async function blockingHandlers({ fleet, sim, rng }) {
  const [count, blockMs] = pick(rng, [
    [1, 15_000],
    [1, 30_000],
    [2, 12_000],
    [5, 4_000],
  ]);
  const ids = idsOf(count);
  const started = [];
  let endCount = 0;
  const compute = async (process, { id, signal }) => {
    started.push(id);
    await sleepIn(process, randomBelow(rng, pick(rng, [1, 3_000])));
    fleet.after(blockMs, fleet.block(process.name));
    await sleepIn(process, pick(rng, [1, 2_000]));
    endCount += 1;
    signal.throwIfAborted();
  };
  await add(fleet, ids);
  work(fleet, someOf(rng, MEMBERS), compute, { concurrency: pick(rng, [1, count]) });
  await sim.until(() => endCount >= count, 120_000);
  await sim.sleep(3_000);
  const checkOnce = () => assert.equal(started.length, count, `blocked jobs ran again: ${started}`);
  checkOnce();
  assert.deepEqual(await failedAtEnd(fleet), []);
  checkOnce();
}

/** The handler of a cut-off worker returns on its signal. The network heals before or after the lease ends. */
export async function returnOnSignal({ fleet, sim, rng }) {
  let first: { name: string; signal: AbortSignal };
  let isDone = false;
  work(fleet, someOf(rng, MEMBERS), async ({ name }, { signal }) => {
    if (first === undefined) {
      first = { name, signal };
      await new Promise((wake) => signal.addEventListener('abort', wake));
    }
    if (!signal.aborted) isDone = true;
  });
  await add(fleet, idsOf(1));
  await sim.until(() => first !== undefined);
  await sim.sleep(randomBelow(rng, 3_000));
  const heal = fleet.cut(first.name);
  await sim.until(() => first.signal.aborted || isDone, LEASE_MS);
  assert.ok(!isDone, 'a job has passed on before its signal');
  await sim.sleep(randomBelow(rng, pick(rng, [8_000, 1, 1, 500])));
  heal();
  assert.deepEqual(await failedAtEnd(fleet), []);
  assert.ok(isDone, 'a job is lost, because its handler has returned on its signal');
}

/** One of eight jobs that are claimed together ends its process. To save time, it mostly stops once the others are done. */
export async function crashingJob({ fleet, sim, rng }) {
  const ids = idsOf(8);
  const crashing = pick(rng, ids);
  const done = new Set();
  const persists = randomBelow(rng, 8) === 0;
  const mayStop = () => !persists && done.size === ids.length - 1;
  let crashCount = 0;
  const handler = async (process, { id }) => {
    await sleepIn(process, id === crashing ? 50 : 200 + randomBelow(rng, 500));
    if (id !== crashing) return void done.add(id);
    if (mayStop()) throw new Error('out of memory');
    crashCount += 1;
    fleet.after(randomBelow(rng, 2_000), fleet.kill(process.name, 'process'));
  };
  await add(fleet, ids);
  work(fleet, someOf(rng, MEMBERS), handler, { concurrency: 8, attempts: 1 });
  await sim.until(() => crashCount === 10 || mayStop(), 300_000);
  const failed = await failedAtEnd(fleet);
  assert.deepEqual(failed, [crashing], `${crashing} crashes, and these have failed: ${failed}`);
  assert.equal(done.size, ids.length - 1, 'a sound job never ran to its end');
}

/** All members get SIGTERM while one runs a job that needs less than `drainMs`. */
export async function closingOfAll({ fleet, sim, rng }) {
  const runs = [];
  const durationMs = 12_000 + randomBelow(rng, 10_000);
  work(fleet, [pick(rng, MEMBERS)], async (process, { signal }) => {
    const run = { isWhole: false };
    runs.push(run);
    await sleepIn(process, durationMs);
    run.isWhole = !signal.aborted;
  });
  await add(fleet, idsOf(1));
  await sim.until(() => runs.length > 0);
  const gapMs = pick(rng, [1, 1, 500]);
  const restarts = [];
  for (const name of shuffle(rng, [...MEMBERS])) {
    restarts.push(fleet.close(name));
    await sim.sleep(randomBelow(rng, gapMs));
  }
  await sim.sleep(durationMs);
  assert.ok(runs[0].isWhole, 'closing has aborted a job within drainMs');
  await sim.until(() => sim.running().length === 0, 15_000);
  for (const restart of restarts) restart();
  assert.deepEqual(await failedAtEnd(fleet), []);
  assert.equal(runs.length, 1, 'a job that ended within drainMs ran again');
}

/** A worker dies or is cut off, in half of the seeds while it is blocked. Nobody waits for `stallMs`. */
export async function lostWorker({ fleet, sim, rng }) {
  const workers = [];
  work(fleet, MEMBERS, ({ name }) => workers.push(name) === 1 && new Promise(() => {}));
  await add(fleet, idsOf(1));
  await sim.until(() => workers.length > 0);
  await sim.sleep(randomBelow(rng, 3_000));
  const [name] = workers;
  const resume = pick(rng, [true, false]) ? fleet.block(name) : undefined;
  if (resume) await sim.sleep(randomBelow(rng, 15_000));
  const type = pick(rng, ['kill', 'kill', 'cut']);
  const undo = fleet[type](name);
  // The next process has the port of the dead one.
  const restartsAtOnce = type === 'kill' && pick(rng, [true, false]);
  if (restartsAtOnce) undo();
  await sim.world.runUntilAsync(() => workers.length > 1, LEASE_MS + TAKEOVER_MS);
  assert.equal(workers.length, 2, 'a lost worker keeps its job');
  if (!restartsAtOnce) undo();
  resume?.();
  assert.deepEqual(await failedAtEnd(fleet), []);
}

/** A worker is blocked beyond `stallMs`, and succeeds while the second run lasts. */
export async function lateSuccess({ fleet, sim, rng, options: { stallMs } }) {
  const runs = [];
  const handler = async (process, job) => {
    runs.push({ startMs: sim.nowMs(), job });
    if (runs.length > 1) return new Promise((wake) => job.signal.addEventListener('abort', wake));
    runs[0].resume = fleet.block(process.name);
    await sleepIn(process, 1);
    return 'late';
  };
  work(fleet, pick(rng, [MEMBERS, VOTERS]), handler, { keepDone: { count: 1 } });
  await fleet.ask((store) => store.queue(QUEUE).add('job', { id: 'job', delayMs: 500 }));
  await sim.until(() => runs.length > 1, stallMs + TAKEOVER_MS);
  const keptMs = runs[1].startMs - runs[0].startMs;
  assert.ok(keptMs > stallMs - 1_000, `a blocked worker has lost its job after ${keptMs} ms`);
  await sim.sleep(randomBelow(rng, 3_000));
  runs[0].resume();
  assert.deepEqual(await failedAtEnd(fleet), []);
  assert.equal(await fleet.ask((store) => store.queue(QUEUE).result('job')), 'late');
  await sim.until(() => runs[1].job.signal.aborted, 3_000);
}
