import type { Clock } from '@konsul/runtime';

/**
 * Number of requests that continue in one turn of the event loop. Answering one takes a fraction of
 * a millisecond.
 */
export const CROWD_PER_TURN = 16;

/**
 * Spreads requests that wake up together over several turns of the event loop, keeping their order,
 * because one change may wake thousands. A small number of requests is not delayed.
 */
export class Crowd {
  readonly #clock: Pick<Clock, 'defer'>;
  #waiting: (() => void)[] = [];
  #placeCount = CROWD_PER_TURN;
  #isArmed = false;

  constructor(clock: Pick<Clock, 'defer'>) {
    this.#clock = clock;
  }

  /**
   * Returns a promise that resolves when the caller may continue, or undefined if it may continue
   * at once.
   */
  enter(): Promise<void> | undefined {
    this.#arm();
    if (this.#placeCount > 0) {
      this.#placeCount -= 1;
      return undefined;
    }
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #arm(): void {
    if (this.#isArmed) return;
    this.#isArmed = true;
    this.#clock.defer(() => {
      this.#isArmed = false;
      const next = this.#waiting.splice(0, CROWD_PER_TURN);
      this.#placeCount = CROWD_PER_TURN - next.length;
      if (next.length > 0) this.#arm();
      for (const resolve of next) resolve();
    });
  }
}
