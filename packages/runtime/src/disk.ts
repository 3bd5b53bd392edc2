/**
 * The part of a file system that a durable log needs.
 *
 * Every implementation keeps these rules, and every caller may rely on them:
 *
 * 1. Written bytes survive a crash only after a later `sync` of the file resolved, or after the
 *    `writeDurably` that wrote them resolved.
 * 2. A created, renamed or removed name survives a crash only after `syncDirectory` of its directory
 *    resolved.
 * 3. Without these calls a crash may keep all, some or none of the changes, and any part of a write.
 * 4. After `write`, `sync` or `writeDurably` failed, the file is lost for writing: never retry. Only a
 *    `writeDurably` that failed for lack of space may be repeated, with the same bytes and position.
 * 5. Content that a dead process or a failed sync left can be read, but may not be durable. Write and
 *    sync it again, names included, before relying on it.
 */
export interface Disk {
  /** Opens a file for reading and writing. With `create`, makes the file if it is missing. */
  open(path: string, options?: OpenOptions): Promise<DiskFile>;
  /** Reads a whole file. Rejects with code ENOENT when it is missing. */
  readFile(path: string): Promise<Uint8Array>;
  /** The names in a directory, sorted; empty when the directory is missing. */
  list(directory: string): Promise<string[]>;
  /** Makes a directory, with missing parents. All of them are durable when the promise resolves. */
  makeDirectory(directory: string): Promise<void>;
  rename(from: string, to: string): Promise<void>;
  /** Removes a file; has no effect when it is missing. */
  remove(path: string): Promise<void>;
  syncDirectory(directory: string): Promise<void>;
  /**
   * Locks a path against other processes of this machine, also in other containers, until the lock
   * is released, or the process or worker thread that took it has ended. Does not wait for a lock that
   * is held.
   *
   * @throws an Error with code `LOCKED` if the lock is held. It names the holder's process id, if
   * known. The machine's disk says so even if it is full.
   */
  lock(path: string): Promise<DiskLock>;
  /**
   * The space that is left for the files of a directory; infinite if its file system reports no size.
   * Optional, for disks that know it.
   */
  freeBytes?(directory: string): Promise<number>;
  /**
   * Gives the files below a directory the mode 0600, as far as this process may change them.
   * Optional, for disks that have modes.
   */
  makeSecret?(directory: string): Promise<void>;
}

export interface OpenOptions {
  /** Create the file if it is missing. Default false. */
  readonly create?: boolean;
  /**
   * Whether most writes will use `writeDurably`. On some systems writing and syncing is then one
   * step; the results are the same. Default false.
   */
  readonly forDurableWrites?: boolean;
  /** Give a new file the mode 0600, so that only its owner may read it. Default false: 0640. */
  readonly isSecret?: boolean;
  /** The caller only reads, so the file may be protected against writing. Default false. */
  readonly isReadOnly?: boolean;
}

export interface DiskFile {
  size(): Promise<number>;
  /** Reads `lengthBytes` from `position`. The result is shorter only at the end of the file. */
  read(position: number, lengthBytes: number): Promise<Uint8Array>;
  /** Writes all of `bytes` at `position`, and lengthens the file if necessary. */
  write(position: number, bytes: Uint8Array): Promise<void>;
  truncate(sizeBytes: number): Promise<void>;
  /** Resolves when everything that was written before this call is durable. */
  sync(): Promise<void>;
  /**
   * Writes all of `bytes` at `position` and resolves when these bytes are durable. Earlier writes
   * may still not be durable. This is faster than `write` and `sync` if the file was opened with
   * `forDurableWrites` and does not grow.
   */
  writeDurably(position: number, bytes: Uint8Array): Promise<void>;
  close(): Promise<void>;
}

export interface DiskLock {
  release(): Promise<void>;
}

/** Replaces a file. A crash leaves either the old content or the new one, never a mixture. */
export async function writeFileAtomically(
  disk: Disk,
  directory: string,
  name: string,
  bytes: Uint8Array,
  options: Pick<OpenOptions, 'isSecret'> = {},
): Promise<void> {
  const temporary = `${directory}/${name}.new`;
  const file = await disk.open(temporary, { ...options, create: true });
  try {
    await file.truncate(0);
    await file.write(0, bytes);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.rename(temporary, `${directory}/${name}`);
  await disk.syncDirectory(directory);
}
