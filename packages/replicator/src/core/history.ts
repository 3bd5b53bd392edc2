import { type Claim, compareClaims, compareTexts } from './claim.js';
import type { RunId, Version } from './version.js';

/**
 * A run is one period in which a datacenter accepts global writes as primary. It lasts until the
 * next run begins. Each write's version names its run.
 */
export interface Run extends Claim {
  readonly run: RunId;
  /** The log index of the primary at which the run began. */
  readonly start: number;
  /**
   * This datacenter has all writes of the run up to this log index. 0 means that it may have none
   * of them. Invariant: `end` is 0 or at least `start`.
   */
  readonly end: number;
}

/** A datacenter's history: the runs (periods of one primary) whose writes it has, oldest first. */
export type RunHistory = readonly Run[];

/**
 * Maximum number of runs in a history. When older runs are dropped, the primary gives their items a
 * version of its current run.
 */
export const HISTORY_LENGTH_MAX = 512;

/** The position of a run in the history, or -1 if it is not there. */
export function placeOf(history: RunHistory, run: RunId): number {
  for (let place = history.length - 1; place >= 0; place -= 1) {
    if (history[place]?.run === run) return place;
  }
  return -1;
}

/**
 * Whether a datacenter with this history has applied the write with this version. This explains why
 * the datacenter lacks an item: if it applied the write, the item was deleted or overwritten since;
 * otherwise it never had the item.
 */
export function covers(history: RunHistory, version: Version): boolean {
  const run = history[placeOf(history, version.run)];
  return run !== undefined && version.index <= run.end;
}

/**
 * Compares two versions; the result is negative if `one` is older. Versions of runs outside the
 * history count as older than all others.
 */
export function compareVersions(history: RunHistory, one: Version, other: Version): number {
  return placeOf(history, one.run) - placeOf(history, other.run) || one.index - other.index;
}

/**
 * The version up to which a datacenter with this history has all writes, or undefined if it never
 * had a complete copy.
 */
export function syncedVersionOf(history: RunHistory): Version | undefined {
  for (let place = history.length - 1; place >= 0; place -= 1) {
    const run = history[place];
    if (run !== undefined && run.end > 0) return { run: run.run, index: run.end };
  }
  return undefined;
}

/** Merges two histories, for a datacenter that holds the data of both. */
export function mergeHistories(one: RunHistory, other: RunHistory): RunHistory {
  const runs = new Map<RunId, Run>();
  for (const run of [...one, ...other]) {
    const known = runs.get(run.run);
    runs.set(run.run, { ...run, end: Math.max(run.end, known?.end ?? 0) });
  }
  return [...runs.values()].sort(
    (a, b) => compareClaims(a, b) || a.start - b.start || compareTexts(a.run, b.run),
  );
}

/**
 * The history of a datacenter that has copied only part of a source's data. The source's runs are
 * added with `end` 0, so the history does not claim any writes that it did not have before.
 */
export function partialHistory(own: RunHistory, source: RunHistory): RunHistory {
  return mergeHistories(
    own,
    source.map((run) => ({ ...run, end: 0 })),
  );
}

/** Marks that the state contains all writes of the last run up to this log index. */
export function extendHistory(history: RunHistory, end: number): RunHistory {
  const last = history.at(-1);
  return last === undefined ? history : [...history.slice(0, -1), { ...last, end }];
}
