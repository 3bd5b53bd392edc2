import type { Cancel, Clock } from '@konsul/runtime';

/** The default election timeout, so every stall that can cost the leadership is seen. */
const INTERVAL_MS = 250;
/** The samples of one minute. */
const SAMPLE_COUNT = 240;

/** Measures how late the event loop runs a timer. */
export class LagWatch {
  readonly #clock: Clock;
  readonly #onSample: (lagMs: number) => void;
  readonly #samples: number[] = [];
  #cancel: Cancel | undefined;

  constructor(clock: Clock, onSample: (lagMs: number) => void) {
    this.#clock = clock;
    this.#onSample = onSample;
  }

  get longestMs(): number {
    return Math.max(0, ...this.#samples);
  }

  start(): void {
    const dueAtMs = this.#clock.nowMs() + INTERVAL_MS;
    this.#cancel = this.#clock.schedule(dueAtMs, () => {
      const lagMs = Math.max(0, this.#clock.nowMs() - dueAtMs);
      if (this.#samples.push(lagMs) > SAMPLE_COUNT) this.#samples.shift();
      this.start();
      this.#onSample(lagMs);
    });
  }

  stop(): void {
    this.#cancel?.();
  }
}
