import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { errorCodesOf } from '../error-codes.js';

const PS_TIMEOUT_MS = 5_000;
/** Allows for a small correction of the clock while a process was starting. */
const MARGIN_MS = 2_000;

/**
 * Whether a process is known to have started after a time of day. Linux has a better source in /proc,
 * which no change of the clock moves, and Windows has no `ps`; both give false.
 */
export async function hasStartedAfter(pid: number, wallMs: number): Promise<boolean> {
  if (process.platform === 'linux' || process.platform === 'win32') return false;
  try {
    const options = { env: { LC_ALL: 'C', TZ: 'UTC' }, timeout: PS_TIMEOUT_MS };
    const { stdout } = await promisify(execFile)('ps', ['-o', 'lstart=', '-p', `${pid}`], options);
    return Date.parse(`${stdout.trim()} UTC`) > wallMs + MARGIN_MS;
  } catch {
    return false;
  }
}

/** The state of a process, or of one of its threads. */
export interface TaskStatus {
  /**
   * Whether the process has ended but is still listed, as a zombie. In a container, its parent may
   * never reap it.
   */
  readonly isDead: boolean;
  /** Whether /proc does not list it. */
  readonly isMissing: boolean;
  /** Empty if it is unknown. */
  readonly startedAtTicks: string;
}

/**
 * Reads the state, thread count and start time of a process or thread from its file `stat` in /proc
 * (fields 3, 20 and 22). On systems without this file, it counts as running since an unknown time.
 */
export async function taskStatus(pid: number, threadId?: number): Promise<TaskStatus> {
  const task = threadId === undefined ? '' : `/task/${threadId}`;
  let isMissing = false;
  const stat = await readFile(`/proc/${pid}${task}/stat`, 'utf8').catch((error: unknown) => {
    isMissing = errorCodesOf(error).some((code) => code === 'ENOENT' || code === 'ESRCH');
    return '';
  });
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const [state, threadCount, startedAtTicks = ''] = [fields[0], fields[17], fields[19]];
  // The zombie state only describes the first thread, so also check the number of threads: another
  // one may still be stuck in a write to the disk.
  return { isDead: state === 'Z' && Number(threadCount) <= 1, isMissing, startedAtTicks };
}
