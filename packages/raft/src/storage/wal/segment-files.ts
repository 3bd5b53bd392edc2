import type { Disk, DiskFile, Rng } from '@konsul/runtime';
import { RaftError } from '../../errors.js';
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  type LogIdentity,
  lengthDefect,
  type SegmentHeader,
} from './segment-header.js';
import { keepTorn, type LogPlace } from './torn-copy.js';

/** An open segment. */
export interface Segment {
  readonly header: SegmentHeader;
  readonly file: DiskFile;
}

export interface SegmentFilesOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly identity: LogIdentity;
  /** The size at which the next segment is created. */
  readonly segmentBytes: () => number;
  readonly rng: Rng;
}

const NAME = /^(\d{10})\.wal$/;
const ZERO_FILL_SLICE_BYTES = 1024 * 1024;

/**
 * The files of one log directory. A new segment gets its final name only when its header and its
 * preallocated zeros are durable. So an unreadable header is always damage, never the result of a
 * crash.
 */
export class SegmentFiles {
  readonly #options: SegmentFilesOptions;
  readonly #open = new Map<number, Segment>();
  #logId: string | undefined;
  #nextLogId: string | undefined;

  constructor(options: SegmentFilesOptions) {
    this.#options = options;
  }

  /**
   * Opens the existing segments, oldest first, and removes files that were never finished. The
   * names found are durable when it resolves, even if an earlier process did not flush them.
   *
   * @throws RaftError STORAGE_CORRUPT, STORAGE_FOREIGN, STORAGE_TOO_NEW
   */
  async openAll(): Promise<Segment[]> {
    const { disk, directory } = this.#options;
    const segments: Segment[] = [];
    for (const name of await disk.list(directory)) {
      if (name.endsWith('.wal.new')) await disk.remove(`${directory}/${name}`);
      const match = NAME.exec(name);
      if (match === null) continue;
      const segment = await this.#openSegment(Number(match[1]));
      const expected = (segments[segments.length - 1]?.header.sequence ?? -1) + 1;
      if (segments.length > 0 && segment.header.sequence !== expected) {
        throw this.corrupt(expected, 'the segment is missing');
      }
      segments.push(segment);
      this.#logId ??= segment.header.logId;
    }
    await disk.syncDirectory(directory);
    return segments;
  }

  /**
   * Creates a segment and fills it with zeros: later flushes then change only content, not the
   * file's length.
   */
  async create(sequence: number): Promise<Segment> {
    const { disk, directory, identity, rng } = this.#options;
    const segmentBytes = this.#options.segmentBytes();
    const path = this.#path(sequence);
    const tag = rng.uint32();
    this.#nextLogId ??= this.#logId ?? randomLogId(rng);
    const logId = this.#nextLogId;
    const header: SegmentHeader = { ...identity, sequence, tag, logId, fileBytes: segmentBytes };
    const encoded = encodeSegmentHeader(header);
    const file = await disk.open(`${path}.new`, { create: true });
    try {
      await file.truncate(0);
      await file.write(0, encoded);
      const zeros = new Uint8Array(Math.min(ZERO_FILL_SLICE_BYTES, segmentBytes));
      for (let position = encoded.length; position < segmentBytes; position += zeros.length) {
        await file.write(position, zeros.subarray(0, segmentBytes - position));
      }
      await file.sync();
      await file.close();
    } catch (error) {
      await file.close().catch(() => undefined);
      // Remove the unfinished file: the disk may be full.
      await disk.remove(`${path}.new`).catch(() => undefined);
      throw error;
    }
    await disk.rename(`${path}.new`, path);
    await disk.syncDirectory(directory);
    const segment = { header, file: await disk.open(path, { forDurableWrites: true }) };
    this.#open.set(sequence, segment);
    this.#logId = logId;
    return segment;
  }

  /**
   * Identifies the log, once a segment has recorded it durably; a log that begins again from empty
   * gets a new identifier. Undefined in a log of the first release until it gets a new segment.
   */
  get logId(): string | undefined {
    return this.#logId;
  }

  get(sequence: number): Segment | undefined {
    return this.#open.get(sequence);
  }

  /** Removes whole segments, oldest first, so that a crash in between leaves no gap. */
  async remove(sequences: readonly number[]): Promise<void> {
    if (sequences.length === 0) return;
    for (const sequence of sequences) {
      const segment = this.#open.get(sequence);
      this.#open.delete(sequence);
      await segment?.file.close();
      await this.#options.disk.remove(this.#path(sequence));
      // Flush after each removal. Otherwise a crash could undo this removal but keep the next one,
      // which would leave a gap in the log.
      await this.#options.disk.syncDirectory(this.#options.directory);
    }
  }

  /**
   * Writes a copy of torn bytes beside the log.
   *
   * @returns its path.
   */
  keepAside(place: LogPlace, bytes: Uint8Array): Promise<string> {
    return keepTorn(this.#options.disk, this.#options.directory, place, bytes);
  }

  async closeAll(): Promise<void> {
    const segments = [...this.#open.values()];
    this.#open.clear();
    for (const segment of segments) await segment.file.close();
  }

  corrupt(sequence: number, problem: string): RaftError {
    return new RaftError(
      'STORAGE_CORRUPT',
      `${this.#path(sequence)}: ${problem}. The log is left as it is. Remove this server from the ` +
        'group, give it an empty directory and a new id, and add it again; if it is the only one ' +
        'left, restore the group from a backup',
    );
  }

  async #openSegment(sequence: number): Promise<Segment> {
    const path = this.#path(sequence);
    const file = await this.#options.disk.open(path, { forDurableWrites: true });
    try {
      const result = decodeSegmentHeader(await file.read(0, 4096));
      if (result.type === 'damaged') throw this.corrupt(sequence, 'the header is damaged');
      if (result.type === 'too-new') {
        throw new RaftError(
          'STORAGE_TOO_NEW',
          `${path} has format ${result.version}; this release reads up to 1`,
        );
      }
      this.#checkIdentity(path, result.header);
      if (result.header.sequence !== sequence) {
        throw this.corrupt(sequence, `the header says sequence ${result.header.sequence}`);
      }
      // Check the file's length. A crash cannot shorten a flushed file, so a short file is damaged
      // and may have lost acknowledged entries.
      const defect = lengthDefect(result.header, await file.size());
      if (defect !== undefined) throw this.corrupt(sequence, defect);
      const segment = { header: result.header, file };
      this.#open.set(sequence, segment);
      return segment;
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  #checkIdentity(path: string, header: SegmentHeader): void {
    const { clusterId, nodeId } = this.#options.identity;
    if (header.clusterId === clusterId && header.nodeId === nodeId) return;
    throw new RaftError(
      'STORAGE_FOREIGN',
      `${path} belongs to node ${header.nodeId} of cluster ${header.clusterId}, ` +
        `not to node ${nodeId} of cluster ${clusterId}`,
    );
  }

  #path(sequence: number): string {
    return `${this.#options.directory}/${String(sequence).padStart(10, '0')}.wal`;
  }
}

function randomLogId(rng: Rng): string {
  const part = (): string => rng.uint32().toString(16).padStart(8, '0');
  return part() + part();
}
