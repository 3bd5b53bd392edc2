import { realpath } from 'node:fs/promises';
import { type CancelSignal, type Disk, type DiskLock, nodeDisk } from '@konsul/runtime';

/** A reload or a bundler gives one process several copies of this module, which must share the table. */
const HOLDERS = Symbol.for('konsul.cluster.directories');

/** The real path of each directory that this process holds, with the signal of its cluster's `close`. */
function holders(): Map<string, CancelSignal> {
  const shared = globalThis as { [HOLDERS]?: Map<string, CancelSignal> };
  shared[HOLDERS] ??= new Map();
  return shared[HOLDERS];
}

/**
 * Locks a directory for a cluster. Only the real disk is noted, because the members of a simulation
 * share a process.
 */
export async function takeLock(disk: Disk, path: string, closing: CancelSignal): Promise<DiskLock> {
  if (disk !== nodeDisk) return disk.lock(`${path}/lock`);
  const key = await realpath(path);
  const lock = await disk.lock(`${path}/lock`);
  holders().set(key, closing);
  return {
    release() {
      if (holders().get(key) === closing) holders().delete(key);
      return lock.release();
    },
  };
}

/** Whether a cluster of this process holds the directory and is not closing, so that no wait can help. */
export async function staysLocked(disk: Disk, path: string): Promise<boolean> {
  if (disk !== nodeDisk) return false;
  const key = await realpath(path).catch(() => path);
  return holders().get(key)?.aborted === false;
}
