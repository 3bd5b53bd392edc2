import type { Clock } from './clock.js';
import { TurnBudget, type TurnLimits } from './core/turn-budget.js';
import { turnsOf } from './turn-queue.js';

/** The limits of one turn of the event loop, and how to wait for the next turn. */
export interface PaceOptions extends Partial<TurnLimits> {
  readonly nowMs: () => number;
  /** Resolves in a later turn of the event loop. */
  readonly next: () => Promise<void>;
}

/**
 * Divides long work, such as reading stored data, into turns of the event loop. Call {@link spend}
 * for each item and await its result.
 */
export class Pace {
  readonly #budget: TurnBudget;
  readonly #next: () => Promise<void>;

  constructor({ nowMs, next, ...limits }: PaceOptions) {
    this.#budget = new TurnBudget(nowMs, limits);
    this.#next = next;
  }

  /**
   * Counts one item of work.
   * @returns undefined if the work may go on in this turn of the event loop; otherwise a promise
   * that resolves in a later turn.
   */
  spend(bytes = 0): Promise<void> | undefined {
    return this.isDue(bytes) ? this.next() : undefined;
  }

  /**
   * Counts one item like {@link spend}, for work that has something to do before it pauses.
   * @returns whether to await {@link next}.
   */
  isDue(bytes = 0): boolean {
    return this.#budget.spend(bytes);
  }

  /** Resolves in a later turn of the event loop, with a new budget. */
  next(): Promise<void> {
    return this.#next().then(() => this.#budget.begin());
  }
}

/**
 * Creates a {@link Pace} that waits in the clock's queue of turns; see {@link turnsOf}. So all paces of
 * a clock together continue with one slice in each turn of the event loop.
 *
 * @param options - the limits of a slice, and its `group` in the queue. The default is `background`.
 * Work that callers can start in any number belongs to `foreground`.
 */
export function paceOf(
  clock: Pick<Clock, 'nowMs' | 'defer'>,
  options: Partial<TurnLimits> & { readonly group?: string } = {},
): Pace {
  const { group = 'background', ...limits } = options;
  return new Pace({
    ...limits,
    nowMs: () => clock.nowMs(),
    next: () => turnsOf(clock).next(group),
  });
}
