import assert from 'node:assert/strict';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { MEMBERS, NODES, sleepIn } from './fleet.js';

export const STATES = ['running', 'waiting', 'delayed', 'failed', 'done'];
export const KEEP_ALL = { count: 10_000 };
const FAULT_CODES = ['TIMEOUT', 'CLOSED', 'UNREACHABLE'];

export const isAnswered = ({ returnedAtMs }) => returnedAtMs !== undefined;
export const mayHaveRun = ({ error }) => error?.mayHaveRun !== false;

/**
 * One queue with callers in every process, a worker at every member, and the record of their calls and
 * runs. Each of the `kinds` is a method of the subclass that makes one call.
 */
export abstract class Workload {
  abstract name: string;
  abstract kinds: string[];
  abstract workOptions: { concurrency: number };
  /** The codes with which a kind of call may fail, besides those of a fault. */
  refusals = {};
  pauseMsMax = 4_000;
  calls = [];
  runs = [];
  isStopped = false;
  fleet;
  sim;
  rng;

  constructor({ fleet, sim, rng }) {
    this.fleet = fleet;
    this.sim = sim;
    this.rng = rng;
  }

  abstract handle(run, job): unknown;
  /** @param jobs - by id, when none waits or runs any more. */
  abstract check(jobs): unknown;

  start() {
    this.fleet.deploy(MEMBERS, (process) => {
      const handler = (data, job) => this.#run(process, data, job);
      process.store.queue(this.name).work(handler, this.workOptions);
    });
    this.fleet.deploy(NODES, async (process) => {
      while (!this.isStopped && !process.isClosing) {
        const limits = pick(this.rng, [{}, {}, {}, {}, { timeoutMs: 5 }, { timeoutMs: 1_000 }]);
        void this.call(process, pick(this.rng, this.kinds), { limits });
        await sleepIn(process, randomBelow(this.rng, this.pauseMsMax));
      }
    });
  }

  async call(process, kind, fields = {}) {
    const calledAtMs = this.sim.nowMs();
    const call = { process, kind, number: this.calls.length, calledAtMs, limits: {}, ...fields };
    this.calls.push(call);
    try {
      const output = await this[kind](process.store.queue(this.name), call);
      return Object.assign(call, { output, returnedAtMs: this.sim.nowMs() });
    } catch (error) {
      return Object.assign(call, { error });
    }
  }

  of(...kinds) {
    return this.calls.filter(({ kind }) => kinds.includes(kind));
  }

  outputsOf(...kinds) {
    return this.of(...kinds).flatMap((call) => (isAnswered(call) ? [call.output] : []));
  }

  status(queue, { limits }) {
    return queue.status(limits);
  }

  /** A handler that reads its signal notes it in its run. Reading changes what its return means. */
  async #run(process, data, job) {
    const others = this.runs.filter(
      (one) => one.endMs === undefined && !one.signal?.aborted && this.fleet.isAlive(one.process),
    );
    const { id, attempt } = job;
    const run = { process, id, attempt, data, others, startMs: this.sim.nowMs() };
    this.runs.push(run);
    try {
      const result = await this.handle(run, job);
      Object.assign(run, { hasReturned: true });
      return result;
    } catch (error) {
      Object.assign(run, { error });
      throw error;
    } finally {
      Object.assign(run, { endMs: this.sim.nowMs() });
    }
  }

  async finish() {
    const { fleet, name } = this;
    const isOpen = (call) => fleet.isAlive(call.process) && !isAnswered(call) && !call.error;
    await fleet.drain(name, 120_000);
    await this.sim.world.runUntilAsync(() => !this.calls.some(isOpen), 30_000);
    const open = this.calls.find(isOpen);
    assert.ok(!open, `${name}: ${open?.kind} of ${open?.id} at ${open?.process.name} never ends`);
    await fleet.drain(name);
    for (const { kind, error, process } of this.calls.filter((call) => call.error)) {
      const codes = [...FAULT_CODES, ...(this.refusals[kind] ?? [])];
      assert.ok(codes.includes(error.code), `${name}: ${kind} at ${process.name}: ${error}`);
    }
    for (const { process, others } of this.runs) {
      const count = 1 + others.filter((other) => other.process === process).length;
      assert.ok(count <= this.workOptions.concurrency, `${name}: a worker runs ${count} jobs`);
    }
    await this.check(await fleet.ask((store) => this.#readJobs(store.queue(name))));
  }

  async #readJobs(queue) {
    const jobs = new Map();
    const limit = 7;
    let page = [];
    do {
      page = await queue.list({ limit, after: page.at(-1)?.cursor });
      for (const job of page) {
        assert.ok(!jobs.has(job.id), `${this.name}: ${job.id} is listed twice`);
        assert.match(job.state, /^(done|failed)$/, `${this.name}: ${job.id} is ${job.state}`);
        jobs.set(job.id, job);
      }
    } while (page.length === limit);
    return jobs;
  }

  /** For a queue that keeps all its jobs, and whose ids are each added once. */
  async checkNoneLost(adds, jobs) {
    for (const call of adds) {
      if (isAnswered(call)) assert.ok(jobs.has(call.id), `${this.name}: ${call.id} is lost`);
      if (!mayHaveRun(call) && call.error.code !== 'JOB_FAILED')
        assert.ok(!jobs.has(call.id), `${call.id} exists after ${call.kind} said ${call.error}`);
    }
    const status = await this.fleet.ask((store) => store.queue(this.name).status());
    for (const state of STATES) {
      const { length } = [...jobs.values()].filter((job) => job.state === state);
      assert.equal(status[state], length, `${this.name}: status and list differ in ${state}`);
    }
  }
}
