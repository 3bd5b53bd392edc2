import assert from 'node:assert/strict';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { MEMBERS, sleepIn } from './fleet.js';
import { isAnswered, KEEP_ALL, mayHaveRun, Workload } from './workload.js';

const TOTAL = 2;
export const BYTES_MAX = 2 ** 17;
/** A full store still grants leases and claims, or it could never drain. This is for 16 running jobs. */
const CLAIMS_BYTES = 16 * 512;

/** A queue with `totalConcurrency`, which is paused now and then. */
export class Throttled extends Workload {
  name = 'throttled';
  kinds = ['add', 'add', 'add', 'add', 'status', 'status', 'pause', 'resume'];
  workOptions = { concurrency: 2, totalConcurrency: TOTAL, keepDone: KEEP_ALL };

  add(queue, call) {
    call.id = `job${call.number}`;
    return queue.add(call.number, { id: call.id, ...call.limits });
  }

  pause(queue) {
    return queue.pause();
  }

  resume(queue) {
    return queue.resume();
  }

  handle(run, job) {
    run.signal = job.signal;
    return sleepIn(run.process, randomBelow(this.rng, 800));
  }

  async finish() {
    const hasEnded = (call) => isAnswered(call) || call.error || !this.fleet.isAlive(call.process);
    await this.sim.until(() => this.of('pause').every(hasEnded));
    await this.sim.run(() => this.call(this.fleet.at(MEMBERS[0]), 'resume'));
    await super.finish();
  }

  async check(jobs) {
    await this.checkNoneLost(this.of('add'), jobs);
    for (const { id, state, error } of jobs.values())
      assert.equal(state, 'done', `throttled: ${id} has failed: ${error}`);
    for (const { running } of this.outputsOf('status'))
      assert.ok(running <= TOTAL, `status counts ${running} running jobs`);
    // A blocked process learns late that it has lost a job, and so does the run after a late success.
    const isSure = (run) =>
      !run.process.wasBlocked &&
      !this.runs.some((one) => one.id === run.id && one.attempt < run.attempt && one.hasReturned);
    for (const run of this.runs) {
      const ids = [run, ...run.others].filter(isSure).map(({ id }) => id);
      assert.ok(ids.length <= TOTAL, `${ids} run at once at ${run.startMs}`);
    }
    for (const pause of this.of('pause').filter(isAnswered)) this.#checkPause(pause);
  }

  /** A job that was claimed before a pause may start after it, so only later jobs count. */
  #checkPause({ calledAtMs, returnedAtMs: fromMs }) {
    const resumes = this.of('resume').filter(mayHaveRun);
    const toMs = resumes.find((call) => !(call.returnedAtMs < calledAtMs)).calledAtMs;
    for (const { id, data, startMs } of this.runs)
      assert.ok(this.calls[data].calledAtMs < fromMs || startMs > toMs, `${id} ran in a pause`);
    for (const call of this.of('status'))
      if (call.calledAtMs > fromMs && call.returnedAtMs < toMs)
        assert.ok(call.output.isPaused, 'status does not show a pause');
  }
}

/** Data, progress, results and errors that do not all fit under `bytesMax`. Each job must end even so. */
export class Bulky extends Workload {
  name = 'bulky';
  kinds = ['add'];
  workOptions = { concurrency: 4, attempts: 2, backoffMs: 100, keepDone: KEEP_ALL };
  refusals = { add: ['STORE_FULL'] };
  pauseMsMax = 2_500;
  #peakBytes = 0;

  start() {
    super.start();
    this.fleet.deploy(MEMBERS, async (process) => {
      for (;;) {
        this.#peakBytes = Math.max(this.#peakBytes, process.store.status().bytes);
        await sleepIn(process, 250);
      }
    });
  }

  add(queue, call) {
    call.id = `job${call.number}`;
    const text = 'd'.repeat(pick(this.rng, [10, 1_000, 5_000, 30_000]));
    const options = { id: call.id, delayMs: randomBelow(this.rng, 6_000), ...call.limits };
    return queue.add({ text, throws: call.number % 2 === 0 }, options);
  }

  async handle({ process, data }, job) {
    job.progress('p'.repeat(900));
    await sleepIn(process, randomBelow(this.rng, 2_500));
    if (data.throws) throw new Error('€'.repeat(2_000));
    return 'r'.repeat(5_000);
  }

  async check(jobs) {
    await this.checkNoneLost(this.of('add'), jobs);
    const wasFull = this.calls.some(({ error }) => error?.code === 'STORE_FULL');
    assert.ok(wasFull, 'the store was never full');
    const excess = this.#peakBytes - BYTES_MAX;
    assert.ok(excess <= CLAIMS_BYTES, `${excess} bytes over bytesMax`);
    for (const { id, state, data, result, error } of jobs.values()) {
      assert.equal(state, data.throws ? 'failed' : 'done', `bulky: ${id} is ${state}: ${error}`);
      if (data.throws) assert.match(error, /€{50}/);
      else assert.notEqual(result === undefined, error === undefined, `${id} hides a lost result`);
    }
    await this.fleet.ask(async (store) => {
      const queue = store.queue(this.name);
      const counts = await Promise.all(['done', 'failed'].map((state) => queue.clear({ state })));
      assert.equal(counts[0] + counts[1], jobs.size, 'clear gives a wrong number');
      await store.map('room').set('key', 'v'.repeat(0.4 * BYTES_MAX));
    });
  }
}
