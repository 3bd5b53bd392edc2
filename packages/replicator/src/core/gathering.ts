import type { Item } from './item.js';
import type { SentPull } from './read-answer.js';
import type { TakeOver } from './role-command.js';

/** The changes in consecutive answers of one transfer: the latest item of each key. */
export class Gathering {
  /** The request for the first of these answers. An interrupted commit in pieces resumes there. */
  readonly first: SentPull;
  /** A key has two items if `withLostDeletions` has put a tombstone before the source's item. */
  readonly #items: Map<string, readonly Item[]> = new Map();
  readonly #absent: Set<string> = new Set();
  #isCompared = false;

  constructor(first: SentPull) {
    this.first = first;
  }

  add({ items, absent, isCompared }: TakeOver): void {
    this.#isCompared ||= isCompared;
    for (const { key } of items) {
      this.#items.delete(key);
      // The reducer applies `absent` last, so it would remove a key that was created again.
      this.#absent.delete(key);
    }
    for (const item of items) {
      this.#items.set(item.key, [...(this.#items.get(item.key) ?? []), item]);
    }
    for (const key of absent) this.#absent.add(key);
  }

  /** All changes, with the history and the progress of the latest answer. */
  asTakeOver(latest: TakeOver): TakeOver {
    return {
      ...latest,
      items: [...this.#items.values()].flat(),
      absent: [...this.#absent],
      isCompared: this.#isCompared,
    };
  }
}
