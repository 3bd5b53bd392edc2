import { randomUUID } from 'node:crypto';
import { link, readFile, rm, writeFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { isMainThread } from 'node:worker_threads';
import { isError } from '../core/is-error.js';
import type { DiskLock } from '../disk.js';
import { isListening, isSocketName, listenBeside, removeSocket } from './lock-socket.js';
import {
  type HolderThread,
  isThreadRunning,
  markThread,
  readThread,
  type ThreadMark,
} from './lock-thread.js';
import { isNoSpace } from './no-space.js';
import { hasStartedAfter, taskStatus } from './process-start.js';

/**
 * The content of a lock file: the process that holds the lock. The start time distinguishes it from
 * a later process with the same id. Files of older releases have only these two.
 */
interface Holder {
  readonly pid: number;
  readonly startedAtTicks: string;
  /** The time of day of its start, for systems that have no ticks. */
  readonly startedAtMs: number | undefined;
  /** The name of the holder's socket, which also shows other containers that the holder lives. */
  readonly socket: string | undefined;
  /** Present if a worker thread holds the lock, which then ends with that thread. */
  readonly thread: HolderThread | undefined;
}

const ATTEMPT_COUNT = 3;
/** A worker that is ending gets about a second to finish its writes. */
const ENDING_LOOK_COUNT = 50;
const ENDING_LOOK_INTERVAL_MS = 20;

/**
 * Creates a lock file. If the file belongs to a process or worker thread that has ended, replaces it.
 * Rejects with code `LOCKED` if a running one holds it, in any container of this machine, and also
 * on a full disk. Processes of other machines that share a network file system are not detected.
 *
 * @remarks The content is written under another name, which is then linked to `path`. So nobody can
 * read a lock file whose content is incomplete.
 */
export async function lockFile(path: string): Promise<DiskLock> {
  try {
    return await createLock(path);
  } catch (error) {
    if (isNoSpace(error)) {
      for (const file of [path, guardOf(path)]) await refuseIfHeld(path, file);
    }
    throw error;
  }
}

async function createLock(path: string): Promise<DiskLock> {
  const { startedAtTicks } = await taskStatus(process.pid);
  const startedAtMs = Math.ceil(performance.timeOrigin);
  const socket = await listenBeside(path);
  const candidate = `${path}.${randomUUID()}`;
  let mark: ThreadMark | undefined;
  const close = (): Promise<unknown> => Promise.all([socket?.close(), mark?.close()]);
  try {
    try {
      const holder = { pid: process.pid, startedAtTicks, startedAtMs, socket: socket?.name };
      await writeFile(candidate, JSON.stringify(holder), { flag: 'wx', mode: 0o640 });
      mark = isMainThread ? undefined : await markThread(candidate);
      if (mark) await writeFile(candidate, JSON.stringify({ ...holder, thread: mark.thread }));
      await takeLock(path, candidate);
    } finally {
      await rm(candidate, { force: true });
    }
  } catch (error) {
    await close();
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
      await rm(path, { force: true }).finally(close);
    },
  };
}

async function takeLock(path: string, candidate: string): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPT_COUNT; attempt += 1) {
    if (await tookName(candidate, path)) return;
    const dead = await refuseIfHeld(path, path);
    if (dead !== 'none') await removeStale({ path, dead, candidate });
  }
  throw lockedError(path, undefined);
}

/**
 * Rejects with code `LOCKED` if the holder of `file`, which is the lock at `path` or its guard, runs.
 *
 * @returns the holder, which is dead.
 */
async function refuseIfHeld(path: string, file: string): Promise<Holder | 'unclear' | 'none'> {
  const holder = await readHolder(file);
  if (typeof holder !== 'string' && (await isRunning(file, holder)))
    throw lockedError(path, holder.pid);
  return holder;
}

function guardOf(path: string): string {
  return `${path}.takeover`;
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
  const guard = guardOf(path);
  if (!(await tookName(candidate, guard))) {
    if ((await refuseIfHeld(path, guard)) === 'none') return;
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
  return JSON.stringify(left) === JSON.stringify(right);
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
          thread: readThread(holder.thread),
        }
      : 'unclear';
  } catch {
    return 'unclear';
  }
}

/**
 * Asks the holder's socket. If that does not answer, the holder's thread decides, and its process id
 * only if nothing else can.
 */
async function isRunning(path: string, holder: Holder): Promise<boolean> {
  const answer = holder.socket === undefined ? undefined : await isListening(path, holder.socket);
  if (answer === true) return true;
  return (await staysRunning(path, holder)) ?? answer ?? (await isProcessRunning(holder));
}

/**
 * Whether the holder's thread runs; undefined if that cannot be told. A worker whose socket is closed
 * is probably ending, so this waits for it: a program may start the next one at the event `error`.
 */
async function staysRunning(path: string, holder: Holder): Promise<boolean | undefined> {
  const { thread, socket } = holder;
  if (thread === undefined) return undefined;
  for (let look = 1; ; look += 1) {
    const runs = await isThreadRunning(path, { ...holder, thread });
    if (runs !== true || socket === undefined || look === ENDING_LOOK_COUNT) return runs;
    await delay(ENDING_LOOK_INTERVAL_MS);
  }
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
  const { isDead, startedAtTicks } = await taskStatus(holder.pid);
  if (isDead) return false;
  const isSame = startedAtTicks === holder.startedAtTicks;
  return isSame || startedAtTicks === '' || holder.startedAtTicks === '';
}
