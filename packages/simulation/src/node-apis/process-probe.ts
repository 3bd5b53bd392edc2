// Lock files ask with the signal 0 whether their holder still runs.
import { statusOf } from './internals.js';
import { type NodeProcess, pidOf } from './node-process.js';

const PARENT_PID = 1;

/** Whether a call of `process.kill` only asks for one process. */
export function isProbe(pid: unknown, signal: unknown): boolean {
  return signal === 0 && Number(pid) > 0;
}

/** The machine runs only the node's process and its parent. Throws `ESRCH` for all others. */
export function probeProcess(node: NodeProcess, pid: unknown): true {
  if (Number(pid) === pidOf(node) || Number(pid) === PARENT_PID) return true;
  const code = 'ESRCH';
  throw Object.assign(new Error(`kill ${code}`), { errno: statusOf(code), code, syscall: 'kill' });
}
