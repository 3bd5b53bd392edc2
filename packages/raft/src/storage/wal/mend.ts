import type { Disk } from '@konsul/runtime';
import { RaftError } from '../../errors.js';
import { endOfData } from './frame.js';
import { segmentHeaderBytes } from './segment-header.js';
import { type LogSurvey, surveyLog } from './survey.js';
import { keepTorn, type LogPlace } from './torn-copy.js';

/** The effect of truncating a log at a given segment and offset. */
export interface CutPlan {
  readonly at: LogPlace;
  /** Bytes removed, not counting the zeros that fill a segment. */
  readonly cutBytes: number;
  /** Segment files that are removed as a whole; the last one may be empty. */
  readonly removedSequences: readonly number[];
  readonly before: LogSurvey;
  readonly after: LogSurvey;
}

/**
 * Computes what truncating the log at `at` would remove; changes nothing.
 *
 * @throws RaftError REFUSED when `at` is not a boundary of a batch, or when its file has no
 * readable header. To remove such a file as a whole, truncate at the end of the segment before it.
 */
export async function planCut(disk: Disk, directory: string, at: LogPlace): Promise<CutPlan> {
  const before = await surveyLog(disk, directory);
  const segment = before.segments.find(({ sequence }) => sequence === at.sequence);
  if (segment === undefined) {
    throw new RaftError('REFUSED', `there is no segment ${at.sequence}`);
  }
  if (segment.header === undefined) {
    throw new RaftError('REFUSED', `the header of segment ${at.sequence} cannot be read`);
  }
  if (!segment.boundaries.includes(at.offset)) {
    const near = segment.boundaries.filter((offset) => offset <= at.offset).at(-1);
    throw new RaftError(
      'REFUSED',
      `byte ${at.offset} of segment ${at.sequence} is not the end of a batch; the nearest before it ` +
        `is ${near ?? segment.boundaries[0]}`,
    );
  }
  const later = before.segments.filter(({ sequence }) => sequence > at.sequence);
  const cutBytes = Math.max(0, segment.dataEnd - at.offset);
  return {
    at,
    cutBytes: later.reduce((total, { dataEnd }) => total + dataEnd, cutBytes),
    removedSequences: later.map(({ sequence }) => sequence),
    before,
    after: await surveyLog(disk, directory, at),
  };
}

/**
 * Cuts a log and keeps copies of the removed bytes beside it. The directory must not be in use.
 *
 * @returns the paths of the copies.
 */
export async function applyCut(disk: Disk, directory: string, plan: CutPlan): Promise<string[]> {
  const lock = await disk.lock(`${directory}/LOCK`);
  try {
    const kept: string[] = [];
    const keep = async (place: LogPlace, bytes: Uint8Array, blankBytes: number): Promise<void> => {
      const end = endOfData(bytes, 0);
      if (end > blankBytes)
        kept.push(await keepTorn(disk, directory, place, bytes.subarray(0, end)));
    };
    // Remove the newest segment first, so that an interrupted cut leaves no gap.
    for (const removed of [...plan.removedSequences].reverse()) {
      const path = `${directory}/${nameOf(removed)}`;
      // A segment that was created ahead of time has only its header, which needs no copy.
      const place = { sequence: removed, offset: 0 };
      await keep(place, await disk.readFile(path), segmentHeaderBytes);
      await disk.remove(path);
      await disk.syncDirectory(directory);
    }
    const { sequence, offset } = plan.at;
    const segment = plan.before.segments.find((one) => one.sequence === sequence);
    const bytes = await disk.readFile(`${directory}/${nameOf(sequence)}`);
    await keep(plan.at, bytes.subarray(offset), 0);
    const file = await disk.open(`${directory}/${nameOf(sequence)}`);
    try {
      const fileBytes = Math.max(bytes.length, segment?.header?.fileBytes ?? 0);
      await file.write(offset, new Uint8Array(fileBytes - offset));
      await file.sync();
    } finally {
      await file.close();
    }
    return kept;
  } finally {
    await lock.release();
  }
}

function nameOf(sequence: number): string {
  return `${String(sequence).padStart(10, '0')}.wal`;
}
