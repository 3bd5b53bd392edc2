import type { Deadline, DeadlineQueue } from '@konsul/runtime/core/internal';
import type { SwimTimer } from './timer.js';

/**
 * Timers of probes and gossip that became due while datagrams could not be sent. They would only queue more
 * datagrams, so they are suspended. When datagrams can be sent again, each timer gets its old due time back: it
 * fires once, late, and the later rounds keep their schedule.
 */
export class HeldTimers {
  readonly #deadlines: DeadlineQueue<SwimTimer>;
  readonly #dueAtMs = new Map<Deadline<SwimTimer>, number>();

  constructor(deadlines: DeadlineQueue<SwimTimer>) {
    this.#deadlines = deadlines;
  }

  get count(): number {
    return this.#dueAtMs.size;
  }

  /**
   * Suspends a timer. Also drops suspended timers that have been cancelled, because `release` may
   * not be called for a long time.
   */
  hold(deadline: Deadline<SwimTimer>): void {
    for (const held of this.#dueAtMs.keys()) if (!held.isPending) this.#dueAtMs.delete(held);
    this.#dueAtMs.set(deadline, deadline.atMs);
    this.#deadlines.reschedule(deadline, Number.POSITIVE_INFINITY);
  }

  /** Makes suspended timers of the wanted kinds due again, except those that were cancelled meanwhile. */
  release(isWanted: (timer: SwimTimer) => boolean): void {
    for (const [deadline, dueAtMs] of this.#dueAtMs) {
      if (!isWanted(deadline.value)) continue;
      this.#dueAtMs.delete(deadline);
      if (deadline.isPending) this.#deadlines.reschedule(deadline, dueAtMs);
    }
  }
}
