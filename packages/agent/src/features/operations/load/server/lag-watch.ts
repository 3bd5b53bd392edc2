import type { Cancel, Clock } from '@konsul/runtime';
import { scheduleOnBeat } from '../../../../cluster/beat.js';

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

  /** The lag that a tenth of the samples reach. A single pause, however long, does not raise it. */
  get frequentMs(): number {
    const longestFirst = [...this.#samples].sort((a, b) => b - a);
    return longestFirst[Math.ceil(longestFirst.length / 10)] ?? 0;
  }

  start(): void {
    this.#cancel = scheduleOnBeat(this.#clock, INTERVAL_MS, (dueAtMs) => {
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
