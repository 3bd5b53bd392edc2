import type { Clock } from '@konsul/runtime';

/**
 * Lets many callers share the rounds of a check, by a pause between two rounds. A caller never joins
 * a round that has begun, so the result is as new as that of a check of its own.
 */
export class SharedRounds<Result> {
  readonly #clock: Clock;
  readonly #check: () => Promise<Result>;
  #next: Promise<Result> | undefined;
  #begunAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, check: () => Promise<Result>) {
    this.#clock = clock;
    this.#check = check;
  }

  /** @param gapMs - the least time between the starts of two rounds. No timer waits for less than 1 ms. */
  join(gapMs: number): Promise<Result> {
    if (this.#next !== undefined) return this.#next;
    const atMs = this.#begunAtMs + gapMs;
    if (atMs < this.#clock.nowMs() + 1) return this.#begin();
    this.#next = new Promise((resolve) => this.#clock.schedule(atMs, () => resolve(this.#begin())));
    return this.#next;
  }

  #begin(): Promise<Result> {
    this.#next = undefined;
    this.#begunAtMs = this.#clock.nowMs();
    return this.#check();
  }
}
