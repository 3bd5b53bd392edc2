import type { Clock } from '@konsul/runtime';
import type { EntryClock } from '../node/copy/storage.js';

/**
 * The store's time: the sum of its leaders' monotonic time. A leader goes on from the last entry, by the
 * time that has passed here since it applied that. So the store's time never runs faster than real time,
 * whatever a wall clock does, and it stands still only while no process remembers an entry.
 */
export class StoreClock implements EntryClock {
  readonly #clock: Clock;
  /** The store's time less this process's, by the last entry. */
  #offsetMs: number;
  /** A leader keeps one offset, or it would lose the duration of each commit. */
  #leading: { readonly term: number; readonly offsetMs: number } | undefined;

  constructor(clock: Clock, timeMs: number) {
    this.#clock = clock;
    this.#offsetMs = timeMs - clock.nowMs();
  }

  /** The time that the leader's clock has at least reached, if both clocks run equally fast. */
  nowMs(): number {
    return Math.floor(this.#clock.nowMs() + this.#offsetMs);
  }

  stamp(term: number): number {
    if (this.#leading?.term !== term) this.#leading = { term, offsetMs: this.#offsetMs };
    return this.#clock.nowMs() + this.#leading.offsetMs;
  }

  note(timeMs: number): void {
    this.#offsetMs = timeMs - this.#clock.nowMs();
  }
}
