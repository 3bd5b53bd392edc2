import { type Clock, paceOf } from '@konsul/runtime/internal';
import type { State } from '../../../../store/state.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import type { TouchedKeys } from '../../../../store/watch-set.js';
import { changedItems, droppedItems } from '../../../global/federation/changed-items.js';
import { globalItemsOf } from '../../../global/federation/global-items.js';
import { isUsersItem } from '../../../global/federation/replace-items.js';
import { addUsage, NO_USAGE, type Usage, usageOf } from '../usage.js';

/**
 * Tracks the amount of global data. It first counts a snapshot of the state, spread over many turns
 * of the event loop, and adds the difference that each later log entry makes. The amount is kept
 * only in memory, so it needs no new log format.
 */
export class UsageMeter {
  readonly #holder: Pick<StateHolder, 'state'>;
  readonly #clock: Clock;
  readonly stop: () => void;
  #last: State;
  /** The state that is being counted; undefined: the count is complete. */
  #counted: State | undefined;
  #counting: Promise<void> = Promise.resolve();
  #usage: Usage = NO_USAGE;

  constructor(holder: Pick<StateHolder, 'state' | 'onChanged'>, clock: Clock) {
    this.#holder = holder;
    this.#clock = clock;
    this.#last = holder.state;
    const stopListening = holder.onChanged((touched) => this.#note(touched));
    this.stop = () => {
      stopListening();
      this.#counted = undefined;
    };
    this.#recount();
  }

  /** The present amount; undefined while it is being counted. */
  get usage(): Usage | undefined {
    return this.#counted === undefined ? this.#usage : undefined;
  }

  /** The amount, once it is counted. */
  async whenCounted(): Promise<Usage> {
    while (this.#counted !== undefined) await this.#counting;
    return this.#usage;
  }

  #note(touched: readonly TouchedKeys[] | undefined): void {
    const { state } = this.#holder;
    const [before, after] = [globalItemsOf(this.#last), globalItemsOf(state)];
    this.#last = state;
    // A restore or the deletion of a large prefix changes too many items to process in one turn of
    // the event loop, so count everything again in steps.
    if (touched === undefined || droppedItems(after.kinds, touched) !== undefined) {
      this.#recount();
      return;
    }
    for (const key of changedItems(after.kinds, touched)) {
      if (!isUsersItem(after.kinds, key)) continue;
      const growth = addUsage(
        usageOf(state, after.head(key)),
        usageOf(state, before.head(key)),
        -1,
      );
      this.#usage = addUsage(this.#usage, growth);
    }
  }

  #recount(): void {
    this.#usage = NO_USAGE;
    this.#counted = this.#last;
    this.#counting = this.#count(this.#last);
  }

  async #count(state: State): Promise<void> {
    const pace = paceOf(this.#clock);
    for (const head of globalItemsOf(state).heads()) {
      const { unreadBytes } = head;
      this.#usage = addUsage(this.#usage, usageOf(state, head));
      await pace.spend(unreadBytes);
      if (this.#counted !== state) return;
    }
    this.#counted = undefined;
  }
}
