/** Limits how many tasks run at the same time. The others wait in the order in which they came. */
export class SigningTurns {
  #runningCount = 0;
  readonly #waiting: (() => void)[] = [];

  /** Runs a task, at once or when its turn comes. @param countMax - 0: no limit. */
  async run<T>(countMax: number, task: () => Promise<T>): Promise<T> {
    if (countMax > 0 && this.#runningCount >= countMax) {
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    } else {
      this.#runningCount += 1;
    }
    try {
      return await task();
    } finally {
      const next = this.#waiting.shift();
      // If a task is waiting, hand the slot to it directly instead of freeing it, so that a new
      // task cannot jump the queue.
      if (next === undefined) this.#runningCount -= 1;
      else next();
    }
  }
}
