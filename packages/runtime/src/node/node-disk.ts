import { constants, fdatasync, fsync } from 'node:fs';
import {
  chmod,
  type FileHandle,
  mkdir,
  open,
  readdir,
  readFile,
  rename,
  rm,
  stat,
  statfs,
} from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { isError } from '../core/is-error.js';
import type { Disk, DiskFile, DiskLock, OpenOptions } from '../disk.js';
import { disposable } from '../disposable.js';
import { lockFile } from './lock-file.js';
import { throughFile } from './through-file.js';

/**
 * Whether a write with O_DSYNC is as durable as `sync`. Other systems lack this flag, or leave the
 * bytes in the drive's own cache.
 */
const writesThrough = process.platform === 'linux';

/**
 * Yarn's Plug'n'Play replaces file handles with its own, which cannot sync. Elsewhere the handle's
 * method is better, because `close` waits for it.
 */
function flush(handle: FileHandle, method: 'sync' | 'datasync'): Promise<void> {
  if (process.versions['pnp'] === undefined) return handle[method]();
  return promisify(method === 'sync' ? fsync : fdatasync)(handle.fd);
}

const fileSystem: Omit<Disk, 'open'> = {
  readFile: (path) => readFile(path),
  async list(directory: string): Promise<string[]> {
    try {
      return (await readdir(directory)).sort();
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return [];
      throw error;
    }
  },
  makeDirectory: (directory) => makeDirectory(resolve(directory)),
  rename,
  remove: (path) => rm(path, { force: true }),
  syncDirectory,
  lock: (path): Promise<DiskLock> => lockFile(path),
  async freeBytes(directory: string): Promise<number> {
    return freeBytesOf(await statfs(directory));
  },
  makeSecret,
};

/**
 * The free bytes in a result of `statfs`. Blocks count in `frsize`, or in `bsize` on a file system
 * that leaves it out. ramfs reports no blocks at all, which gives `Infinity`.
 */
export function freeBytesOf(stats: {
  readonly blocks: number;
  readonly bavail: number;
  readonly bsize: number;
  readonly frsize?: number;
}): number {
  return stats.blocks === 0 ? Infinity : stats.bavail * (stats.frsize || stats.bsize);
}

export interface NodeDiskOptions {
  /**
   * If true, durable writes of up to 768 bytes are done synchronously on the event loop, as long as
   * recent writes took at most 1 ms on average; only on Linux. This speeds up a log with few
   * concurrent writers, but a hanging disk then blocks the whole process. Default false.
   */
  readonly waitsForSmallWrites?: boolean;
}

/** The machine's file system, with options. */
export function createNodeDisk(options: NodeDiskOptions = {}): Disk {
  const { waitsForSmallWrites = false } = options;
  return { ...fileSystem, open: (path, how) => openFile(path, how ?? {}, waitsForSmallWrites) };
}

/** The machine's file system with default options. */
export const nodeDisk: Disk = createNodeDisk();

async function openFile(
  path: string,
  { create = false, forDurableWrites = false, isSecret = false, isReadOnly = false }: OpenOptions,
  waitsForSmallWrites: boolean,
): Promise<DiskFile> {
  const isThrough = forDurableWrites && writesThrough;
  const flags = (create ? constants.O_CREAT : 0) | (isThrough ? constants.O_DSYNC : 0);
  const access = isReadOnly ? constants.O_RDONLY : constants.O_RDWR;
  const handle = await open(path, access | flags, isSecret ? 0o600 : 0o640);
  const file = nodeFile(handle);
  return disposable(isThrough ? throughFile(file, handle, { waitsForSmallWrites }) : file);
}

async function makeSecret(directory: string): Promise<void> {
  for (const entry of await readdir(directory, { withFileTypes: true }).catch(() => [])) {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) await makeSecret(path);
    // The file may belong to another user, or lie on a file system without modes.
    else if (entry.isFile()) await chmod(path, 0o600).catch(() => undefined);
  }
}

/**
 * Creates missing parent directories one by one, each durable before the next is created in it. If
 * the process is killed, only the last directory may not be durable; the next call syncs it again.
 */
async function makeDirectory(path: string): Promise<void> {
  const above = dirname(path);
  const wasThere = await stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
  if (!wasThere) {
    if (above !== path) await makeDirectory(above);
    // Do not use the option `recursive`: with it, Node's `mkdir` never returns in a place such as
    // /proc.
    await mkdir(path, { mode: 0o750 }).catch((error: unknown) => takeDirectory(path, error));
  }
  try {
    await syncDirectory(above);
  } catch (error) {
    // Ignore EACCES on the parent if the directory already existed: somebody else created the
    // directory for this process, which may lack permission to read the parent.
    if (!wasThere || !hasCode(error, 'EACCES')) throw error;
  }
}

/**
 * Handles an error of `mkdir`: ignores it if another process has created the directory meanwhile,
 * and rethrows it otherwise.
 */
async function takeDirectory(path: string, error: unknown): Promise<void> {
  if (!hasCode(error, 'EEXIST') || !(await stat(path)).isDirectory()) throw error;
}

async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    // Windows refuses to flush a directory, with EPERM. NTFS keeps the names in its own journal.
    if (process.platform !== 'win32') await flush(handle, 'sync');
  } finally {
    await handle.close();
  }
}

function nodeFile(handle: FileHandle): DiskFile {
  const write: DiskFile['write'] = async (position, bytes) => {
    let written = 0;
    while (written < bytes.length) {
      const { bytesWritten } = await handle.write(
        bytes,
        written,
        bytes.length - written,
        position + written,
      );
      written += bytesWritten;
    }
  };
  return {
    async size(): Promise<number> {
      return (await handle.stat()).size;
    },
    async read(position, lengthBytes): Promise<Uint8Array> {
      const buffer = Buffer.allocUnsafe(lengthBytes);
      let filled = 0;
      while (filled < lengthBytes) {
        const { bytesRead } = await handle.read(
          buffer,
          filled,
          lengthBytes - filled,
          position + filled,
        );
        if (bytesRead === 0) break;
        filled += bytesRead;
      }
      return buffer.subarray(0, filled);
    },
    write,
    truncate: (sizeBytes) => handle.truncate(sizeBytes),
    sync: () => flush(handle, 'datasync'),
    async writeDurably(position, bytes): Promise<void> {
      await write(position, bytes);
      await flush(handle, 'datasync');
    },
    close: () => handle.close(),
  };
}

function hasCode(error: unknown, code: string): boolean {
  return isError(error) && 'code' in error && error.code === code;
}
