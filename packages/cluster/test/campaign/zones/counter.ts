import { pick, randomBelow } from '@konsul/runtime/internal';

const LIMITS = { timeoutMs: 2_000 };

/** Every member raises and reads one counter. Its value dates a read, so each answer is checked at once. */
export class Counter {
  isStopped = false;
  #nowMs;
  #report;
  /** The answers of `increment`, in their order. */
  #answers = [];
  /** The increments that have run, or may have. */
  #possibleCount = 0;

  constructor(nowMs, report) {
    this.#nowMs = nowMs;
    this.#report = report;
  }

  start(process) {
    const { clock, rng } = process.node;
    const bounded = { maxAgeMs: pick(rng, [1_000, 2_000, 4_000]), timeoutMs: 300 };
    const repeat = (pauseMsMax, call) => {
      if (this.isStopped || process.isClosing) return;
      call().catch(({ code, message }) => {
        if (!['TIMEOUT', 'CLOSED'].includes(code)) this.#report('a call fails', message);
      });
      clock.schedule(clock.nowMs() + randomBelow(rng, pauseMsMax), () => repeat(pauseMsMax, call));
    };
    repeat(7_000, () => this.increment(process, LIMITS).then(() => this.read(process, bounded)));
    repeat(10_000, () => this.read(process, LIMITS));
    // These cost little, and must meet the moment at which a copy that is cut off gets too old.
    repeat(800, () => this.read(process, bounded));
  }

  async increment(process, options) {
    const least = this.#highest(() => true) + 1;
    this.#possibleCount += 1;
    const value = await process.store
      .map('counts')
      .increment('all', options)
      .catch((error) => {
        if (error.mayHaveRun === false) this.#possibleCount -= 1;
        throw error;
      });
    if (value < least || this.#answers.some((answer) => answer.value === value))
      this.#report('a write is lost', `${process.name} counts to ${value} again`);
    this.#answers.push({ value, process, atMs: this.#nowMs() });
  }

  async read(process, { maxAgeMs = undefined, ...limits } = {}) {
    const limitMs = this.#nowMs() - (maxAgeMs ?? 0);
    const least = this.#highest((answer) => answer.atMs <= limitMs || answer.process === process);
    const options = maxAgeMs === undefined ? limits : { maxAgeMs, ...limits };
    const value = (await process.store.map('counts').get('all', options)) ?? 0;
    const rule = maxAgeMs === undefined ? 'a read is stale' : 'a bounded read breaks its bound';
    if (value < least) this.#report(rule, `${process.name} reads ${value} after ${least}`);
    if (value > this.#possibleCount)
      this.#report('a write has run twice', `${value} after ${this.#possibleCount} calls`);
  }

  #highest(counts) {
    return Math.max(0, ...this.#answers.filter(counts).map(({ value }) => value));
  }
}
