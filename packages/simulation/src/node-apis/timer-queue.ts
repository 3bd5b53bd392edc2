import type { Cancel, Clock } from '@konsul/runtime';
import { EventHeap, type ScheduledEvent } from '../event-heap.js';

/** A chain of this many immediates takes no time. Each further one takes `TURN_MS`, so a loop lets timers fire. */
const FREE_TURN_COUNT = 100;
const TURN_MS = 0.01;

/**
 * The timers of one process. A world shuffles simultaneous events, but programs rely on Node's order:
 * by due time, then by creation, also after a pause. So only the first timer is on the clock.
 */
export class TimerQueue {
  readonly #clock: Clock;
  readonly #holds: Set<() => boolean>;
  readonly #heap = new EventHeap();
  #sequence = 0;
  #first: ScheduledEvent | undefined;
  #disarm: Cancel | undefined;
  #lastImmediate = { atMs: Number.NaN, turn: 0 };

  constructor(clock: Clock, holds: Set<() => boolean>) {
    this.#holds = holds;
    this.#clock = clock;
  }

  /** @param hasRef - whether the timer keeps its process running. */
  after(delayMs: number, fire: () => void, hasRef: () => boolean = () => true): Cancel {
    const callback = (): void => {
      this.#holds.delete(hasRef);
      fire();
    };
    this.#holds.add(hasRef);
    this.#sequence += 1;
    const atMs = this.#clock.nowMs() + delayMs;
    const event: ScheduledEvent = { atMs, tie: 0, sequence: this.#sequence, callback };
    this.#heap.push(event);
    this.#arm();
    return () => {
      this.#holds.delete(hasRef);
      this.#heap.cancel(event);
      this.#arm();
    };
  }

  /** Calls back in the next turn of the process's event loop. */
  immediately(callback: () => void): void {
    const last = this.#lastImmediate;
    const turn = last.atMs === this.#clock.nowMs() ? last.turn + 1 : 0;
    const run = (): void => {
      this.#lastImmediate = { atMs: this.#clock.nowMs(), turn };
      callback();
    };
    if (turn < FREE_TURN_COUNT) this.#clock.defer(run);
    else this.after(TURN_MS, run);
  }

  #arm(): void {
    const first = this.#heap.peek();
    if (first === this.#first) return;
    this.#disarm?.();
    this.#first = first;
    this.#disarm = first && this.#clock.schedule(first.atMs, () => this.#fire(first));
  }

  #fire(event: ScheduledEvent): void {
    const { callback } = event;
    this.#heap.cancel(event);
    this.#arm();
    callback?.();
  }
}
