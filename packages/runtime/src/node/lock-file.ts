import { randomUUID } from 'node:crypto';
import { link, readFile, rm, writeFile } from 'node:fs/promises';
import type { DiskLock } from '../disk.js';

/**
 * The content of a lock file: the process that holds the lock. The start time distinguishes it from
 * a later process with the same id.
 */
interface Holder {
  readonly pid: number;
  readonly startedAtTicks: string;
}

const ATTEMPT_COUNT = 3;

/**
 * Creates a lock file. If the file belongs to a process that no longer exists, replaces it. Rejects
 * with code `LOCKED` if a running process holds it.
 *
 * @remarks The content is written under another name, which is then linked to `path`. So nobody can
 * read a lock file whose content is incomplete.
 */
export async function lockFile(path: string): Promise<DiskLock> {
  const { startedAtTicks } = await processStatus(process.pid);
  const holder: Holder = { pid: process.pid, startedAtTicks };
  const candidate = `${path}.${randomUUID()}`;
  await writeFile(candidate, JSON.stringify(holder), { flag: 'wx', mode: 0o640 });
  try {
    for (let attempt = 0; attempt < ATTEMPT_COUNT; attempt += 1) {
      if (await tookName(candidate, path)) return createLock(path);
      const current = await readHolder(path);
      if (current === 'none') continue;
      if (current !== 'unclear' && (await isRunning(current))) throw lockedError(path, current.pid);
      await removeStale({ path, dead: current, candidate });
    }
  } finally {
    await rm(candidate, { force: true });
  }
  throw lockedError(path, undefined);
}

function createLock(path: string): DiskLock {
  let isReleased = false;
  return {
    async release(): Promise<void> {
      // Do nothing after the first release: the file may already be the lock of another process.
      if (isReleased) return;
      isReleased = true;
      await rm(path, { force: true });
    },
  };
}

/** Links a file to the path of the lock. @returns false if the path exists already. */
async function tookName(candidate: string, path: string): Promise<boolean> {
  try {
    await link(candidate, path);
    return true;
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    throw error;
  }
}

/**
 * Removes the lock file of a dead process. A second lock file, the guard, lets only one process do
 * so at a time, and that process checks the holder again first. Otherwise a slow process could
 * remove the lock that another one has just taken.
 */
async function removeStale({ path, dead, candidate }: StaleLock): Promise<void> {
  const guard = `${path}.takeover`;
  if (!(await tookName(candidate, guard))) {
    const guardian = await readHolder(guard);
    if (guardian === 'none') return;
    if (guardian !== 'unclear' && (await isRunning(guardian)))
      throw lockedError(path, guardian.pid);
    // The process that holds the guard has died as well. Remove the guard; the caller then tries
    // again.
    await rm(guard, { force: true });
    return;
  }
  try {
    const current = await readHolder(path);
    if (isSameHolder(current, dead)) await rm(path, { force: true });
  } finally {
    await rm(guard, { force: true });
  }
}

function isSameHolder(left: Holder | string, right: Holder | string): boolean {
  if (typeof left === 'string' || typeof right === 'string') return left === right;
  return left.pid === right.pid && left.startedAtTicks === right.startedAtTicks;
}

interface StaleLock {
  readonly path: string;
  /** The holder that was found dead, or `unclear` if the lock file names no process. */
  readonly dead: Holder | 'unclear';
  /**
   * A temporary file with this process's id, which becomes the lock file when it is hard-linked to
   * the lock's path.
   */
  readonly candidate: string;
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}

function lockedError(path: string, pid: number | undefined): Error {
  const holder = pid === undefined ? 'another process' : `process ${pid}`;
  return Object.assign(new Error(`[LOCKED] ${path} is held by ${holder}`), { code: 'LOCKED' });
}

/**
 * The process that holds a lock file. `unclear`: the file names none. `none`: the file does not
 * exist.
 */
async function readHolder(path: string): Promise<Holder | 'unclear' | 'none'> {
  let text: string;
  try {
    text = await readFile(path, 'utf8');
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return 'none';
    throw error;
  }
  try {
    const holder = JSON.parse(text) as Partial<Holder>;
    return typeof holder.pid === 'number'
      ? { pid: holder.pid, startedAtTicks: String(holder.startedAtTicks ?? '') }
      : 'unclear';
  } catch {
    return 'unclear';
  }
}

async function isRunning(holder: Holder): Promise<boolean> {
  try {
    process.kill(holder.pid, 0);
  } catch (error) {
    // EPERM: the process runs, but belongs to another user.
    return hasCode(error, 'EPERM');
  }
  const { isDead, startedAtTicks } = await processStatus(holder.pid);
  if (isDead) return false;
  const isSame = startedAtTicks === holder.startedAtTicks;
  return isSame || startedAtTicks === '' || holder.startedAtTicks === '';
}

interface ProcessStatus {
  /**
   * Whether the process has ended but is still listed, as a zombie. In a container, its parent may
   * never reap it.
   */
  readonly isDead: boolean;
  readonly startedAtTicks: string;
}

/**
 * Reads the state, thread count and start time of a process from /proc/PID/stat (fields 3, 20 and
 * 22). On systems without this file, the process counts as running since an unknown time.
 */
async function processStatus(pid: number): Promise<ProcessStatus> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => '');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, threadCount, startedAtTicks = ''] = [fields[0], fields[17], fields[19]];
  // The zombie state only describes the first thread, so also check the number of threads: another
  // one may still be stuck in a write to the disk.
  return { isDead: state === 'Z' && Number(threadCount) <= 1, startedAtTicks };
}
