import { type Deadline, DeadlineQueue } from '@konsul/runtime/core/internal';
import type { LockDelay } from '../lock-delays.js';

/** Time until another attempt to end a delay. */
const RETRY_MS = 1000;

/**
 * Keeps the timers of lock delays. Every server starts a timer when it learns of a delay, so that a
 * new leader already has the timers running. A server that learns of a delay late only makes it
 * last longer, which is safe.
 */
export class LockDelayTimers {
  readonly #deadlines: DeadlineQueue<LockDelay> = new DeadlineQueue();
  readonly #byKey: Map<string, Deadline<LockDelay>> = new Map();

  get count(): number {
    return this.#byKey.size;
  }

  /** The time at which the next delay is over. */
  nextMs(): number | undefined {
    return this.#deadlines.nextMs();
  }

  /** Starts the timer of a key's delay, or stops it if `delay` is undefined. */
  change(key: string, delay: LockDelay | undefined, nowMs: number): void {
    const known = this.#byKey.get(key);
    if (delay !== undefined && known?.value.modifyIndex === delay.modifyIndex) return;
    this.#deadlines.cancel(known);
    if (delay === undefined) this.#byKey.delete(key);
    else this.#byKey.set(key, this.#deadlines.schedule(nowMs + delay.delayMs, delay));
  }

  /**
   * Returns up to `countMax` delays whose time is up. A delay that still exists a while later is
   * returned again, so that ending it is retried.
   */
  takeDue(nowMs: number, countMax: number): readonly LockDelay[] {
    const due: Deadline<LockDelay>[] = [];
    while (due.length < countMax) {
      const deadline = this.#deadlines.takeDue(nowMs);
      if (deadline === undefined) break;
      due.push(deadline);
    }
    for (const deadline of due) this.#deadlines.reschedule(deadline, nowMs + RETRY_MS);
    return due.map(({ value }) => value);
  }
}
