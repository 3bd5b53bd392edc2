import { compareTexts } from './claim.js';
import { placeOf, type RunHistory } from './history.js';
import type { Position, RunId, Version } from './version.js';

/** One change, with its version. */
export interface ChangeEntry {
  readonly key: string;
  readonly index: number;
  readonly run: RunId;
}

interface RunChanges {
  entries: ChangeEntry[];
  isSorted: boolean;
}

const STALE_COUNT_MIN = 1_024;

/**
 * Lists the keys in the order of their versions, so that the changes since a version can be found
 * quickly. When a key changes, its old entry stays until enough outdated entries have piled up to
 * remove them together. So the cost of a change does not grow with the number of keys.
 */
export class ChangeOrder {
  readonly #runs: Map<RunId, RunChanges> = new Map();
  readonly #isCurrent: (key: string, version: Version) => boolean;
  #addedCount = 0;
  #keptCount = 0;

  constructor(isCurrent: (key: string, version: Version) => boolean) {
    this.#isCurrent = isCurrent;
  }

  clear(): void {
    this.#runs.clear();
    this.#addedCount = 0;
    this.#keptCount = 0;
  }

  add(key: string, { run, index }: Version): void {
    const entry: ChangeEntry = { key, index, run };
    const changes = this.#runs.get(run);
    if (changes === undefined) this.#runs.set(run, { entries: [entry], isSorted: true });
    else {
      const last = changes.entries.at(-1);
      if (last !== undefined && compareEntries(last, entry) > 0) changes.isSorted = false;
      changes.entries.push(entry);
    }
    this.#addedCount += 1;
    if (this.#addedCount > this.#keptCount + STALE_COUNT_MIN) this.#compact();
  }

  /**
   * The changes after a position, in the order of the runs in `line` (the state's history). Changes
   * of other runs are left out.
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
      for (let reported: ChangeEntry | undefined; at < entries.length; at += 1) {
        const entry = entries[at];
        if (entry === undefined || !this.#isCurrent(entry.key, entry)) continue;
        // Skip a second entry of the same change: a key that returned to an earlier version is in
        // the list twice.
        if (reported === undefined || compareEntries(reported, entry) !== 0) yield entry;
        reported = entry;
      }
    }
  }

  /**
   * Up to `countMax` keys whose present version belongs to a run that is not in `line` (the state's
   * history).
   */
  outside(history: RunHistory, countMax: number): readonly string[] {
    const keys = new Set<string>();
    for (const [run, { entries }] of this.#runs) {
      if (placeOf(history, run) >= 0) continue;
      for (const entry of entries) {
        if (keys.size >= countMax) return [...keys];
        if (this.#isCurrent(entry.key, entry)) keys.add(entry.key);
      }
    }
    return [...keys];
  }

  #sorted(run: RunId): readonly ChangeEntry[] {
    const changes = this.#runs.get(run);
    if (changes === undefined) return [];
    if (!changes.isSorted) {
      changes.entries.sort(compareEntries);
      changes.isSorted = true;
    }
    return changes.entries;
  }

  /**
   * Removes outdated entries. It is only called once the list has grown to more than twice its size
   * after the last compaction.
   */
  #compact(): void {
    let count = 0;
    for (const [run, changes] of this.#runs) {
      changes.entries = changes.entries.filter((entry) => this.#isCurrent(entry.key, entry));
      count += changes.entries.length;
      if (changes.entries.length === 0) this.#runs.delete(run);
    }
    this.#addedCount = count;
    this.#keptCount = 2 * count;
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
