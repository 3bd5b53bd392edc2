import type { SwimContext } from './context.js';

/** Work that pauses at each `yield` until a later turn of the event loop. */
export type Steps<Result = void> = Generator<undefined, Result, undefined>;

/** The state of a cluster with more members than this is sent and merged in several turns. */
export const LARGE_MEMBER_COUNT = 500;

/** The shortest pause that makes a driver end its turn. */
const PAUSE_MS = 1;

/**
 * Runs the work on large exchanges of state in the order of its arrival, one step at each tick, so
 * that probes and the host's other work go on meanwhile. Not in SWIM or memberlist.
 */
export class LongWork {
  readonly #context: SwimContext;
  /** Invariant: a timer is set exactly while this list has entries. */
  readonly #waiting: Steps[] = [];

  constructor(context: SwimContext) {
    this.#context = context;
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0;
  }

  /** Queues large work. Other work is done at once, without its pauses. */
  run(steps: Steps, { isLarge }: { readonly isLarge: boolean }): void {
    if (!isLarge) {
      while (steps.next().done !== true);
    } else if (this.#waiting.push(steps) === 1) this.#pause();
  }

  onDeadline(): void {
    if (this.#waiting[0]?.next().done === true) this.#waiting.shift();
    if (this.#waiting.length > 0) this.#pause();
  }

  #pause(): void {
    const { deadlines, nowMs } = this.#context;
    deadlines.schedule(nowMs + PAUSE_MS, { type: 'long-work' });
  }
}
