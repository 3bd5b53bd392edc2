import assert from 'node:assert/strict';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { sleepIn } from './fleet.js';
import { isAnswered, KEEP_ALL, mayHaveRun, STATES, Workload } from './workload.js';

const TYPES = ['finish', 'finish', 'finish', 'plain', 'fenced', 'flaky', 'broken', 'final', 'hang'];
const ADDS = ['add', 'run', 'addInTransaction'];
const USERS = ['ann', 'bob'];
const ATTEMPTS = 3;
const BACKOFF_MS = 300;
/** The store rounds times to milliseconds. */
const ROUNDING_MS = 2;

/** Jobs with ids of their own, which all stay. Each outcome must follow from the runs and the calls. */
export class Bills extends Workload {
  name = 'bills';
  kinds = [...ADDS, ...ADDS, 'cancel', 'get', 'result', 'list'];
  workOptions = { concurrency: 3, attempts: ATTEMPTS, backoffMs: BACKOFF_MS, keepDone: KEEP_ALL };
  refusals = { run: ['JOB_FAILED'], result: ['JOB_FAILED', 'NO_JOB'] };
  pauseMsMax = 2_500;

  #draw(call) {
    const { rng } = this;
    call.id = `bill${call.number}`;
    call.delayMs ??= pick(rng, [0, 0, 0, 1_500, 4_000]);
    const { id, delayMs } = call;
    const data = { type: pick(rng, TYPES), user: pick(rng, USERS), price: call.number + 1 };
    const options = {
      id,
      priority: pick(rng, [undefined, -1, 5]),
      attempts: pick(rng, [undefined, 2]),
      runMs: data.type === 'hang' ? 500 : undefined,
      ...pick(rng, [{ delayMs }, { at: new Date(this.sim.world.clock.wallMs() + delayMs) }]),
    };
    return Object.assign(call, { data, options });
  }

  #recentId(call) {
    call.added = pick(this.rng, [{ id: 'absent' }, ...this.of(...ADDS).slice(-5)]);
    call.id = call.added.id;
    return call.id;
  }

  add(queue, call) {
    const { data, options, limits } = this.#draw(call);
    return queue.add(data, { ...options, ...limits });
  }

  run(queue, call) {
    const { data, options, limits } = this.#draw(call);
    return queue.run(data, { ...options, ...limits });
  }

  addInTransaction(queue, call) {
    const { data, options, limits, process } = this.#draw(call);
    const order = (tx) => tx.set(process.store.map('orders'), tx.add(queue, data, options), true);
    return process.store.transaction(order, limits);
  }

  cancel(queue, call) {
    return queue.cancel(this.#recentId(call), call.limits);
  }

  get(queue, call) {
    return queue.get(this.#recentId(call), call.limits);
  }

  result(queue, call) {
    return queue.result(this.#recentId(call), call.limits);
  }

  list(queue, call) {
    call.state = pick(this.rng, STATES);
    return queue.list({ state: call.state, limit: 5, ...call.limits });
  }

  /** The result of a job is the attempt that has succeeded. */
  async handle(run, job) {
    const { process, data, id, attempt } = run;
    if (data.type === 'hang' || data.type === 'fenced') run.signal = job.signal;
    if (data.type === 'hang') return new Promise(() => {});
    job.progress({ id });
    await sleepIn(process, randomBelow(this.rng, pick(this.rng, [50, 1_000, 3_000])));
    if (data.type === 'final') throw job.final(new Error('no items'));
    if (data.type === 'broken' || (data.type === 'flaky' && attempt === 1))
      throw new Error('no paper');
    if (data.type === 'finish') return this.#book(run, job);
    if (data.type === 'fenced') {
      const append = (attempts = []) => [...attempts, attempt];
      const writing = process.store.map('writers').update(id, append, { signal: run.signal });
      await writing.catch((error) => run.signal.aborted || Promise.reject(error));
      if (run.signal.aborted) return 'given up';
    }
    return attempt;
  }

  async #book(run, job) {
    const { store } = run.process;
    const { user, price } = run.data;
    const sums = store.map('sums');
    await store.transaction((tx) => {
      tx.set(sums, user, (tx.get(sums, user) ?? 0) + price);
      tx.add(store.queue('receipts'), run.id);
      tx.finish(job, run.attempt);
    });
    run.hasFinished = true;
    if (price % 2 === 0) throw new Error('this comes too late to count');
    return 'this comes too late to count';
  }

  async check(jobs) {
    const adds = this.of(...ADDS);
    await this.checkNoneLost(adds, jobs);
    for (const call of adds.filter(({ id }) => jobs.has(id))) {
      const runs = this.runs.filter(({ id }) => id === call.id);
      assert.deepEqual(jobs.get(call.id).data, call.data);
      this.#checkStarts(call, runs);
      this.#checkOutcome(call, runs, jobs.get(call.id));
    }
    for (const { id } of this.runs) assert.ok(jobs.has(id), `${id} has run, and is lost`);
    this.#checkAnswers(jobs);
    await this.fleet.ask((store) => this.#checkWrites(store, jobs));
  }

  #checkStarts({ id, calledAtMs, delayMs }, runs) {
    const attempts = runs.map(({ attempt }) => attempt);
    assert.equal(new Set(attempts).size, runs.length, `${id} has the attempts ${attempts}`);
    for (const { startMs } of runs) {
      const earlyMs = calledAtMs + delayMs - startMs;
      assert.ok(earlyMs < ROUNDING_MS, `${id} has run ${earlyMs} ms early`);
    }
  }

  #checkOutcome({ id, data, options }, runs, { state, result, error, attempt }) {
    const subject = `${id} (${data.type}) is ${state} with "${error ?? result}"`;
    const cancels = this.of('cancel').filter((call) => call.id === id);
    if (cancels.some(({ output }) => output))
      assert.match(`${state} ${error}`, /^failed .*cancel/, `${subject}, but was cancelled`);
    for (const run of runs.filter(({ hasFinished }) => hasFinished))
      assert.equal(result, run.attempt, `${subject}, but attempt ${run.attempt} has finished it`);
    if (state === 'done') {
      const run = runs.find((one) => one.attempt === result);
      const isEarned = data.type === 'finish' ? result === attempt : run?.hasReturned;
      assert.ok(isEarned, `${subject}, but that run has not succeeded`);
    } else if (/cancel/.test(error)) {
      const isAsked = cancels.some((call) => call.output ?? mayHaveRun(call));
      assert.ok(isAsked, `${subject}, but nobody has cancelled it`);
    } else {
      const { length } = runs.filter((run) => run.error || data.type === 'hang');
      const due = data.type === 'final' ? 1 : (options.attempts ?? ATTEMPTS);
      assert.ok(length >= due, `${subject} after ${length} of ${due} errors`);
    }
  }

  /** An end that anybody has seen is the last word, and an acknowledged job is never absent. */
  #checkAnswers(jobs) {
    for (const call of this.of('get', 'result')) {
      const isAbsent = call.error?.code === 'NO_JOB' || (isAnswered(call) && !call.output);
      const wasAdded = call.added.returnedAtMs < call.calledAtMs;
      assert.ok(!(isAbsent && wasAdded), `${call.kind} at ${call.process.name} misses ${call.id}`);
    }
    for (const call of this.of('run', 'result')) {
      const { state, result } = jobs.get(call.id) ?? {};
      const message = `${call.kind} has told another end of ${call.id}`;
      if (isAnswered(call)) assert.deepEqual([state, result], ['done', call.output], message);
      if (call.error?.code === 'JOB_FAILED') assert.equal(state, 'failed', message);
    }
    for (const seen of this.outputsOf('get', 'list').flat().filter(Boolean)) {
      if (seen.progress !== undefined) assert.deepEqual(seen.progress, { id: seen.id });
      if (seen.state === 'done' || seen.state === 'failed')
        assert.deepEqual(seen, jobs.get(seen.id), `${seen.id} has changed after its end`);
    }
    for (const { state, output } of this.of('list').filter(isAnswered))
      for (const job of output) assert.equal(job.state, state, `list has ${job.id} as ${state}`);
  }

  async #checkWrites(store, jobs) {
    const booked = [...jobs.values()].filter(
      ({ state, data }) => state === 'done' && data.type === 'finish',
    );
    for (const user of USERS) {
      const due = booked.reduce((sum, { data }) => sum + (data.user === user ? data.price : 0), 0);
      assert.equal((await store.map('sums').get(user)) ?? 0, due, `the sum of ${user} is wrong`);
    }
    const receipts = (await store.queue('receipts').list()).map(({ data }) => data);
    assert.deepEqual(receipts.sort(), booked.map(({ id }) => id).sort(), 'the receipts are wrong');
    const orders = new Map(await store.map('orders').list());
    for (const { id } of this.of('addInTransaction'))
      assert.equal(orders.has(id), jobs.has(id), `half of the transaction of ${id} has happened`);
    for (const [id, attempts] of await store.map('writers').list()) {
      const isRising = attempts.every((attempt, at) => at === 0 || attempt > attempts[at - 1]);
      assert.ok(isRising, `the attempts of ${id} have written in the order ${attempts}`);
    }
  }

  /** If no worker was lost, a job runs again only after an error and its pause, within its attempts. */
  checkNoReruns() {
    for (const { id, data, options } of this.of(...ADDS)) {
      const runs = this.runs.filter((run) => run.id === id);
      const countMax = data.type === 'final' ? 1 : (options.attempts ?? ATTEMPTS);
      assert.ok(runs.length <= countMax, `${id} (${data.type}) has run ${runs.length} times`);
      if (data.type === 'hang') continue;
      for (const [at, { startMs }] of runs.slice(1).entries()) {
        assert.ok(runs[at].error, `${id} ran again, though ${runs[at].process.name} only blocked`);
        const earlyMs = runs[at].endMs + BACKOFF_MS * 2 ** at - startMs;
        assert.ok(earlyMs < ROUNDING_MS, `${id} was tried again ${earlyMs} ms early`);
      }
    }
  }
}
