import { type Clock, TurnBudget, turnsOf } from '@konsul/runtime/internal';
import { ItemIndex } from '../core/index.js';
import { headIn, headsIn } from '../core/item-head.js';
import type { ReplicationSource } from '../store.js';

/**
 * Maximum number of keys of one commit that are indexed at once, if their values are not too large.
 */
const KEYS_AT_ONCE_MAX = 1_000;

export interface IndexUpdaterOptions {
  readonly store: ReplicationSource;
  readonly clock: Pick<Clock, 'nowMs' | 'defer'>;
  /** The index is complete again. */
  readonly onComplete: () => void;
  /** Called if the store threw an error. The index then stays incomplete. */
  readonly onFault: (error: unknown) => void;
}

/**
 * Keeps the index of a store's items up to date, in small steps, so that large changes do not block
 * the process.
 */
export class IndexUpdater {
  readonly index: ItemIndex = new ItemIndex();
  readonly #options: IndexUpdaterOptions;
  readonly #budget: TurnBudget;
  /**
   * Keys that are not in the index yet. Duplicates are harmless, since indexing always reads the
   * key's current item.
   */
  #backlog: Iterator<string>[] = [];
  #isStopped = false;

  constructor(options: IndexUpdaterOptions) {
    this.#options = options;
    this.#budget = new TurnBudget(() => options.clock.nowMs());
  }

  /** Indexes all items again from the beginning. */
  rebuild(): void {
    this.clear();
    this.#add(keysOf(this.#options.store));
  }

  clear(): void {
    this.index.clear();
    this.#backlog = [];
  }

  /**
   * Indexes changed keys.
   *
   * @param many further changed keys, as an iterable that may be very long.
   */
  take(keys: readonly string[], many?: Iterable<string>): void {
    const rest = keys.length > KEYS_AT_ONCE_MAX ? keys : this.#takeAtOnce(keys);
    if (rest.length > 0) this.#add(rest);
    if (many !== undefined) this.#add(many);
  }

  stop(): void {
    this.#isStopped = true;
    this.#backlog = [];
  }

  /**
   * Indexes keys until the time limit of this turn is reached.
   *
   * @returns the remaining keys.
   */
  #takeAtOnce(keys: readonly string[]): readonly string[] {
    this.#budget.begin();
    let count = 0;
    while (count < keys.length && !this.#budget.isSpent) {
      this.#refresh(keys[count] as string);
      count += 1;
    }
    return keys.slice(count);
  }

  #add(keys: Iterable<string>): void {
    this.#backlog.push(keys[Symbol.iterator]());
    if (this.index.isComplete) this.#goOnLater();
    this.index.isComplete = false;
  }

  #goOnLater(): void {
    turnsOf(this.#options.clock).defer(() => this.#tryToGoOn(), 'background');
  }

  #tryToGoOn(): void {
    try {
      this.#goOn();
    } catch (error) {
      this.#options.onFault(error);
    }
  }

  #goOn(): void {
    if (this.#isStopped) return;
    this.#budget.begin();
    while (!this.#budget.isSpent) {
      const next = this.#backlog[0]?.next();
      if (next === undefined) {
        this.index.isComplete = true;
        this.#options.onComplete();
        return;
      }
      if (next.done === true) this.#backlog.shift();
      else this.#refresh(next.value);
    }
    this.#goOnLater();
  }

  #refresh(key: string): void {
    const head = headIn(this.#options.store, key);
    const bytes = head?.unreadBytes;
    this.index.take(key, head);
    this.#budget.spend(bytes);
  }
}

function* keysOf(store: ReplicationSource): Generator<string> {
  for (const { key } of headsIn(store)) yield key;
}
