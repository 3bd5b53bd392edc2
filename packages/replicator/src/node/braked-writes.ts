import type { Clock } from '@konsul/runtime';
import { BRAKE_MS_MAX } from '../core/brake.js';
import type { ReplicatorCore } from '../core/index.js';

/** The writes that wait for a majority which is far behind. Each waits for a limited time. */
export class BrakedWrites {
  readonly #core: ReplicatorCore;
  readonly #clock: Clock;
  readonly #waiting: Set<() => void> = new Set();

  constructor(core: ReplicatorCore, clock: Clock) {
    this.#core = core;
    this.#clock = clock;
  }

  /** The wait of one write; undefined if it need not wait. */
  delay(): Promise<void> | undefined {
    const nowMs = this.#clock.nowMs();
    if (!this.#core.shouldDelayWrite(nowMs)) return undefined;
    return new Promise((resolve) => {
      const release = (): void => {
        this.#waiting.delete(release);
        cancel();
        resolve();
      };
      const cancel = this.#clock.schedule(nowMs + BRAKE_MS_MAX, release);
      this.#waiting.add(release);
    });
  }

  releaseIfNear(nowMs: number): void {
    if (this.#waiting.size > 0 && !this.#core.isMajorityFarBehind(nowMs)) this.releaseAll();
  }

  /** Releases the writes in the order of their arrival. */
  releaseAll(): void {
    for (const release of [...this.#waiting]) release();
  }
}
