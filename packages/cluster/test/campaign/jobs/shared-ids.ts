import assert from 'node:assert/strict';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { sleepIn } from './fleet.js';
import { isAnswered, KEEP_ALL, mayHaveRun, Workload } from './workload.js';

const IDS = ['a', 'b', 'c', 'd', 'e', 'f'];
const KEEP = { count: 2, ms: 6_000 };
/** The leader removes an expired job within this time. */
const SWEEP_MS = 2_000;

/** All callers replace the same jobs. The newest data of each must have its run. */
export class Replaced extends Workload {
  name = 'replaced';
  kinds = ['add'];
  workOptions = { concurrency: 2, keepDone: KEEP_ALL };
  pauseMsMax = 6_000;

  add(queue, call) {
    // The id moves on, so that some jobs get their last data during each fault.
    call.id = `job${Math.floor(call.number / 4)}`;
    const delayMs = pick(this.rng, [0, 0, 1_000]);
    return queue.add(call.number, { id: call.id, ifExists: 'replace', delayMs, ...call.limits });
  }

  async handle({ process, data }) {
    await sleepIn(process, randomBelow(this.rng, 3_000));
    return data;
  }

  check(jobs) {
    for (const { id, number, calledAtMs } of this.calls.filter(isAnswered)) {
      const { state, data, result } = jobs.get(id) ?? {};
      assert.equal(state, 'done', `replaced: ${id} is ${state}`);
      assert.equal(result, data, `${id} has the data ${data}, and the result of ${result}`);
      const isOutdated = this.calls[data].returnedAtMs < calledAtMs;
      assert.ok(!isOutdated, `the replacement ${number} of ${id} is lost`);
    }
  }
}

/** Every call that changes a job, on a few ids with a short retention. Nothing may stay behind. */
export class Steered extends Workload {
  name = 'steered';
  kinds = ['add', 'add', 'add', 'add', 'change', 'change', 'clear', 'result', 'status', 'status'];
  workOptions = { concurrency: 2, attempts: 2, backoffMs: 500, keepDone: KEEP };
  refusals = { add: ['EXISTS'], result: ['NO_JOB', 'JOB_FAILED'] };
  pauseMsMax = 3_000;

  add(queue, call) {
    call.id = pick(this.rng, IDS);
    const ifExists = pick(this.rng, ['skip', 'replace', 'throw', undefined]);
    const options = { id: call.id, ifExists, delayMs: pick(this.rng, [0, 0, 2_000]) };
    return queue.add(call.number, { ...options, keepFailed: KEEP, ...call.limits });
  }

  change(queue, { limits }) {
    return queue[pick(this.rng, ['cancel', 'retry', 'remove'])](pick(this.rng, IDS), limits);
  }

  clear(queue, { limits }) {
    const state = pick(this.rng, ['delayed', 'waiting', 'done', 'failed']);
    return queue.clear({ state, ...limits });
  }

  result(queue, call) {
    call.id = pick(this.rng, IDS);
    return queue.result(call.id, call.limits);
  }

  async handle({ process, data }) {
    await sleepIn(process, randomBelow(this.rng, pick(this.rng, [50, 2_000])));
    if (data % 3 === 0) throw new Error('no paper');
    return data;
  }

  async check(jobs) {
    for (const { id, data } of this.runs) {
      assert.equal(this.calls[data].id, id, `${id} has run with the data of another job`);
      assert.ok(mayHaveRun(this.calls[data]), `the refused job ${data} has run`);
    }
    for (const { id, output } of this.of('result').filter(isAnswered))
      assert.equal(this.calls[output]?.id, id, `${id} has the result of another job`);
    for (const { isPaused, ...counts } of this.outputsOf('status')) {
      const text = JSON.stringify(counts);
      assert.ok(Math.max(counts.done, counts.failed) <= KEEP.count, `too many are kept: ${text}`);
      const total = Object.values<number>(counts).reduce((sum, count) => sum + count);
      assert.ok(total <= IDS.length, `a job has two states: ${text}`);
    }
    if (jobs.size > 0) await this.sim.sleep(KEEP.ms + SWEEP_MS);
    const kept = await this.fleet.ask((store) => store.queue(this.name).list());
    assert.deepEqual(kept, [], `${kept[0]?.id} outlives its retention`);
  }
}
