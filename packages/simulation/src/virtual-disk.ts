import type { Clock, Disk, DiskFile, DiskLock, OpenOptions } from '@konsul/runtime';
import { firstNames, writeDurably } from './disk-content.js';
import { type DiskFault, diskError } from './disk-faults.js';
import { type DiskImage, imageOf } from './disk-image.js';
import { normalPath } from './disk-names.js';
import { DiskSession } from './disk-session.js';
import { type DiskState, newDiskState, type VirtualDiskOptions } from './disk-state.js';
import { DiskVolume } from './disk-volume.js';
import type { DiskOwner } from './files/file-tree.js';
import type { Undo } from './network-faults.js';

/**
 * A simulated disk that gives exactly the guarantees of {@link Disk} and no more. After a crash,
 * content that was not synced is lost, kept or torn, depending on the seed.
 *
 * Its promises settle at once, or on virtual time if latencies are set. Directories are durable
 * when they are made; file names are not.
 *
 * @remarks After a failed sync the unsynced bytes can still be read but never become durable, as on
 * Linux (Rebello and others, "Can Applications Recover from fsync Failures?", ATC 2020).
 */
export class VirtualDisk implements Disk {
  readonly #state: DiskState;
  #current: DiskSession;

  /**
   * @param image - the files that the disk begins with. Default none.
   * @param owner - set by a world in which a node's `node:fs` uses this disk.
   */
  constructor(options: VirtualDiskOptions, image?: DiskImage, owner?: DiskOwner) {
    const volume = new DiskVolume();
    this.#state = newDiskState(options, volume, firstNames(volume, image, owner));
    this.#current = this.#createSession(options.clock);
  }

  /**
   * The disk as one process sees it. After the next `crash` or `killProcess` its promises never settle.
   *
   * @param trace - gets a line for each sync.
   */
  session(clock?: Clock, trace?: (text: string) => void): Disk {
    return new DiskSession(this.#state, clock ?? this.#state.options.clock, trace);
  }

  /**
   * Models a power failure: the process is dead, its locks are free, and unsynced
   * bytes and names may be lost.
   */
  crash(): void {
    this.#state.names.crash(this.#state.options.rng);
    this.killProcess();
  }

  /**
   * Kills only the process: its locks are freed, and its pending operations never settle. Unlike
   * with `crash`, everything that was written is kept, even if it was not synced.
   */
  killProcess(): void {
    this.#state.incarnation += 1;
    this.#state.locks.clear();
    this.#state.stalledSyncs = [];
    this.#current = this.#createSession(this.#state.options.clock);
  }

  /**
   * Saves all that was written, synced or not, as a snapshot of a frozen file system does. The process
   * goes on. Locks and injected faults are not saved.
   */
  save(): DiskImage {
    return imageOf(this.#state.names);
  }

  /** Makes operations fail until it is undone. */
  inject(fault: DiskFault): Undo {
    return this.#state.faults.inject(fault);
  }

  /**
   * Makes syncs wait until it is undone, even those of later processes. `completeSync`
   * lets them through one by one.
   */
  stallSyncs(): Undo {
    const { stalls } = this.#state;
    const stall = {};
    stalls.add(stall);
    return () => {
      if (!stalls.delete(stall) || stalls.size > 0) return;
      const stalled = this.#state.stalledSyncs;
      this.#state.stalledSyncs = [];
      for (const proceed of stalled) proceed();
    };
  }

  /**
   * Calls `watcher` with the bytes of each write once they are durable: by a sync, or because a crash
   * has kept them whole. A test can so tell what the disk holds at the moment of an answer.
   * A long series of unsynced writes can come joined, and without overwritten bytes.
   */
  watchDurable(watcher: (bytes: Uint8Array) => void): Undo {
    this.#state.volume.watchers.add(watcher);
    return () => void this.#state.volume.watchers.delete(watcher);
  }

  /** Lets the oldest stalled sync through. @returns false when none waits. */
  completeSync(): boolean {
    const proceed = this.#state.stalledSyncs.shift();
    proceed?.();
    return proceed !== undefined;
  }

  /** Flips one bit of a file without any error. @returns false when the file is missing or empty. */
  rot(path: string): boolean {
    return this.#state.names.get(normalPath(path))?.rot(this.#state.options.rng) ?? false;
  }

  open(path: string, options?: OpenOptions): Promise<DiskFile> {
    return this.#current.open(path, options);
  }

  readFile(path: string): Promise<Uint8Array>;
  /**
   * With an encoding, returns the text at once, for a test: no latency or injected fault applies, and the
   * node may be down. A relative path starts at the node's first working directory.
   *
   * @throws an error with the code `ENOENT` if there is no such file.
   */
  readFile(path: string, encoding: 'utf8' | 'latin1' | 'base64' | 'hex'): string;
  readFile(path: string, encoding?: BufferEncoding): Promise<Uint8Array> | string {
    // `paths.map(disk.readFile, disk)` passes a number.
    if (typeof encoding !== 'string') return this.#current.readFile(path);
    const inode = this.#state.names.get(normalPath(path));
    if (inode === undefined) throw diskError('ENOENT', 'open', path);
    return Buffer.from(inode.read(0, inode.sizeBytes)).toString(encoding);
  }

  /**
   * Writes a file and the directories above it at once and durably, for a test.
   *
   * @throws SimulationError `OPTION_INVALID`.
   */
  writeFile(path: string, data: string | Uint8Array): void {
    writeDurably(this.#state, path, data);
  }

  /**
   * Returns the sorted names in a directory at once, for a test.
   *
   * @throws an error with the code `ENOENT` if there is no such directory.
   */
  readdir(directory = '.'): string[] {
    const { names } = this.#state;
    if (!names.hasDirectory(normalPath(directory))) throw diskError('ENOENT', 'scandir', directory);
    return names.list(normalPath(directory));
  }

  list(directory: string): Promise<string[]> {
    return this.#current.list(directory);
  }

  makeDirectory(directory: string): Promise<void> {
    return this.#current.makeDirectory(directory);
  }

  rename(from: string, to: string): Promise<void> {
    return this.#current.rename(from, to);
  }

  remove(path: string): Promise<void> {
    return this.#current.remove(path);
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#current.syncDirectory(directory);
  }

  lock(path: string): Promise<DiskLock> {
    return this.#current.lock(path);
  }

  #createSession(clock: Clock | undefined): DiskSession {
    return new DiskSession(this.#state, clock);
  }
}
