import {
  type Disk,
  type DiskFile,
  type DiskLock,
  isError,
  isNoSpace,
  type Logger,
  type Metrics,
  writeFileAtomically,
} from '@konsul/runtime/internal';
import { isSerfError, SerfError } from '../errors.js';

export interface SnapshotFileOptions {
  readonly disk: Disk;
  readonly path: string;
  /** Whether a lack of space at the start counts as a failed write, and is no error. */
  readonly startsOnFullDisk?: boolean;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Called when writing has failed. Nothing more is appended until `replace` is called. */
  readonly onFailure: () => void;
}

/** A task for the file. */
type Work =
  | { readonly type: 'append'; readonly text: string }
  | { readonly type: 'replace'; readonly text: string }
  | { readonly type: 'sync' };

/**
 * Maximum bytes of text that wait for a slow disk. Beyond this, lines are dropped, which counts as
 * a failed write.
 */
const WAITING_BYTES_MAX = 4 * 1024 * 1024;
/** A larger file cannot be one of our snapshots. */
const FILE_BYTES_MAX = 256 * 1024 * 1024;

/**
 * The file of a snapshot. Tasks run one at a time, in order; lines that arrive meanwhile are
 * written together. A failure is logged, counted and reported. The member continues, because a pool
 * works without a snapshot. But lines may be missing in the file, so nothing is appended until
 * `replace` has rewritten it.
 */
export class SnapshotFile {
  readonly #options: SnapshotFileOptions;
  readonly #directory: string;
  readonly #name: string;
  #lock: DiskLock | undefined;
  #file: DiskFile | undefined;
  #sizeBytes = 0;
  #waiting: Work[] = [];
  #waitingBytes = 0;
  #running: Promise<void> | undefined;
  #isBroken = false;
  #failureCount = 0;
  #failure: unknown;

  constructor(options: SnapshotFileOptions) {
    const path = process.platform === 'win32' ? options.path.replaceAll('\\', '/') : options.path;
    const slash = path.lastIndexOf('/');
    this.#options = options;
    this.#directory = slash === -1 ? '.' : path.slice(0, slash) || '/';
    this.#name = path.slice(slash + 1);
  }

  /**
   * Opens the file, or creates it, and locks it against other members until it is closed.
   *
   * @returns the content.
   * @throws SerfError SNAPSHOT_LOCKED, SNAPSHOT_UNUSABLE.
   */
  async open(): Promise<string> {
    try {
      return await this.#open();
    } catch (error) {
      if (isSerfError(error)) throw error;
      if (hasCode(error, 'LOCKED')) {
        const detail = `snapshot ${this.#path} is in use: ${messageOf(error)}`;
        throw new SerfError('SNAPSHOT_LOCKED', detail, { cause: error });
      }
      throw this.#unusable(`cannot be opened: ${messageOf(error)}`, error);
    }
  }

  /** Waits for all tasks. @throws SerfError SNAPSHOT_UNUSABLE when writing failed. */
  async requireWritten(): Promise<void> {
    await this.settled();
    if (!this.#isBroken || this.#isTolerated(this.#failure)) return;
    throw this.#unusable(`cannot be written: ${messageOf(this.#failure)}`, this.#failure);
  }

  async #open(): Promise<string> {
    const { disk } = this.#options;
    try {
      await this.#takeLock();
      this.#file = await disk.open(this.#path, { create: true });
    } catch (error) {
      if (!this.#isTolerated(error)) throw error;
      if (!(await disk.list(this.#directory)).includes(this.#name)) return '';
      this.#file = await disk.open(this.#path, { isReadOnly: true });
    }
    const file = this.#file;
    const sizeBytes = await file.size();
    if (sizeBytes > FILE_BYTES_MAX) {
      throw this.#unusable(`is not a snapshot: ${sizeBytes} bytes are too many for one`);
    }
    const text = new TextDecoder().decode(await file.read(0, sizeBytes));
    this.#sizeBytes = sizeBytes;
    return text;
  }

  async #takeLock(): Promise<void> {
    const { disk } = this.#options;
    await disk.makeDirectory(this.#directory);
    this.#lock = await disk.lock(`${this.#path}.lock`);
  }

  #isTolerated(error: unknown): boolean {
    return this.#options.startsOnFullDisk === true && isNoSpace(error);
  }

  /**
   * Renames the file, over any that was set aside before. Call `replace` next.
   *
   * @returns the new path; undefined if the file stays for lack of space.
   * @throws SerfError SNAPSHOT_UNUSABLE.
   */
  async setAside(): Promise<string | undefined> {
    const path = `${this.#path}.damaged`;
    if (this.#lock === undefined) return undefined;
    try {
      await this.#options.disk.rename(this.#path, path);
    } catch (error) {
      if (this.#isTolerated(error)) return undefined;
      throw this.#unusable(`is damaged, and cannot be renamed: ${messageOf(error)}`, error);
    }
    return path;
  }

  /** Appends whole lines. */
  append(text: string): void {
    this.#enqueue({ type: 'append', text }, text.length);
  }

  /** Replaces the whole content. */
  replace(text: string): void {
    this.#enqueue({ type: 'replace', text }, text.length);
  }

  /** Makes everything that was written before durable. */
  sync(): void {
    this.#enqueue({ type: 'sync' }, 0);
  }

  /** Finishes all tasks, makes the content durable and closes the file. */
  async close(): Promise<void> {
    try {
      if (this.#lock !== undefined) this.sync();
      await this.settled();
      const file = this.#file;
      this.#file = undefined;
      await file?.close();
    } finally {
      await this.#lock?.release();
      this.#lock = undefined;
    }
  }

  /** Resolves when no task is waiting or running. */
  async settled(): Promise<void> {
    await this.#running;
  }

  get #path(): string {
    return this.#directory === '/' ? `/${this.#name}` : `${this.#directory}/${this.#name}`;
  }

  #unusable(what: string, cause?: unknown): SerfError {
    return new SerfError('SNAPSHOT_UNUSABLE', `snapshot ${this.#path} ${what}`, { cause });
  }

  #enqueue(work: Work, lengthBytes: number): void {
    if (work.type === 'replace') {
      // Drop the waiting writes, because the new content already includes their lines.
      this.#waiting = this.#waiting.filter(({ type }) => type === 'sync');
      this.#waitingBytes = 0;
    }
    if (work.type === 'append' && this.#waitingBytes + lengthBytes > WAITING_BYTES_MAX) {
      this.#onFailure(new Error(`more than ${WAITING_BYTES_MAX} bytes wait for the disk`));
      return;
    }
    this.#waiting.push(work);
    this.#waitingBytes += lengthBytes;
    this.#running ??= this.#runAll();
  }

  async #runAll(): Promise<void> {
    // Wait one microtask, so that all lines of one turn of the event loop are written together.
    await Promise.resolve();
    try {
      while (this.#waiting.length > 0) {
        const works = this.#waiting;
        this.#waiting = [];
        this.#waitingBytes = 0;
        for (const work of merged(works)) await this.#run(work);
      }
    } catch (error) {
      this.#onFailure(error);
    } finally {
      this.#running = undefined;
    }
  }

  #onFailure(error: unknown): void {
    this.#isBroken = true;
    this.#failureCount += 1;
    this.#failure = error;
    this.#waiting = [];
    this.#waitingBytes = 0;
    this.#options.metrics.increment('serf.snapshot.errors');
    this.#options.logger.warn('snapshot was not written', { path: this.#path, error });
    this.#options.onFailure();
  }

  async #run(work: Work): Promise<void> {
    if (this.#isBroken && work.type !== 'replace') return;
    if (work.type === 'append') await this.#append(work.text);
    else if (work.type === 'replace') await this.#replace(work.text);
    else await this.#file?.sync();
  }

  async #append(text: string): Promise<void> {
    const bytes = new TextEncoder().encode(text);
    const position = this.#sizeBytes;
    this.#sizeBytes += bytes.length;
    await this.#file?.write(position, bytes);
  }

  async #replace(text: string): Promise<void> {
    const { disk } = this.#options;
    const failureCount = this.#failureCount;
    const bytes = new TextEncoder().encode(text);
    // Close the old file first: Windows cannot rename over a file that is open.
    const old = this.#file;
    this.#file = undefined;
    await old?.close();
    if (this.#lock === undefined) await this.#takeLock();
    await writeFileAtomically(disk, this.#directory, this.#name, bytes);
    this.#file = await disk.open(this.#path, { create: true });
    this.#sizeBytes = bytes.length;
    // If another write failed meanwhile, the file still counts as broken: the lines of that write
    // should follow the new content, but are missing.
    this.#isBroken = failureCount !== this.#failureCount;
  }
}

/** Combines successive appends into one. */
function merged(works: readonly Work[]): Work[] {
  const result: Work[] = [];
  for (const work of works) {
    const last = result.at(-1);
    if (work.type === 'append' && last?.type === 'append') {
      result[result.length - 1] = { type: 'append', text: last.text + work.text };
    } else {
      result.push(work);
    }
  }
  return result;
}

function messageOf(error: unknown): string {
  return isError(error) ? error.message : String(error);
}

function hasCode(error: unknown, code: string): boolean {
  return isError(error) && 'code' in error && error.code === code;
}
