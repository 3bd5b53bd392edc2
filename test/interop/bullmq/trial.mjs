// Random calls, and a player that records all that a queue shows after each of them.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import * as fc from 'fast-check';
import { STATES, WORKER_COUNT } from './sides.mjs';

const HOUR_MS = 3_600_000;
const SETTLE_MS_MAX = 20_000;
/** BullMQ orders jobs with the same millisecond by their ids. */
const STEP_MS = 2;

const oneOf = fc.constantFrom;
const id = oneOf(...'abcdefghijkl');
const retention = oneOf(undefined, { count: 0 }, { count: 2 }, { count: 100 });
const record = (fields) => fc.record(fields, { noNullPrototype: true });
const call = (weight, name, ...values) => ({ weight, arbitrary: fc.tuple(oneOf(name), ...values) });

export const settings = record({
  concurrency: oneOf(1, 1, 2),
  totalConcurrency: oneOf(undefined, 1, 3),
  attempts: oneOf(undefined, 1, 2),
  backoffMs: oneOf(0, 0, HOUR_MS),
  keepDone: retention,
  keepFailed: retention,
});

/** No delay ends within a trial, so the speed of the machine decides nothing. */
const jobOptions = record({
  id,
  priority: oneOf(undefined, 0, 1, 2, 10),
  delayMs: oneOf(undefined, undefined, undefined, 0, 0, HOUR_MS / 2, 2 * HOUR_MS),
  attempts: oneOf(undefined, 1, 2),
  backoffMs: oneOf(undefined, 0),
});

export const calls = fc.array(
  fc.oneof(
    call(
      12,
      'add',
      fc.oneof(fc.nat(), record({ text: fc.string({ unit: 'binary' }) })),
      jobOptions,
    ),
    call(9, 'end', fc.nat(3), oneOf('return', 'return', 'throw', 'throw', 'final')),
    call(4, 'retry', id),
    call(2, 'remove', id),
    call(2, 'get', id),
    call(1, 'pause'),
    call(2, 'resume'),
    call(1, 'clear', oneOf('waiting', 'delayed', 'done', 'failed')),
  ),
  { maxLength: 100, size: 'max' },
);

/** Real workers run the jobs, and each handler waits for a call `end`. */
export class Player {
  #side;
  #placeCount;
  #runs = [];
  #isClosing = false;

  async open(openSide, { concurrency, totalConcurrency = Infinity }) {
    this.#placeCount = Math.min(WORKER_COUNT * concurrency, totalConcurrency);
    this.#side = await openSide(async (data, { id, attempt, final }) => {
      if (this.#isClosing) return undefined;
      const how = await new Promise((end) => this.#runs.push({ id, data, attempt, end }));
      if (how === 'return') return { of: data };
      const error = new Error(`attempt ${attempt} of ${id}`);
      throw how === 'final' ? final(error) : error;
    });
    return this;
  }

  async play([name, ...values]) {
    const answer = name === 'end' ? this.#end(...values) : await this.#side[name](...values);
    const status = await this.#settle();
    const lists = await Promise.all(STATES.map((state) => this.#side.list(state)));
    // The two workers race, so the handlers that start after one call have no order.
    this.#runs.sort((one, other) => one.id.localeCompare(other.id));
    return { answer, status, jobs: lists.flat(), runs: this.#runs.map(({ end, ...run }) => run) };
  }

  close() {
    this.#isClosing = true;
    for (const { end } of this.#runs) end('return');
    return this.#side.close();
  }

  #end(place, how) {
    const [run] = this.#runs.splice(place % Math.max(1, this.#runs.length), 1);
    run?.end(how);
    return run?.id;
  }

  /** Waits until each running job is in a handler, and the workers can take no other. */
  async #settle() {
    const endMs = performance.now() + SETTLE_MS_MAX;
    for (;;) {
      const runCount = this.#runs.length;
      const status = await this.#side.status();
      await delay(STEP_MS);
      const isIdle = status.isPaused || status.waiting === 0 || runCount >= this.#placeCount;
      if (isIdle && status.running === runCount) return status;
      assert.ok(performance.now() < endMs, `${runCount} handlers run: ${JSON.stringify(status)}`);
    }
  }
}
