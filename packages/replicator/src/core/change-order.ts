import { compareTexts } from './claim.js';
import { placeOf, type RunHistory } from './history.js';
import type { Position, RunId, Version } from './version.js';

/** One change, with its version. */
export interface ChangeEntry {
  readonly key: string;
  readonly index: number;
  readonly run: RunId;
}

/** A change in the order. */
export interface ListedChange extends ChangeEntry {
  /** False once the key has another version, or none. */
  isCurrent: boolean;
}

interface RunChanges {
  sorted: ListedChange[];
  /** The entries since the last read, in any order. */
  added: ListedChange[];
}

const STALE_COUNT_MIN = 1_024;

/**
 * Lists the keys in the order of their versions, so that the changes since a version can be found
 * quickly. When a key changes, its old entry stays until enough outdated entries have piled up to
 * remove them together. So the cost of a change does not grow with the number of keys.
 */
export class ChangeOrder {
  readonly #runs: Map<RunId, RunChanges> = new Map();
  #currentCount = 0;
  #staleCount = 0;

  clear(): void {
    this.#runs.clear();
    this.#currentCount = 0;
    this.#staleCount = 0;
  }

  /** @returns the entry, which the caller must {@link retire} when the key changes again. */
  add(key: string, { run, index }: Version): ListedChange {
    const entry: ListedChange = { key, index, run, isCurrent: true };
    const changes = this.#runs.get(run);
    if (changes === undefined) this.#runs.set(run, { sorted: [], added: [entry] });
    else changes.added.push(entry);
    this.#currentCount += 1;
    return entry;
  }

  retire(entry: ListedChange): void {
    entry.isCurrent = false;
    this.#currentCount -= 1;
    this.#staleCount += 1;
    if (this.#staleCount > this.#currentCount + STALE_COUNT_MIN) this.#compact();
  }

  /**
   * The changes after a position, in the order of the runs in `history`. Changes of other runs are
   * left out. Read them before the next change.
   */
  *after(history: RunHistory, position: Position): Iterable<ChangeEntry> {
    for (
      let place = Math.max(0, placeOf(history, position.run));
      place < history.length;
      place += 1
    ) {
      const run = history[place]?.run ?? '';
      const entries = this.#sorted(run);
      let at = run === position.run ? firstAfter(entries, position) : 0;
      for (; at < entries.length; at += 1) {
        const entry = entries[at];
        if (entry?.isCurrent) yield { key: entry.key, index: entry.index, run };
      }
    }
  }

  /** Up to `countMax` keys whose present version belongs to a run that is not in `history`. */
  outside(history: RunHistory, countMax: number): readonly string[] {
    const keys = new Set<string>();
    for (const [run, { sorted, added }] of this.#runs) {
      if (placeOf(history, run) >= 0) continue;
      for (const entries of [sorted, added]) {
        for (const entry of entries) {
          if (keys.size >= countMax) return [...keys];
          if (entry.isCurrent) keys.add(entry.key);
        }
      }
    }
    return [...keys];
  }

  /**
   * Sorts the list from the place of the oldest added entry on. That place is near the end for new
   * writes, which are out of order only among the keys of one version.
   */
  #sorted(run: RunId): readonly ListedChange[] {
    const changes = this.#runs.get(run);
    if (changes === undefined) return [];
    const { sorted, added } = changes;
    const [first] = added.sort(compareEntries);
    if (first === undefined) return sorted;
    const end = sorted.splice(firstAfter(sorted, first)).concat(added);
    for (const entry of end.sort(compareEntries)) sorted.push(entry);
    changes.added = [];
    return sorted;
  }

  /** Removes outdated entries in one turn, so it must not look up their keys: that takes too long. */
  #compact(): void {
    for (const [run, changes] of this.#runs) {
      changes.sorted = changes.sorted.filter(({ isCurrent }) => isCurrent);
      changes.added = changes.added.filter(({ isCurrent }) => isCurrent);
      if (changes.sorted.length + changes.added.length === 0) this.#runs.delete(run);
    }
    this.#staleCount = 0;
  }
}

function compareEntries(one: ChangeEntry, other: ChangeEntry): number {
  return one.index - other.index || compareTexts(one.key, other.key);
}

/**
 * The array index of the first entry after a position, found by binary search; `entries.length` if
 * there is none.
 */
function firstAfter(entries: readonly ChangeEntry[], position: Position): number {
  let low = 0;
  let high = entries.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const entry = entries[middle];
    if (entry !== undefined && isAfter(entry, position)) high = middle;
    else low = middle + 1;
  }
  return low;
}

function isAfter(entry: ChangeEntry, { index, key }: Position): boolean {
  if (entry.index !== index) return entry.index > index;
  return key !== undefined && compareTexts(entry.key, key) > 0;
}
