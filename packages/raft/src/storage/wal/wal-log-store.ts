import {
  type Clock,
  checkOptions,
  createSystemRng,
  type Disk,
  type DiskLock,
  disposable,
  hostOutputs,
  type Metrics,
  nodeDisk,
  type OptionRules,
  option,
  type Rng,
  systemClock,
} from '@konsul/runtime/internal';
import { isBytes, nameOf } from '../../bytes.js';
import type { Entry, HardState } from '../../core/entry.js';
import { isRaftError, RaftError, refuseOption } from '../../errors.js';
import type { KnownLogs, LogBatch, LogRange, LogState, LogStore } from '../raft-storage.js';
import { BatchEncoder, type FrameContent } from './batch-encoder.js';
import { DiskSpace } from './disk-space.js';
import { readKnownLogs, writeKnownLogs } from './known-logs-file.js';
import { LogIndex } from './log-index.js';
import { readEntries } from './read-entries.js';
import { recoverLog, type WritePosition } from './recovery.js';
import { type Segment, SegmentFiles } from './segment-files.js';
import { identityText, segmentHeaderBytes } from './segment-header.js';

/** Options of {@link createWalLogStore}. */
export interface WalLogStoreOptions {
  /** A directory for this log alone; created when it is missing. */
  readonly directory: string;
  /** The name of the group; a directory of another group is refused. At most 200 bytes. */
  readonly clusterId: string;
  /** This server's identifier; a directory of another server is refused. At most 200 bytes. */
  readonly nodeId: string;
  /** Size of a segment file, 4096 to 1 GiB. Default 16 MiB. Compaction frees whole segments. */
  readonly segmentBytes?: number;
  /**
   * Gives the size of each new segment, from 4096 to `segmentBytes`, so that a log can follow the room of
   * its disk. A segment is then full at the size that it was made with.
   */
  readonly nextSegmentBytes?: () => number;
  /** The file system to use. Default: the machine's file system. */
  readonly disk?: Disk;
  /** The source of segment tags. Default: the operating system's randomness. */
  readonly rng?: Rng;
  /** Counts `raft.wal.frames` (one flush each) and `raft.wal.bytes`. */
  readonly metrics?: Metrics;
  /**
   * Makes the log wait for space instead of failing. Called with true when the next segment or a
   * write does not fit on the disk, and with false once it does. Where files are written in place,
   * half a segment is still free at that point: stop proposing, and it is left for elections.
   */
  readonly onDiskFull?: (isFull: boolean) => void;
  /** Times the attempts on a full disk. Default: the system's clock. */
  readonly clock?: Clock;
}

const DEFAULT_SEGMENT_BYTES = 16 * 1024 * 1024;
const SEGMENT_BYTES_MIN = 4096;

const RULES: OptionRules<WalLogStoreOptions> = {
  required: { directory: option.text, clusterId: identityText, nodeId: identityText },
  optional: {
    segmentBytes: option.integer(SEGMENT_BYTES_MIN, 1024 * 1024 * 1024),
    nextSegmentBytes: option.callback,
    disk: option.disk,
    rng: option.rng,
    metrics: option.metrics,
    onDiskFull: option.callback,
    clock: option.clock,
  },
};

/**
 * Creates a log in segmented, preallocated, checksummed files, with entries and hard state in one
 * stream. Each write is flushed once; batches that arrive during a flush are written together in
 * the next one.
 *
 * @throws RaftError INVALID_CONFIG
 */
export function createWalLogStore(options: WalLogStoreOptions): LogStore & AsyncDisposable {
  checkOptions(options, RULES, refuseOption);
  return disposable(new WalLogStore(options, options.segmentBytes ?? DEFAULT_SEGMENT_BYTES));
}

type Task = { readonly resolve: () => void; readonly reject: (error: unknown) => void } & (
  | { readonly type: 'append'; readonly batch: LogBatch }
  | { readonly type: 'compact'; readonly throughIndex: number }
);

class WalLogStore implements LogStore {
  readonly nodeId: string;
  readonly #options: WalLogStoreOptions;
  readonly #disk: Disk;
  readonly #metrics: Metrics;
  readonly #segmentBytes: number;
  readonly #files: SegmentFiles;
  readonly #space: DiskSpace;
  readonly #index = new LogIndex();
  readonly #encoder = new BatchEncoder();
  #lock: DiskLock | undefined;
  #active: WritePosition | undefined;
  /** The next segment, created ahead of time; resolves to undefined when that failed. */
  #prepared: Promise<Segment | undefined> | undefined;
  #tasks: Task[] = [];
  #pumping: Promise<void> | undefined;
  #saving: Promise<unknown> | undefined;
  /**
   * A hard state in which only the commit index changed. It was accepted without a flush, and the
   * next frame includes it.
   */
  #laterHardState: HardState | undefined;
  #failure: RaftError | undefined;
  /** The error for every new call: a write has failed, or the log is being closed. */
  #refusal: RaftError | undefined;
  #wasOpened = false;

  constructor(options: WalLogStoreOptions, segmentBytes: number) {
    this.nodeId = options.nodeId;
    this.#options = options;
    this.#disk = options.disk ?? nodeDisk;
    this.#metrics = hostOutputs(options).metrics;
    this.#segmentBytes = segmentBytes;
    this.#space = new DiskSpace(options.clock ?? systemClock, options.onDiskFull);
    this.#files = new SegmentFiles({
      disk: this.#disk,
      directory: options.directory,
      identity: { clusterId: options.clusterId, nodeId: options.nodeId },
      segmentBytes: () => {
        const bytes = Math.floor(options.nextSegmentBytes?.() || segmentBytes);
        return Math.min(segmentBytes, Math.max(SEGMENT_BYTES_MIN, bytes));
      },
      rng: options.rng ?? createSystemRng(),
    });
  }

  async open(): Promise<LogState> {
    const { directory } = this.#options;
    // Refuse a second call here, outside the `try`: the `catch` below would release the lock of the
    // log that is already open.
    if (this.#wasOpened) {
      const code = this.#lock === undefined ? 'STORAGE_FAILED' : 'STORAGE_LOCKED';
      throw new RaftError(code, `${directory}: a store is opened once; make another one`);
    }
    this.#wasOpened = true;
    try {
      await this.#disk.makeDirectory(directory);
      this.#lock = await lockDirectory(this.#disk, `${directory}/LOCK`);
      return await this.#recover();
    } catch (error) {
      await this.#release();
      throw isRaftError(error) ? error : storageFailure(directory, error);
    }
  }

  append(batch: LogBatch): Promise<void> {
    if (this.#refusal !== undefined) return Promise.reject(this.#refusal);
    for (const { data, index } of batch.entries) {
      if (!isBytes(data)) return Promise.reject(notBytes(data, index));
    }
    const isIdle = this.#pumping === undefined;
    const isCommitOnly = batch.entries.length === 0 && batch.reset === undefined;
    if (isIdle && isCommitOnly && !batch.mustSync) {
      this.#laterHardState = batch.hardState ?? this.#laterHardState;
      return Promise.resolve();
    }
    return new Promise((resolve, reject) => {
      this.#enqueue({ type: 'append', batch, resolve, reject });
    });
  }

  compact(throughIndex: number): Promise<void> {
    if (this.#refusal !== undefined) return Promise.reject(this.#refusal);
    return new Promise((resolve, reject) => {
      this.#enqueue({ type: 'compact', throughIndex, resolve, reject });
    });
  }

  read(range: LogRange): Promise<readonly Entry[]> {
    if (this.#refusal !== undefined) return Promise.reject(this.#refusal);
    return readEntries(this.#index, this.#files, range);
  }

  saveKnownLogs(logs: KnownLogs): Promise<void> {
    if (this.#refusal !== undefined) return Promise.reject(this.#refusal);
    const saving = writeKnownLogs(this.#disk, this.#options.directory, logs);
    this.#saving = saving.catch(() => undefined);
    return saving;
  }

  async close(): Promise<void> {
    this.#refusal ??= new RaftError('STORAGE_FAILED', `${this.#options.directory} is closed`);
    this.#space.close();
    await this.#pumping;
    try {
      if (this.#failure === undefined && this.#laterHardState !== undefined) {
        const batch: LogBatch = { entries: [], mustSync: true };
        await new Promise<void>((resolve, reject) => {
          this.#enqueue({ type: 'append', batch, resolve, reject });
        });
      }
    } finally {
      await this.#prepared;
      await this.#saving;
      await this.#release();
    }
  }

  async #recover(): Promise<LogState> {
    const { active, prepared, repair } = await recoverLog(this.#files, this.#index);
    this.#active = active ?? (await this.#createFirst());
    this.#prepared = prepared && Promise.resolve(prepared);
    const index = this.#index;
    const knownLogs = await readKnownLogs(this.#disk, this.#options.directory);
    return {
      hardState: index.hardState,
      baseIndex: index.base.index,
      baseTerm: index.base.term,
      lastIndex: index.lastIndex,
      terms: [...index.terms],
      configurationEntries: [...index.configurations],
      ...(repair && { repair }),
      ...(knownLogs && { knownLogs }),
      ...(this.#files.logId !== undefined && { logId: this.#files.logId }),
    };
  }

  async #createFirst(): Promise<WritePosition> {
    const segment = await this.#files.create(1);
    this.#index.beginSegment(1);
    return { segment, offset: segmentHeaderBytes, checksum: 0 };
  }

  #enqueue(task: Task): void {
    this.#tasks.push(task);
    this.#pumping ??= this.#pump();
  }

  /**
   * Writes the waiting tasks, frame after frame; never rejects. The first write starts before this
   * call returns, so a leader's disk write overlaps with sending its messages. Sending can take
   * longer than a write to a fast disk.
   */
  async #pump(): Promise<void> {
    while (this.#tasks.length > 0) {
      const tasks = this.#tasks;
      this.#tasks = [];
      try {
        if (this.#failure !== undefined) throw this.#failure;
        await this.#writeTasks(tasks);
        for (const task of tasks) task.resolve();
      } catch (error) {
        this.#failure ??= storageFailure(this.#options.directory, error);
        this.#refusal = this.#failure;
        for (const task of tasks) task.reject(this.#failure);
      }
    }
    this.#pumping = undefined;
  }

  async #writeTasks(tasks: readonly Task[]): Promise<void> {
    const batches: LogBatch[] = [];
    let hardState = this.#laterHardState;
    let throughIndex = 0;
    for (const task of tasks) {
      if (task.type === 'compact') throughIndex = Math.max(throughIndex, task.throughIndex);
      else {
        batches.push(task.batch);
        hardState = task.batch.hardState ?? hardState;
      }
    }
    if (batches.length > 0) await this.#writeFrame({ batches, hardState, base: undefined });
    if (throughIndex > this.#index.base.index) await this.#compact(throughIndex);
  }

  async #compact(throughIndex: number): Promise<void> {
    const index = Math.min(throughIndex, this.#index.lastIndex);
    const term = this.#index.termAt(index);
    if (term === undefined || index <= this.#index.base.index) return;
    const base = { index, term };
    await this.#writeFrame({ batches: [], hardState: this.#laterHardState, base });
    await this.#files.remove(this.#index.dropDeadSegments());
  }

  async #writeFrame(content: FrameContent): Promise<void> {
    const active = this.#active;
    if (active === undefined) throw new RaftError('STORAGE_FAILED', 'the log is not open');
    let place = active;
    let frame = this.#encode(content, place);
    const isFull = place.offset + frame.bytes.length > this.#sizeOf(place.segment);
    if (isFull && place.offset > segmentHeaderBytes) {
      place = await this.#nextSegment(active);
      frame = this.#encode(content, place);
    }
    const { file, header } = place.segment;
    await this.#space.retrying(() => file.writeDurably(place.offset, frame.bytes));
    if (header.sequence !== active.segment.header.sequence) {
      this.#index.beginSegment(header.sequence);
    }
    frame.replay(this.#index, place.offset);
    const { checksum } = frame;
    this.#active = { ...place, offset: place.offset + frame.bytes.length, checksum };
    this.#laterHardState = undefined;
    this.#metrics.increment('raft.wal.frames');
    this.#metrics.increment('raft.wal.bytes', frame.bytes.length);
    this.#prepareAhead(this.#active);
  }

  #sizeOf({ header }: Segment): number {
    // The first release did not record the size.
    const fileBytes = (this.#options.nextSegmentBytes && header.fileBytes) || this.#segmentBytes;
    return Math.min(fileBytes, this.#segmentBytes);
  }

  #encode(content: FrameContent, place: WritePosition): ReturnType<BatchEncoder['encode']> {
    return this.#encoder.encode(
      content,
      {
        tag: place.segment.header.tag,
        previousChecksum: place.checksum,
        isFirst: place.offset === segmentHeaderBytes,
      },
      this.#index,
    );
  }

  async #nextSegment(active: WritePosition): Promise<WritePosition> {
    // If the segment could not be created ahead of time, try again: a full disk may have free space
    // by now.
    const segment = (await this.#prepared) ?? (await this.#createAfter(active));
    this.#prepared = undefined;
    return { segment, offset: segmentHeaderBytes, checksum: active.checksum };
  }

  /** Starts creating the next segment in the background once the present one is half full. */
  #prepareAhead(active: WritePosition): void {
    if (this.#prepared !== undefined || active.offset < this.#sizeOf(active.segment) / 2) return;
    this.#prepared = this.#createAfter(active).catch(() => undefined);
  }

  #createAfter({ segment }: WritePosition): Promise<Segment> {
    return this.#space.retrying(() => this.#files.create(segment.header.sequence + 1));
  }

  async #release(): Promise<void> {
    await this.#files.closeAll();
    await this.#lock?.release();
    this.#lock = undefined;
  }
}

async function lockDirectory(disk: Disk, path: string): Promise<DiskLock> {
  try {
    return await disk.lock(path);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'LOCKED')) throw error;
    const reason = error.message.replace('[LOCKED] ', '');
    const message = reason.includes(path) ? reason : `${path}: ${reason}`;
    throw new RaftError('STORAGE_LOCKED', message, { cause: error });
  }
}

/**
 * The error for entry data that is not a `Uint8Array`. A third-party transport may deliver any
 * value, which would otherwise be stored as zeros.
 */
function notBytes(data: unknown, index: number): RaftError {
  const message = `the data of entry ${index} must be a Uint8Array; it is ${nameOf(data)}`;
  return new RaftError('REFUSED', message);
}

function storageFailure(directory: string, error: unknown): RaftError {
  if (isRaftError(error, 'STORAGE_FAILED')) return error;
  const reason = error instanceof Error ? error.message : String(error);
  return new RaftError('STORAGE_FAILED', `${directory}: ${reason}`, { cause: error });
}
