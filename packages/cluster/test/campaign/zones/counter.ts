import { pick, randomBelow } from '@konsul/runtime';

const PAUSE_MS_MAX = 3_000;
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
    const maxAgeMs = pick(rng, [500, 1_500, 4_000]);
    const calls = [
      () => this.increment(process, LIMITS).then(() => this.read(process, { maxAgeMs, ...LIMITS })),
      () => this.read(process, LIMITS),
      () => this.read(process, { maxAgeMs, ...LIMITS }),
    ];
    const step = () => {
      if (this.isStopped || process.isClosing) return;
      pick(rng, calls)().catch((error) => {
        if (!['TIMEOUT', 'CLOSED'].includes(error.code))
          this.#report('a call fails', error.message);
      });
      clock.schedule(clock.nowMs() + randomBelow(rng, PAUSE_MS_MAX), step);
    };
    step();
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
