import { type DiskFile, randomBelow } from '@konsul/runtime/internal';
import { type DiskOperation, diskError } from './disk-faults.js';
import type { DiskInode } from './disk-inode.js';
import type { DiskState } from './disk-state.js';
import type { ContentChange } from './disk-write-merge.js';

/** A requested sync. */
export interface SyncRequest {
  readonly operation: 'sync' | 'syncDirectory';
  readonly path: string;
  /**
   * Called when the sync starts, to note the changes so far.
   * @returns a function that makes these changes durable.
   */
  readonly begin: () => () => void;
  readonly onFailure?: () => void;
  /** Whether the session traces the result. Calls of `node:fs` trace their own. */
  readonly isTraced?: boolean;
}

/** The parts of the process and its disk that an open file needs. */
export interface FileSession {
  readonly state: DiskState;
  /** Whether the disk has no room for that many more bytes. */
  isFull(addedBytes: number): boolean;
  /** Throws if a fault was injected for this operation. */
  failIfInjected(operation: DiskOperation, path: string): void;
  /** Runs the action, and settles the promise after the latency unless the process has died. */
  perform<T>(kind: 'read' | 'write', action: () => T): Promise<T>;
  performSync(request: SyncRequest): Promise<void>;
}

/** An open file of a virtual disk. */
export class VirtualFile implements DiskFile {
  readonly #session: FileSession;
  readonly #inode: DiskInode;
  readonly #path: string;
  #isClosed = false;

  constructor(session: FileSession, inode: DiskInode, path: string) {
    this.#session = session;
    this.#inode = inode;
    this.#path = path;
  }

  size(): Promise<number> {
    return this.#perform('read', () => this.#inode.sizeBytes);
  }

  read(position: number, lengthBytes: number): Promise<Uint8Array> {
    return this.#perform('read', () => {
      this.#session.failIfInjected('read', this.#path);
      return this.#inode.read(position, lengthBytes);
    });
  }

  async write(position: number, bytes: Uint8Array): Promise<void> {
    await this.#perform('write', () => writeInode(this.#target(), position, bytes));
  }

  truncate(sizeBytes: number): Promise<void> {
    return this.#perform('write', () => truncateInode(this.#target(), sizeBytes));
  }

  sync(): Promise<void> {
    return this.#sync(() => this.#inode.beginSync());
  }

  async writeDurably(position: number, bytes: Uint8Array): Promise<void> {
    const complete = await this.#perform('write', () =>
      this.#inode.beginSyncOf(writeInode(this.#target(), position, bytes)),
    );
    await this.#sync(() => complete);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #target(): FileTarget {
    return { session: this.#session, inode: this.#inode, path: this.#path };
  }

  #sync(begin: () => () => void): Promise<void> {
    if (this.#isClosed) return Promise.reject(diskError('EBADF', 'sync', this.#path));
    return this.#session.performSync({
      operation: 'sync',
      path: this.#path,
      begin,
      isTraced: true,
      onFailure: () => this.#inode.loseUnsynced(),
    });
  }

  #perform<T>(kind: 'read' | 'write', action: () => T): Promise<T> {
    return this.#session.perform(kind, () => {
      if (this.#isClosed) throw diskError('EBADF', kind, this.#path);
      return action();
    });
  }
}

/** A file to change, with the disk whose faults and capacity apply. */
export interface FileTarget {
  readonly session: FileSession;
  readonly inode: DiskInode;
  readonly path: string;
}

export function writeInode(file: FileTarget, position: number, bytes: Uint8Array): ContentChange {
  const { session, inode, path } = file;
  const growthCode = failureToGrow(file, position + bytes.length);
  const code = session.state.faults.next('write', path) ?? growthCode;
  if (code === undefined) return inode.write(position, bytes);
  // Model a failed write: a random prefix of the bytes is still written, or none if the disk is
  // full.
  const { rng } = session.state.options;
  const doneBytes = growthCode === undefined ? randomBelow(rng, bytes.length + 1) : 0;
  inode.write(position, bytes.subarray(0, doneBytes));
  throw diskError(code, 'write', path);
}

export function truncateInode(file: FileTarget, sizeBytes: number): void {
  file.session.failIfInjected('truncate', file.path);
  const code = failureToGrow(file, sizeBytes);
  if (code !== undefined) throw diskError(code, 'truncate', file.path);
  file.inode.truncate(sizeBytes);
}

function failureToGrow({ session, inode, path }: FileTarget, toBytes: number): string | undefined {
  const grownBytes = Math.max(0, toBytes - inode.sizeBytes);
  if (session.isFull(grownBytes)) return 'ENOSPC';
  return grownBytes > 0 ? session.state.faults.next('grow', path) : undefined;
}
