import { TABLES } from './keys.js';
import { firstRow, type StoreState } from './rows.js';

// A new leader asks the voters what time the store has, and goes on from the latest time that a
// majority confirms. A voter answers with a time and never with a gap, so no gap can count twice.

/** Answers that are this near agree. A smaller gap is worth no waiting for a voter. */
export const AGREEMENT_MS = 1_000;

/** The leader from which a server has learned the store's time. */
export interface TimeSource {
  readonly term: number;
  /**
   * The last term in which the store may have lost time. The record of an earlier term would add that
   * time, and so expire the keys early that were written since.
   */
  readonly sinceTerm: number;
}

/** The store's time by the record and the clock of one voter. */
export interface Reading extends TimeSource {
  readonly timeMs: number;
}

export interface VoterAnswer {
  /** Undefined if the voter has no record. */
  readonly reading?: Reading | undefined;
  /** Undefined if the process at the voter's address has not opened the store. */
  readonly wallMs?: number | undefined;
}

/** All times are of one instant. */
export interface Poll {
  readonly term: number;
  /** The voters, and during a change of them also the former ones. Each list needs a majority. */
  readonly voterLists: readonly (readonly string[])[];
  /** By the voter's id. It lacks those that have not answered yet. */
  readonly answers: ReadonlyMap<string, VoterAnswer>;
  /** The store's time by the leader's monotonic clock, which knows of no downtime of this process. */
  readonly ownTimeMs: number;
  /** The term of the last command in the log. */
  readonly commandTerm: number;
  /** If no command has followed a restore: the backup's date, less the store's time in it. */
  readonly backupOffsetMs: number | undefined;
}

export interface Verdict extends Reading {
  /** The time that a majority of the wall clocks has reached; 0 if too few have answered. */
  readonly wallMs: number;
  /** The voters that have not answered could still confirm a later time. */
  readonly mayRise: boolean;
  /** They could still confirm a later `wallMs`. */
  readonly mayWallRise: boolean;
  /** The further time that some voter has measured, and no majority confirms. */
  readonly unconfirmedMs: number;
}

export function judgeDowntime(poll: Poll): Verdict {
  const { term, voterLists, answers, ownTimeMs, commandTerm, backupOffsetMs } = poll;
  const voters = [...new Set(voterLists.flat())];
  const [newest] = voters
    .flatMap((id) => answers.get(id)?.reading ?? [])
    .sort((a, b) => b.term - a.term);
  // A leader that has told nobody may have lost time unnoticed.
  const isRecorded = newest !== undefined && newest.term >= commandTerm;
  const timeOf = (id: string, sinceTerm: number): number => {
    const { reading, wallMs = -Infinity } = answers.get(id) ?? {};
    if (backupOffsetMs !== undefined) return wallMs - backupOffsetMs;
    return reading !== undefined && reading.term >= sinceTerm ? reading.timeMs : -Infinity;
  };
  const measured = (id: string): number => timeOf(id, isRecorded ? newest.sinceTerm : Infinity);
  const hoped = (id: string): number =>
    answers.has(id) ? timeOf(id, newest?.sinceTerm ?? 0) : Infinity;
  const timeMs = Math.max(ownTimeMs, confirmed(voterLists, measured));
  const wallOf = (id: string): number => Math.max(0, answers.get(id)?.wallMs ?? 0);
  const wallMs = confirmed(voterLists, wallOf);
  const hopedWallMs = confirmed(voterLists, (id) => (answers.has(id) ? wallOf(id) : Infinity));
  const agrees = (id: string): boolean => Math.abs(measured(id) - timeMs) <= AGREEMENT_MS;
  // A majority holds a right clock. If all of it agrees, the store has lost no time.
  const isUnbroken =
    isRecorded &&
    backupOffsetMs === undefined &&
    voterLists.every((list) => 2 * list.filter(agrees).length > list.length);
  return {
    term,
    sinceTerm: isUnbroken ? newest.sinceTerm : term,
    timeMs,
    wallMs,
    mayRise:
      !voters.every((id) => answers.has(id)) &&
      confirmed(voterLists, hoped) > timeMs + AGREEMENT_MS,
    mayWallRise: hopedWallMs > wallMs + AGREEMENT_MS,
    unconfirmedMs: Math.max(timeMs, ...voters.map(measured)) - timeMs,
  };
}

/** Whether a row expires, or a job may be delayed. */
export function dependsOnTime({ rows, ends }: StoreState): boolean {
  if (ends.size > 0) return true;
  return (firstRow(rows, TABLES.pending) ?? firstRow(rows, TABLES.waiting)) !== undefined;
}

/** The highest value that a majority of each list has reached. */
export function confirmed(voterLists: Poll['voterLists'], valueAt: (id: string) => number): number {
  const ofList = (voters: readonly string[]): number =>
    voters.map(valueAt).sort((a, b) => Number(a < b) - Number(a > b))[voters.length >> 1] ??
    -Infinity;
  return Math.min(...voterLists.map(ofList));
}
