import type { Cancel, Clock } from '@konsul/runtime';

/** Lets callers wait for things that appear later, each with an id. */
export class Arrivals {
  readonly #clock: Clock;
  readonly #waiting = new Map<string, Set<() => void>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves when {@link announce} names the id, or after `timeoutMs`. */
  wait(id: string, timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const waiting = this.#waiting.get(id) ?? new Set();
      this.#waiting.set(id, waiting);
      let cancel: Cancel | undefined;
      const end = (): void => {
        cancel?.();
        waiting.delete(end);
        if (waiting.size === 0 && this.#waiting.get(id) === waiting) this.#waiting.delete(id);
        resolve();
      };
      waiting.add(end);
      cancel = this.#clock.schedule(this.#clock.nowMs() + timeoutMs, end);
    });
  }

  announce(id: string): void {
    for (const end of [...(this.#waiting.get(id) ?? [])]) end();
  }

  /** Ends all waits. */
  end(): void {
    for (const id of [...this.#waiting.keys()]) this.announce(id);
  }
}
