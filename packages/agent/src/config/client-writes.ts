import {
  type Cancel,
  type Clock,
  type Disk,
  type DiskFile,
  type DiskLock,
  errorCodesOf,
  isNoSpace,
} from '@konsul/runtime/internal';

const RETRY_INTERVAL_MS = 2000;
/** The disk counts as full until a file of this size fits. */
const PROBE_BYTES = 64 * 1024;
const PROBE_FILE = 'space-check';

type Write = () => Promise<unknown>;

export interface ClientWritesOptions {
  readonly path: string;
  readonly disk: Disk;
  readonly clock: Clock;
  /** Raised while the agent waits for space. */
  readonly condition: { raise(evidence: unknown): void; clear(): void };
  /** Takes the directory's lock. An error for lack of space means that nobody holds it. */
  readonly lock: () => Promise<DiskLock>;
  /** A hash of the files that the agent reads at its start. */
  readonly digest: () => Promise<string>;
}

/**
 * Lets a client agent run on a full disk, where even the lock of its data directory may not fit.
 *
 * All changes of the directory pass through {@link guard}, and none happens without the lock. Each
 * tries to take the lock first, and otherwise fails as it would on a full disk. A late lock counts
 * only if the files are as they were when the agent read them.
 */
export class ClientWrites {
  /** Resolves with the reason if another process has taken the directory. Nothing is written then. */
  readonly lost: Promise<Error>;
  readonly #options: ClientWritesOptions;
  /** Changes that precede all others, in this order: the identity, and then the folders. */
  readonly #foundations = new Map<string, Write>();
  readonly #postponed = new Map<string, Write>();
  #lock: DiskLock | undefined;
  #digest: string | undefined;
  #preparing: Promise<void> | undefined;
  #retrying: Promise<void> | undefined;
  #cancelRetry: Cancel | undefined;
  #isStarting = true;
  #isWaiting = false;
  /** Why nothing may be written any more. */
  #end: Error | undefined;
  #onLost: (reason: Error) => void = () => undefined;

  constructor(options: ClientWritesOptions) {
    this.#options = options;
    this.lost = new Promise((resolve) => {
      this.#onLost = resolve;
    });
  }

  /** Whether the agent has found the disk full, and has not seen space since. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** Takes the lock if there is space for it. Call this before reading any file. */
  async open(): Promise<void> {
    try {
      this.#lock = await this.#options.lock();
    } catch (error) {
      if (!isNoSpace(error)) throw error;
      this.#digest = await this.#options.digest();
      this.#waitForSpace(error);
    }
  }

  /** Ends the start. After it, each part reports its own failed writes. */
  started(): void {
    this.#isStarting = false;
  }

  /** Makes a change that others depend on: at once if possible, and else before the next one. */
  async ensure(key: string, write: Write): Promise<void> {
    if (this.#end !== undefined) throw this.#end;
    if (this.#lock !== undefined && this.#foundations.size === 0) {
      try {
        await write();
        return;
      } catch (error) {
        if (!isNoSpace(error)) throw error;
        this.#waitForSpace(error);
      }
    }
    this.#foundations.set(key, write);
  }

  /** Repeats a write that has failed for lack of space. It replaces an earlier one with this key. */
  repeat(key: string, error: unknown, write: Write): void {
    this.#postponed.set(key, write);
    this.#waitForSpace(error);
  }

  /** A view of `disk` that changes nothing without the lock. */
  guard(disk: Disk): Disk {
    return {
      readFile: (path) => disk.readFile(path),
      list: (directory) => disk.list(directory),
      syncDirectory: (directory) => disk.syncDirectory(directory),
      ...(disk.freeBytes && { freeBytes: disk.freeBytes.bind(disk) }),
      makeDirectory: (directory) => this.ensure(directory, () => disk.makeDirectory(directory)),
      open: async (path, options) => {
        if (options?.isReadOnly === true) return await disk.open(path, options);
        const file = await this.#change(() => disk.open(path, options));
        return this.#isStarting ? this.#watched(file) : file;
      },
      rename: (from, to) => this.#change(() => disk.rename(from, to)),
      remove: (path) => this.#change(() => disk.remove(path)),
      lock: (path) => this.#change(() => disk.lock(path)),
    };
  }

  /** Tries the waiting writes once more, and unlocks the directory. */
  async release(): Promise<void> {
    await this.#retrying;
    if (this.#postponed.size + this.#foundations.size > 0)
      await this.#writeWaiting().catch(() => undefined);
    this.#end ??= new Error(`data_dir "${this.#options.path}" is closed`);
    this.#cancelRetry?.();
    await this.#retrying;
    await this.#preparing?.catch(() => undefined);
    await this.#lock?.release();
  }

  async #change<Result>(change: () => Promise<Result>): Promise<Result> {
    if (this.#lock === undefined || this.#foundations.size > 0) await this.#prepare();
    if (this.#end !== undefined) throw this.#end;
    return await this.#watch(change());
  }

  /** The lock may just fit, and the first files then do not. */
  #watch<Result>(change: Promise<Result>): Promise<Result> {
    if (!this.#isStarting) return change;
    return change.catch((error: unknown) => {
      if (isNoSpace(error)) this.#waitForSpace(error);
      throw error;
    });
  }

  #watched(file: DiskFile): DiskFile {
    return {
      size: () => file.size(),
      read: (position, lengthBytes) => file.read(position, lengthBytes),
      write: (position, bytes) => this.#watch(file.write(position, bytes)),
      writeDurably: (position, bytes) => this.#watch(file.writeDurably(position, bytes)),
      truncate: (sizeBytes) => file.truncate(sizeBytes),
      sync: () => this.#watch(file.sync()),
      close: () => file.close(),
    };
  }

  #prepare(): Promise<void> {
    if (this.#end !== undefined) return Promise.reject(this.#end);
    this.#preparing ??= this.#lockAndFound().finally(() => {
      this.#preparing = undefined;
    });
    return this.#preparing;
  }

  async #lockAndFound(): Promise<void> {
    this.#lock ??= await this.#lockLate();
    for (const [key, write] of this.#foundations) {
      await write();
      this.#foundations.delete(key);
    }
  }

  async #lockLate(): Promise<DiskLock> {
    const lock = await this.#options.lock().catch((error: unknown) => {
      if (!errorCodesOf(error).includes('LOCKED')) throw error;
      throw this.#lose('was locked by another process', error);
    });
    try {
      if ((await this.#options.digest()) === this.#digest) return lock;
      throw this.#lose('was changed by another process');
    } catch (error) {
      await lock.release();
      throw error;
    }
  }

  #lose(event: string, cause?: unknown): Error {
    const text = `data_dir "${this.#options.path}" ${event} while this agent waited for space`;
    this.#end = new Error(`${text}; this agent has written nothing there`, { cause });
    this.#onLost(this.#end);
    return this.#end;
  }

  #waitForSpace(error: unknown): void {
    if (this.#end !== undefined) return;
    const { clock, condition } = this.#options;
    this.#isWaiting = true;
    condition.raise(error);
    this.#cancelRetry ??= clock.schedule(clock.nowMs() + RETRY_INTERVAL_MS, () => {
      this.#retrying = this.#retry();
    });
  }

  async #retry(): Promise<void> {
    try {
      await this.#writeWaiting();
      await this.#probe();
      // A write may have failed meanwhile.
      while (this.#postponed.size > 0) await this.#writeWaiting();
      this.#cancelRetry = undefined;
      this.#isWaiting = false;
      this.#options.condition.clear();
    } catch (error) {
      this.#cancelRetry = undefined;
      this.#waitForSpace(error);
    }
  }

  async #writeWaiting(): Promise<void> {
    await this.#prepare();
    for (const [key, write] of this.#postponed) {
      await write();
      if (this.#postponed.get(key) === write) this.#postponed.delete(key);
    }
  }

  /** Only a write shows a quota, or a lack of inodes. */
  async #probe(): Promise<void> {
    const { disk } = this.#options;
    const path = `${this.#options.path}/${PROBE_FILE}`;
    const file = await disk.open(path, { create: true });
    try {
      await file.writeDurably(0, new Uint8Array(PROBE_BYTES));
    } finally {
      await file.close().finally(() => disk.remove(path));
    }
  }
}
