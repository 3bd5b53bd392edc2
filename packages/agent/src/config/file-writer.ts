import { type Disk, isNoSpace, writeFileAtomically } from '@konsul/runtime/internal';

/** The new state of one file. */
export interface FileChange {
  readonly path: string;
  /** The new content; undefined: remove the file. */
  readonly bytes: Uint8Array | undefined;
  /** Paths whose earlier changes must be on disk first. If one has failed, this change fails, too. */
  readonly after: readonly string[];
  /** Whether it may be written beside its neighbours in the queue that allow it, too. Default false. */
  readonly isUnordered?: boolean;
}

/** Files that are written at the same time share the commits of the file system's journal. */
const UNORDERED_COUNT_MAX = 32;

interface Waiter {
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

interface Queued {
  readonly change: FileChange;
  readonly waiters: Waiter[];
}

/**
 * Writes files one after the other. If several contents wait for the same file, only the last one
 * is written.
 */
export class FileWriter {
  readonly #disk: Disk;
  readonly #pending = new Map<string, Queued>();
  readonly #failed = new Map<string, { readonly change: FileChange; readonly error: unknown }>();
  #writing: Promise<void> | undefined;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** The error of a change that is still not on disk; undefined: there is none. */
  get failure(): unknown {
    return this.#failed.values().next().value?.error;
  }

  replace(change: FileChange): Promise<void> {
    const { path, after } = change;
    const waiters = this.#pending.get(path)?.waiters ?? [];
    // Go to the end of the queue, behind the changes that must come first.
    if (after.length > 0) this.#pending.delete(path);
    this.#pending.set(path, { change, waiters });
    const isDone = new Promise<void>((resolve, reject) => waiters.push({ resolve, reject }));
    this.#writing ??= this.#writeAll();
    return isDone;
  }

  /** Repeats the failed changes. Never rejects. */
  async retry(): Promise<void> {
    const changes = Array.from(this.#failed.values(), ({ change }) => change);
    const newest = changes.filter(({ path }) => !this.#pending.has(path));
    await Promise.allSettled(newest.map((change) => this.replace(change)));
  }

  /** Like {@link retry}, but rejects if the disk is still full. */
  async retryWithSpace(): Promise<void> {
    await this.retry();
    if (isNoSpace(this.failure)) throw this.failure;
  }

  async settled(): Promise<void> {
    await this.#writing;
  }

  async #writeAll(): Promise<void> {
    while (this.#pending.size > 0) {
      await Promise.all(this.#takeNext().map((queued) => this.#writeAndAnswer(queued)));
    }
    this.#writing = undefined;
  }

  #takeNext(): readonly Queued[] {
    const taken: Queued[] = [];
    for (const [path, queued] of this.#pending) {
      const { isUnordered = false } = queued.change;
      if (!isUnordered && taken.length > 0) break;
      this.#pending.delete(path);
      taken.push(queued);
      if (!isUnordered || taken.length === UNORDERED_COUNT_MAX) break;
    }
    return taken;
  }

  async #writeAndAnswer({ change, waiters }: Queued): Promise<void> {
    this.#failed.delete(change.path);
    try {
      await this.#write(change);
      for (const { resolve } of waiters) resolve();
    } catch (error) {
      this.#failed.set(change.path, { change, error });
      for (const { reject } of waiters) reject(error);
    }
  }

  async #write({ path, bytes, after }: FileChange): Promise<void> {
    const blocker = after.find((other) => this.#failed.has(other));
    if (blocker !== undefined) throw this.#failed.get(blocker)?.error;
    const slash = path.lastIndexOf('/');
    const directory = path.slice(0, slash);
    if (bytes !== undefined) {
      // Registrations hold tokens, and the passwords of checks.
      const name = path.slice(slash + 1);
      await writeFileAtomically(this.#disk, directory, name, bytes, { isSecret: true });
      return;
    }
    await this.#disk.remove(path);
    await this.#disk.syncDirectory(directory);
  }
}
