import { randomUUID } from 'node:crypto';
import { link, readFile, rm, writeFile } from 'node:fs/promises';
import { isError } from '../core/is-error.js';
import type { DiskLock } from '../disk.js';
import { isListening, isSocketName, listenBeside, removeSocket } from './lock-socket.js';
import { hasStartedAfter } from './process-start.js';

/**
 * The content of a lock file: the process that holds the lock. The start time distinguishes it from
 * a later process with the same id. Older releases read and write only these two.
 */
interface Holder {
  readonly pid: number;
  readonly startedAtTicks: string;
  /** The time of day of its start, for systems that have no ticks. */
  readonly startedAtMs: number | undefined;
  /** The name of the holder's socket, which also shows other containers that the holder lives. */
  readonly socket: string | undefined;
}

const ATTEMPT_COUNT = 3;

/**
 * Creates a lock file. If the file belongs to a process that no longer exists, replaces it. Rejects
 * with code `LOCKED` if a running process holds it, in any container of this machine. Processes of
 * other machines that share a network file system are not detected.
 *
 * @remarks The content is written under another name, which is then linked to `path`. So nobody can
 * read a lock file whose content is incomplete.
 */
export async function lockFile(path: string): Promise<DiskLock> {
  const { startedAtTicks } = await processStatus(process.pid);
  const startedAtMs = Math.ceil(performance.timeOrigin);
  const socket = await listenBeside(path);
  try {
    await takeLock(path, { pid: process.pid, startedAtTicks, startedAtMs, socket: socket?.name });
  } catch (error) {
    await socket?.close();
    throw error;
  }
  let isReleased = false;
  return {
    async release(): Promise<void> {
      // Do nothing after the first release: the file may already be the lock of another process.
      if (isReleased) return;
      isReleased = true;
      // Close the socket last. Another process would take over as soon as it is closed, and lose
      // its own lock file to this removal.
      await rm(path, { force: true }).finally(() => socket?.close());
    },
  };
}

async function takeLock(path: string, holder: Holder): Promise<void> {
  const candidate = `${path}.${randomUUID()}`;
  try {
    await writeFile(candidate, JSON.stringify(holder), { flag: 'wx', mode: 0o640 });
    for (let attempt = 0; attempt < ATTEMPT_COUNT; attempt += 1) {
      if (await tookName(candidate, path)) return;
      const current = await readHolder(path);
      if (current === 'none') continue;
      if (current !== 'unclear' && (await isRunning(path, current)))
        throw lockedError(path, current.pid);
      await removeStale({ path, dead: current, candidate });
    }
  } finally {
    await rm(candidate, { force: true });
  }
  throw lockedError(path, undefined);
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
    if (guardian !== 'unclear' && (await isRunning(path, guardian)))
      throw lockedError(path, guardian.pid);
    // The process that holds the guard has died as well. Remove the guard; the caller then tries
    // again.
    await rm(guard, { force: true });
    return;
  }
  try {
    const current = await readHolder(path);
    if (!isSameHolder(current, dead)) return;
    await rm(path, { force: true });
    if (dead !== 'unclear' && dead.socket !== undefined) await removeSocket(path, dead.socket);
  } finally {
    await rm(guard, { force: true });
  }
}

function isSameHolder(left: Holder | string, right: Holder | string): boolean {
  if (typeof left === 'string' || typeof right === 'string') return left === right;
  const { pid, startedAtTicks, socket } = left;
  return pid === right.pid && startedAtTicks === right.startedAtTicks && socket === right.socket;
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
  return isError(error) && 'code' in error && error.code === code;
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
    const socket = isSocketName(holder.socket) ? holder.socket : undefined;
    const startedAtMs = typeof holder.startedAtMs === 'number' ? holder.startedAtMs : undefined;
    return typeof holder.pid === 'number'
      ? {
          pid: holder.pid,
          startedAtTicks: String(holder.startedAtTicks ?? ''),
          startedAtMs,
          socket,
        }
      : 'unclear';
  } catch {
    return 'unclear';
  }
}

/** Asks the holder's socket, and goes by its process id only if there is no such socket. */
async function isRunning(path: string, holder: Holder): Promise<boolean> {
  const answer = holder.socket === undefined ? undefined : await isListening(path, holder.socket);
  return answer ?? (await isProcessRunning(holder));
}

async function isProcessRunning(holder: Holder): Promise<boolean> {
  try {
    process.kill(holder.pid, 0);
  } catch (error) {
    // EPERM: a process has this id, but belongs to another user.
    if (!hasCode(error, 'EPERM')) return false;
  }
  if (holder.startedAtMs !== undefined && (await hasStartedAfter(holder.pid, holder.startedAtMs)))
    return false;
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
