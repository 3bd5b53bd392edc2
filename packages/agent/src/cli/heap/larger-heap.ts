import { accessSync, constants } from 'node:fs';
import { totalmem } from 'node:os';
import { containerLimitBytes } from '@konsul/runtime/internal';
import { planServerHeap, type ServerHeapPlan } from './server-heap-plan.js';
import { heapLimitBytes } from './v8-heap.js';

/** Holds the operator's own `NODE_OPTIONS` in a process that has started itself again. */
export const FORMER_OPTIONS = 'KONSUL_FORMER_NODE_OPTIONS';

/** The plan for a server in this process. */
export function presentPlan(): ServerHeapPlan {
  return planServerHeap({
    nodeOptions: process.env['NODE_OPTIONS'] ?? '',
    execArgv: process.execArgv,
    heapLimitBytes: heapLimitBytes(),
    machineBytes: totalmem(),
    containerBytes: containerLimitBytes(),
  });
}

/**
 * Replaces a server's process by the same command with a heap that fits the memory, since V8 reads its
 * limit only at the start. The process keeps its id. Returns if that is needless or impossible.
 */
export async function restartWithLargerHeap(isServer: () => Promise<boolean>): Promise<void> {
  const { wantedMebibytes } = presentPlan();
  const { argv, argv0, execArgv, execPath, env } = process;
  if (wantedMebibytes === undefined) return;
  // The new process would lose the channel to its parent, and could not read a pipe again.
  if (process.send !== undefined || argv.some((word) => /(^|=)\/(dev|proc)\//.test(word))) return;
  if (!(await isServer())) return;
  const isExecutable = process.getBuiltinModule('node:sea').isSea();
  const words = isExecutable ? argv.slice(2) : [...execArgv, ...argv.slice(1)];
  const former = env['NODE_OPTIONS'] ?? '';
  // The executable takes Node's flags only from this variable.
  const options = `${former} --max-old-space-size=${wantedMebibytes}`;
  try {
    // A failure of the system call would abort the process.
    accessSync(execPath, constants.X_OK);
    process.execve?.(execPath, [argv0, ...words], {
      ...env,
      NODE_OPTIONS: options,
      [FORMER_OPTIONS]: former,
    });
  } catch {
    // Windows and Node's permission model refuse. The server then logs the flag to set.
  }
}
