import { constants, readlinkSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { threadId } from 'node:worker_threads';
import { errorCodesOf } from '../error-codes.js';
import { taskStatus } from './process-start.js';

/** The flags of macOS and the BSDs with which `open` also locks the file. Node has no names for them. */
const O_SHLOCK = 0x10;
const O_EXLOCK = 0x20;
const LOCKING_PLATFORMS: readonly string[] = ['darwin', 'freebsd', 'netbsd', 'openbsd'];

/**
 * The worker thread that holds a lock. Its socket cannot show its end: Node closes the sockets of an
 * ending worker first, and only then waits for its writes.
 */
export interface HolderThread {
  /** The kernel's id on Linux, and Node's elsewhere. */
  readonly id: number;
  /** Present on Linux, where /proc lists the thread until its last write has ended. */
  readonly startedAtTicks?: string;
  /** Whether the kernel locks the file for the thread. Node closes files after the last write. */
  readonly locksFile?: boolean;
}

/** The proof that this thread runs, for the content of a lock file. */
export interface ThreadMark {
  readonly thread: HolderThread;
  close(): Promise<void>;
}

/** Without a reference, garbage collection would close a file while its thread runs. */
const lockedFiles = new Set<FileHandle>();

/**
 * Lets others see when this thread ends.
 *
 * @param path - the new file that becomes the lock file.
 * @returns undefined on systems that cannot show it.
 */
export async function markThread(path: string): Promise<ThreadMark | undefined> {
  if (LOCKING_PLATFORMS.includes(process.platform)) return await lockInKernel(path);
  const id = ownKernelId();
  if (id === undefined) return undefined;
  const { startedAtTicks } = await taskStatus(process.pid, id);
  if (startedAtTicks === '') return undefined;
  return { thread: { id, startedAtTicks }, close: () => Promise.resolve() };
}

/** Whether the thread that holds a lock file runs; undefined if that cannot be told. */
export async function isThreadRunning(
  path: string,
  holder: { readonly pid: number; readonly startedAtTicks: string; readonly thread: HolderThread },
): Promise<boolean | undefined> {
  const { pid, thread } = holder;
  if (thread.locksFile === true) return await isLockedInKernel(path);
  // In another container, the id names another process or none.
  const { startedAtTicks } = await taskStatus(pid);
  if (startedAtTicks === '' || startedAtTicks !== holder.startedAtTicks) return undefined;
  const status = await taskStatus(pid, thread.id);
  if (status.isMissing) return false;
  return status.startedAtTicks === '' || status.startedAtTicks === thread.startedAtTicks;
}

/** Reads the field `thread` of a lock file. */
export function readThread(value: unknown): HolderThread | undefined {
  const { id, startedAtTicks, locksFile } = (value ?? {}) as Partial<HolderThread>;
  if (typeof id !== 'number') return undefined;
  if (locksFile === true) return { id, locksFile };
  return typeof startedAtTicks === 'string' ? { id, startedAtTicks } : undefined;
}

function ownKernelId(): number | undefined {
  try {
    // An asynchronous call would name a thread of the pool.
    const [pid, , id] = readlinkSync('/proc/thread-self').split('/').map(Number);
    // They differ if /proc was mounted for another namespace of process ids.
    return pid === process.pid ? id : undefined;
  } catch {
    return undefined;
  }
}

async function lockInKernel(path: string): Promise<ThreadMark | undefined> {
  const file = await openLocked(path, O_EXLOCK).catch(() => undefined);
  if (file === undefined) return undefined;
  const close = async (): Promise<void> => {
    lockedFiles.delete(file);
    await file.close();
  };
  lockedFiles.add(file);
  // A file system that ignores the flag would show every holder as ended.
  if (await isLockedInKernel(path)) return { thread: { id: threadId, locksFile: true }, close };
  await close();
  return undefined;
}

async function isLockedInKernel(path: string): Promise<boolean | undefined> {
  // A container of Linux may share the directory, and would ignore the flag.
  if (!LOCKING_PLATFORMS.includes(process.platform)) return undefined;
  try {
    await (await openLocked(path, O_SHLOCK)).close();
    return false;
  } catch (error) {
    return errorCodesOf(error).includes('EAGAIN') ? true : undefined;
  }
}

function openLocked(path: string, flag: number): Promise<FileHandle> {
  return open(path, constants.O_RDONLY | constants.O_NONBLOCK | flag);
}
