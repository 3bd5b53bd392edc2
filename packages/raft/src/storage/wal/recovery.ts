import type { DiskFile } from '@konsul/runtime';
import type { RepairReport } from '../raft-storage.js';
import { endOfData, type Frame, findFrame, readFrame } from './frame.js';
import type { LogIndex } from './log-index.js';
import { readRecord } from './record.js';
import type { Segment, SegmentFiles } from './segment-files.js';
import { segmentHeaderBytes } from './segment-header.js';

/** Replaying this many bytes of small entries takes some milliseconds. */
const TURN_BYTES = 256 * 1024;

/** The position of the next frame, and the checksum of the frame before it. */
export interface WritePosition {
  readonly segment: Segment;
  readonly offset: number;
  readonly checksum: number;
}

export interface Recovery {
  /** The position for the next write; undefined when there is no segment yet. */
  readonly active: WritePosition | undefined;
  /** The segment after the active one, if it was created ahead of time. */
  readonly prepared: Segment | undefined;
  readonly repair: RepairReport | undefined;
}

interface SegmentScan {
  readonly segment: Segment;
  readonly bytes: Uint8Array;
  /** The positions at which the last undamaged frame begins and ends. */
  readonly start: number;
  readonly end: number;
  readonly frameCount: number;
  readonly checksum: number;
}

const ZEROS_BYTES = 1024 * 1024;

/**
 * Replays every frame of every segment into `index`, writes the last frame again and cuts off a
 * torn batch after it.
 *
 * Frames are flushed one at a time, so a crash can tear only the very last one. Unreadable bytes
 * with a valid frame after them therefore mean that the log is corrupt, and so does a broken chain
 * of checksums.
 *
 * @throws RaftError STORAGE_CORRUPT
 */
export async function recoverLog(files: SegmentFiles, index: LogIndex): Promise<Recovery> {
  let active: SegmentScan | undefined;
  let prepared: Segment | undefined;
  let torn: SegmentScan | undefined;
  let checksum: number | undefined;
  for (const segment of await files.openAll()) {
    checksum ??= segment.header.sequence === 1 ? 0 : undefined;
    const scan = await scanSegment(files, segment, { index, checksum });
    if (scan.frameCount > 0 || active === undefined) {
      if (torn !== undefined) {
        throw files.corrupt(torn.segment.header.sequence, `damaged at byte ${torn.end}`);
      }
      if (scan.frameCount === 0) index.beginSegment(segment.header.sequence);
      active = scan;
      prepared = undefined;
    } else {
      prepared = segment;
    }
    if (scan.frameCount > 0) checksum = scan.checksum;
    if (endOfData(scan.bytes, scan.end) > scan.end) torn ??= scan;
  }
  checkResult(files, index, active);
  if (active !== undefined) await keepLastFrame(active);
  const repair = torn === undefined ? undefined : await cutTornTail(files, torn);
  return { active: active && writePosition(active, checksum ?? 0), prepared, repair };
}

function writePosition(scan: SegmentScan, checksum: number): WritePosition {
  return { segment: scan.segment, offset: scan.end, checksum };
}

async function scanSegment(
  files: SegmentFiles,
  segment: Segment,
  replay: { readonly index: LogIndex; readonly checksum: number | undefined },
): Promise<SegmentScan> {
  const { sequence, tag } = segment.header;
  const bytes = await segment.file.read(0, await segment.file.size());
  let start = segmentHeaderBytes;
  let end = start;
  let frameCount = 0;
  let checksum = replay.checksum;
  for (let pauseAt = TURN_BYTES; ;) {
    if (end >= pauseAt) {
      // A call of the disk ends this turn of the event loop, also on a simulated machine.
      await segment.file.size();
      pauseAt = end + TURN_BYTES;
    }
    const frame = readFrame(bytes, end, tag);
    if (frame === undefined) break;
    if (checksum !== undefined && frame.previousChecksum !== checksum) {
      throw files.corrupt(sequence, `the batch at byte ${end} does not follow the one before it`);
    }
    if (frameCount === 0) replay.index.beginSegment(sequence);
    if (!replayFrame(replay.index, bytes, frame)) {
      throw files.corrupt(sequence, `the batch at byte ${end} contradicts the ones before it`);
    }
    start = end;
    ({ end, checksum } = frame);
    frameCount += 1;
  }
  const beyond = findFrame(bytes, end, tag);
  if (beyond !== undefined) {
    throw files.corrupt(
      sequence,
      `damaged at byte ${end}, with intact batches from byte ${beyond}`,
    );
  }
  return { segment, bytes, start, end, frameCount, checksum: checksum ?? 0 };
}

/**
 * Replays the records of a frame.
 *
 * @returns false when they cannot follow the records before them.
 */
export function replayFrame(index: LogIndex, bytes: Uint8Array, frame: Frame): boolean {
  let position = frame.recordsStart;
  for (let count = 0; count < frame.recordCount; count += 1) {
    const read = readRecord(bytes, position);
    if (read === undefined || read.end > frame.recordsEnd) return false;
    // Copy configurations, which stay in memory: a view would keep the whole segment in memory too.
    const record =
      read.record.type === 'entry' && read.record.entry.kind === 'configuration'
        ? {
            ...read.record,
            entry: { ...read.record.entry, data: new Uint8Array(read.record.entry.data) },
          }
        : read.record;
    if (!index.replay(record, position, read.end - position)) return false;
    position = read.end;
  }
  return position === frame.recordsEnd;
}

function checkResult(files: SegmentFiles, index: LogIndex, active: SegmentScan | undefined): void {
  if (active === undefined) return;
  const { sequence } = active.segment.header;
  if (!index.isContiguous) throw files.corrupt(sequence, index.gap);
  const { commitIndex } = index.hardState;
  if (commitIndex > index.lastIndex) {
    throw files.corrupt(
      sequence,
      `committed entries are missing: ${commitIndex} was committed, the log ends at ${index.lastIndex}`,
    );
  }
}

/**
 * Makes the last frame durable. After a killed process or a failed flush, that frame may be
 * readable but not durable, and the node must not lose a frame that it has acted on. Repeating a
 * failed flush does nothing, so the frame is written again (Rebello and others, ATC 2020).
 */
async function keepLastFrame({ segment, bytes, start, end }: SegmentScan): Promise<void> {
  await segment.file.write(start, bytes.subarray(start, end));
  await segment.file.sync();
}

async function cutTornTail(files: SegmentFiles, scan: SegmentScan): Promise<RepairReport> {
  const { header, file } = scan.segment;
  const end = endOfData(scan.bytes, scan.end);
  const cut = scan.bytes.subarray(scan.end, end);
  const keptAt = await files.keepAside({ sequence: header.sequence, offset: scan.end }, cut);
  await zeroFill(file, scan.end, end);
  await file.sync();
  return { cutBytes: cut.length, keptAt };
}

async function zeroFill(file: DiskFile, from: number, to: number): Promise<void> {
  const zeros = new Uint8Array(Math.min(ZEROS_BYTES, to - from));
  for (let position = from; position < to; position += zeros.length) {
    await file.write(position, zeros.subarray(0, to - position));
  }
}
