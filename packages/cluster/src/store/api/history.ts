import { Cancellation, type CancelSignal } from '@konsul/runtime/internal';

/**
 * The log that this process follows. A restore, a recovery or a new founding replaces it by one that may
 * lack answered writes, and that uses their revisions again. Leases, the reads of transactions and the
 * positions of schedules are valid in one history only.
 */
export class History {
  #ended = new Cancellation();

  /** Fires at the end of the present history, before this process sends a command to the next. */
  get ended(): CancelSignal {
    return this.#ended;
  }

  /** Listeners already see the next history. */
  change(): void {
    const former = this.#ended;
    this.#ended = new Cancellation();
    former.abort();
  }
}

export const HISTORY_CHANGED = 'the store was restored, recovered or bootstrapped again';
