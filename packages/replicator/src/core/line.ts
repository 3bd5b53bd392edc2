import { type Claim, compareClaims, compareTexts } from './claim.js';
import type { RunId, Version } from './version.js';

/**
 * A run: the time in which one datacenter accepts global writes as primary, from its opening to the
 * next one. Versions of writes name their run.
 */
export interface Run extends Claim {
  readonly run: RunId;
  /** The log index of the primary at which the run began. */
  readonly start: number;
  /** The state contains all writes of the run up to this log index. 0: it may lack any of them. */
  readonly end: number;
}

/** The history of a state: the runs whose writes it contains, oldest first. */
export type Line = readonly Run[];

/**
 * Maximum number of runs in a history. When a primary begins a new run, it gives items of older
 * runs a new version.
 */
export const LINE_LENGTH_MAX = 512;

/** The position of a run in the history; -1: it is not there. */
export function placeOf(line: Line, run: RunId): number {
  for (let place = line.length - 1; place >= 0; place -= 1) {
    if (line[place]?.run === run) return place;
  }
  return -1;
}

/**
 * Whether a state with this history has once contained a version. If it has, but lacks the item
 * today, then the item was deleted or overwritten. If it has not, the state never had the item.
 */
export function covers(line: Line, version: Version): boolean {
  const run = line[placeOf(line, version.run)];
  return run !== undefined && version.index <= run.end;
}

/**
 * Compares two versions; negative: `one` is older. Versions of runs outside the history count as
 * older than all others.
 */
export function compareVersions(line: Line, one: Version, other: Version): number {
  return placeOf(line, one.run) - placeOf(line, other.run) || one.index - other.index;
}

/** The version up to which a state contains all writes; undefined: it was never complete. */
export function levelOf(line: Line): Version | undefined {
  for (let place = line.length - 1; place >= 0; place -= 1) {
    const run = line[place];
    if (run !== undefined && run.end > 0) return { run: run.run, index: run.end };
  }
  return undefined;
}

/** The history of a state that contains the data of two others. */
export function uniteLines(one: Line, other: Line): Line {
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
 * The history of a state that has begun to copy another one, and does not have all its data yet.
 */
export function foreseeLine(own: Line, source: Line): Line {
  return uniteLines(
    own,
    source.map((run) => ({ ...run, end: 0 })),
  );
}

/** Marks that the state contains all writes of the last run up to this log index. */
export function extendLine(line: Line, end: number): Line {
  const last = line.at(-1);
  return last === undefined ? line : [...line.slice(0, -1), { ...last, end }];
}
