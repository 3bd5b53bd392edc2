import type { Clock } from './clock.js';
import { TurnBudget, type TurnLimits } from './core/turn-budget.js';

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
    if (!this.#budget.spend(bytes)) return undefined;
    return this.#next().then(() => this.#budget.begin());
  }
}

/** Creates a {@link Pace} that uses `clock.defer` to wait for the next turn of the event loop. */
export function paceOf(
  clock: Pick<Clock, 'nowMs' | 'defer'>,
  limits: Partial<TurnLimits> = {},
): Pace {
  return new Pace({
    ...limits,
    nowMs: () => clock.nowMs(),
    next: () => new Promise((resolve) => clock.defer(resolve)),
  });
}
