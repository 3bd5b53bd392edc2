import type { Clock } from '@konsul/runtime';

/** The work that nodes have handed to the real machine. A world ends all of it before its next event. */
export class RealWork {
  readonly #waiting: (() => Promise<void>)[] = [];

  get isWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /**
   * Queues work. Its result arrives as an event of the node's clock, so a paused node gets it late
   * and a crashed one never.
   */
  add<Value>(work: () => Promise<Value>, clock: Clock): Promise<Value> {
    return new Promise((resolve, reject) => {
      this.#waiting.push(async () => {
        try {
          const value = await work();
          clock.defer(() => resolve(value));
        } catch (error) {
          clock.defer(() => reject(error));
        }
      });
    });
  }

  /** Runs the queued work one after the other, so that the results have the same order in every run. */
  async finish(): Promise<void> {
    for (const run of this.#waiting.splice(0)) await run();
  }
}
