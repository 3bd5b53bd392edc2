import { type Clock, systemClock } from './clock.js';

/** The small steps of one group in one turn of the event loop. Each takes a fraction of a millisecond. */
const SMALL_STEPS_PER_TURN = 16;

/** Gives turns of the event loop to one piece of long work. */
export interface TurnSource {
  /** Resolves in a later turn of the event loop. */
  next(): Promise<void>;
}

/** The small steps of one group. */
interface SmallSteps {
  /** The number that may still run in this turn. */
  freeCount: number;
  readonly waiting: Waiters;
}

/**
 * Shares the event loop among all long work. Each turn of the loop runs one slice, so timers and
 * sockets are served between any two. If each piece of work yielded by itself, all would continue in
 * the same turn.
 *
 * The queue never waits for the work that it has started, so work that stalls or ends holds up no other.
 */
export class TurnQueue implements TurnSource {
  readonly #requestSlice: () => void;
  /** A callback of its own, so that work which times its slice does not count these steps. */
  readonly #requestSmallSteps: () => void;
  /** The groups that wait for a slice. The first is served next. */
  readonly #slices = new Map<string, Waiters>();
  /** The groups that have had small steps in this turn. */
  readonly #smallSteps = new Map<unknown, SmallSteps>();
  #count = 0;

  constructor(clock: Pick<Clock, 'defer'> = systemClock) {
    this.#requestSlice = coalesced(clock, () => this.#giveSlice());
    this.#requestSmallSteps = coalesced(clock, () => this.#giveSmallSteps());
  }

  /** The number of slices so far. */
  get count(): number {
    return this.#count;
  }

  /**
   * Waits for a turn of the event loop in which no other slice runs.
   *
   * @param group - groups are served round robin, and each in its own order. So the wait does not
   * grow with the work of other groups.
   */
  next(group = 'foreground'): Promise<void> {
    return new Promise((resolve) => this.defer(resolve, group));
  }

  /** Like {@link next}, for a driver that uses no promises. */
  defer(slice: () => void, group = 'foreground'): void {
    const waiting = this.#slices.get(group) ?? new Waiters();
    this.#slices.set(group, waiting);
    waiting.add(slice);
    this.#requestSlice();
  }

  /**
   * Admits a small step of which thousands may be due at once, such as the wake-up of a watcher. In
   * each turn, 16 steps of each group run in their order, beside that turn's slice.
   *
   * @param group - any value. No step waits for those of another group.
   * @returns undefined if the step may run at once; otherwise a promise that resolves in its turn.
   */
  admit(group?: unknown): Promise<void> | undefined {
    let steps = this.#smallSteps.get(group);
    if (steps === undefined) {
      steps = { freeCount: SMALL_STEPS_PER_TURN, waiting: new Waiters() };
      this.#smallSteps.set(group, steps);
      this.#requestSmallSteps();
    }
    if (steps.freeCount > 0) {
      steps.freeCount -= 1;
      return undefined;
    }
    const { waiting } = steps;
    return new Promise((resolve) => {
      waiting.add(resolve);
      this.#requestSmallSteps();
    });
  }

  #giveSlice(): void {
    const [group, waiting] = this.#slices.entries().next().value as [string, Waiters];
    this.#count += 1;
    const slice = waiting.take();
    this.#slices.delete(group);
    if (waiting.size > 0) this.#slices.set(group, waiting);
    // A callback that is deferred from within a deferred one runs in the next turn of the event loop.
    if (this.#slices.size > 0) this.#requestSlice();
    // Last, since it may throw or wait again.
    slice?.();
  }

  #giveSmallSteps(): void {
    for (const [group, steps] of this.#smallSteps) {
      const { waiting } = steps;
      if (waiting.size === 0) this.#smallSteps.delete(group);
      steps.freeCount = SMALL_STEPS_PER_TURN;
      for (; steps.freeCount > 0 && waiting.size > 0; steps.freeCount -= 1) waiting.take()?.();
    }
    if (this.#smallSteps.size > 0) this.#requestSmallSteps();
  }
}

/**
 * Returns a function that defers `run`. All calls until then lead to one run.
 *
 * A later call asks the clock again: fake timers may drop a deferred callback, and a queue that relied
 * on it would stop the work of all later tests in the process. A burst of calls asks only once, since
 * one change may wake thousands of watchers.
 */
function coalesced(clock: Pick<Clock, 'defer'>, run: () => void): () => void {
  let runCount = 0;
  let isInBurst = false;
  const endBurst = (): void => {
    isInBurst = false;
  };
  return () => {
    if (isInBurst) return;
    isInBurst = true;
    void Promise.resolve().then(endBurst);
    const runCountThen = runCount;
    clock.defer(() => {
      if (runCount !== runCountThen) return;
      runCount += 1;
      endBurst();
      run();
    });
  };
}

const queues = new WeakMap<object, TurnQueue>();

/**
 * The queue of all work that runs on this clock object. The system's clock has one queue for the whole
 * process, and each process of a simulation has its own.
 */
export function turnsOf(clock: Pick<Clock, 'defer'>): TurnQueue {
  let queue = queues.get(clock);
  if (queue === undefined) {
    queue = new TurnQueue(clock);
    queues.set(clock, queue);
  }
  return queue;
}

/** First in, first out. `Array.shift` would copy a long array each time. */
class Waiters {
  #newest: (() => void)[] = [];
  /** In reverse order. */
  #oldest: (() => void)[] = [];

  get size(): number {
    return this.#newest.length + this.#oldest.length;
  }

  add(waiter: () => void): void {
    this.#newest.push(waiter);
  }

  take(): (() => void) | undefined {
    if (this.#oldest.length === 0) {
      this.#oldest = this.#newest.reverse();
      this.#newest = [];
    }
    return this.#oldest.pop();
  }
}
