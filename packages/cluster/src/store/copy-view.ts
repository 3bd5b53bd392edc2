import { isUnchanged, type Reads } from './core/map-operations.js';
import { living, type Row, type StoreState } from './core/rows.js';
import type { Deadline } from './deadline.js';
import type { LocalCopy } from './local-copy.js';
import { type Page, rowsOf } from './pages.js';
import type { TransactionView } from './store-access.js';

export interface CopyReader {
  readonly copy: LocalCopy;
  isDue(row: Row | undefined, state: StoreState): boolean;
  advanceTime(deadline: Deadline): Promise<void>;
}

/** Runs a transaction on the member's copy as it is, and finds out afterwards whether that was stale. */
export class CopyView implements TransactionView {
  readonly isIncomplete = false;
  readonly #reader: CopyReader;
  readonly #deadline: Deadline;
  #state: StoreState;
  /** The run has read a row whose time seems to have passed. */
  #hasDueRow = false;
  /** The version is at least as new as the call, so a reader needs no further confirmation. */
  #isFresh = false;

  constructor(reader: CopyReader, deadline: Deadline) {
    this.#reader = reader;
    this.#deadline = deadline;
    this.#state = reader.copy.state;
  }

  begin(): undefined {
    this.#state = this.#reader.copy.state;
    this.#hasDueRow = false;
  }

  row(key: string): Row | undefined {
    return this.#see(this.#state.rows.get(key));
  }

  *rows(page: Page): Generator<Row, void> {
    for (const row of rowsOf(this.#state, page)) if (this.#see(row) !== undefined) yield row;
  }

  range(prefix: string): Reads['ranges'][number] {
    const { rows } = this.#state;
    return { prefix, newest: rows.newestIndex(prefix), count: rows.count(prefix) };
  }

  async load(): Promise<void> {
    // The copy holds every key.
  }

  async confirm(reads: Reads): Promise<boolean> {
    if (this.#isFresh) return true;
    const reader = this.#reader;
    const { copy } = reader;
    await copy.refresh(this.#deadline.rest);
    // The copy may have been stale, so the newest rows of the keys count, too.
    const isDue = (key: string): boolean => reader.isDue(copy.state.rows.get(key), copy.state);
    if (this.#hasDueRow || reads.keys.some(({ key }) => isDue(key)))
      await reader.advanceTime(this.#deadline);
    this.#isFresh = true;
    return isUnchanged(reads, copy.state.rows, copy.state.timeMs);
  }

  #see(row: Row | undefined): Row | undefined {
    this.#hasDueRow ||= this.#reader.isDue(row, this.#state);
    return living(row, this.#state.timeMs);
  }
}
