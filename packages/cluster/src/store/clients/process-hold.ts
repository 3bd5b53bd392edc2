import { realTimers } from '@konsul/runtime/internal';

/** Keeps the process running while calls are open, which neither a client's socket nor its timers do. */
export class ProcessHold {
  readonly #isReal: boolean;
  #count = 0;
  #timer: NodeJS.Timeout | undefined;

  /** @param isReal - false on a simulated network. */
  constructor(isReal: boolean) {
    this.#isReal = isReal;
  }

  get count(): number {
    return this.#count;
  }

  /** Call the result once. */
  take(): () => void {
    if (this.#count === 0 && this.#isReal)
      this.#timer = realTimers.setInterval(() => undefined, 60_000);
    this.#count += 1;
    return this.#release;
  }

  readonly #release = (): void => {
    this.#count -= 1;
    if (this.#count === 0 && this.#timer !== undefined) realTimers.clearInterval(this.#timer);
  };
}
