import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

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
