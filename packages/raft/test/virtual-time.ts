import { VirtualClock } from '@konsul/simulation';

const MICROTASKS_PER_EVENT = 40;
/**
 * How many rounds of microtasks may run while no event is scheduled. Starting a node without delays
 * schedules no event, but needs more than one round.
 */
const IDLE_ROUNDS_MAX = 10;
const TIMEOUT_MS = 60_000;

/** Virtual time that passes only while a test waits for something. */
export class VirtualTime {
  readonly clock: VirtualClock = new VirtualClock();

  /** Advances time until a promise has settled. */
  async until<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = (): void => {
      isSettled = true;
    };
    promise.then(settle, settle);
    await this.eventually(() => isSettled);
    return promise;
  }

  /** Advances time until a condition holds; throws after a virtual minute. */
  async eventually(condition: () => boolean): Promise<void> {
    const deadlineMs = this.clock.nowMs() + TIMEOUT_MS;
    let idleRounds = 0;
    for (;;) {
      for (let count = 0; count < MICROTASKS_PER_EVENT; count += 1) await undefined;
      if (condition()) return;
      if (this.clock.nowMs() > deadlineMs) throw new Error('it did not happen within a minute');
      idleRounds = this.clock.runNext() ? 0 : idleRounds + 1;
      if (idleRounds > IDLE_ROUNDS_MAX)
        throw new Error('nothing is left that could make it happen');
    }
  }

  /** Advances time by a duration. */
  async pass(durationMs: number): Promise<void> {
    let isOver = false;
    this.clock.schedule(this.clock.nowMs() + durationMs, () => {
      isOver = true;
    });
    await this.eventually(() => isOver);
  }
}
