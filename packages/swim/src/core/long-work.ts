import type { SwimContext } from './context.js';

/** Work that pauses at each `yield` until a later turn of the event loop. */
export type Steps<Result = void> = Generator<undefined, Result, undefined>;

/** The state of a cluster with more members than this is sent and merged in several turns. */
export const LARGE_MEMBER_COUNT = 500;

/** The shortest pause that makes a driver end its turn. */
const PAUSE_MS = 1;

export interface WorkOptions {
  /** Large work is queued. Other work is done at once, without its pauses. */
  readonly isLarge: boolean;
  /** Whether it belongs to an exchange that we started. These are few, and go before the others. */
  readonly isOwn: boolean;
  /** Waiting work is dropped once this returns false, so that the open streams bound the queue. */
  readonly isWanted?: () => boolean;
}

/**
 * Runs the work on large exchanges of state one after another, one step at each tick, so that
 * probes and the host's other work go on meanwhile. Not in SWIM or memberlist.
 */
export class LongWork {
  readonly #context: SwimContext;
  /** Invariant: a timer is set exactly while there is current work. */
  #current: Steps | undefined;
  #waiting: (WorkOptions & { readonly steps: Steps })[] = [];
  #isInStep = false;

  constructor(context: SwimContext) {
    this.#context = context;
  }

  get isIdle(): boolean {
    return this.#current === undefined;
  }

  /** Work that a step starts goes next, so that decoded states do not pile up in memory. */
  run(steps: Steps, options: WorkOptions): void {
    if (!options.isLarge) {
      while (steps.next().done !== true);
    } else if (this.#current === undefined) {
      this.#current = steps;
      this.#pause();
    } else {
      this.#waiting = this.#waiting.filter(({ isWanted }) => isWanted?.() ?? true);
      if (options.isOwn || this.#isInStep) this.#waiting.unshift({ steps, ...options });
      else this.#waiting.push({ steps, ...options });
    }
  }

  onDeadline(): void {
    this.#isInStep = true;
    const isDone = this.#current?.next().done === true;
    this.#isInStep = false;
    if (isDone) this.#current = this.#waiting.shift()?.steps;
    if (this.#current !== undefined) this.#pause();
  }

  #pause(): void {
    const { deadlines, nowMs } = this.#context;
    deadlines.schedule(nowMs + PAUSE_MS, { type: 'long-work' });
  }
}
