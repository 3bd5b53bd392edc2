import { accessSync, constants } from 'node:fs';
import { totalmem } from 'node:os';
import { containerLimitBytes, type Logger } from '@konsul/runtime';
import type { HostHeap } from '../../host.js';
import { createProcessHeap } from '../../telemetry/process-heap.js';
import { MIB } from './heap-decisions.js';
import { planServerHeap, type ServerHeapPlan } from './server-heap-plan.js';
import { heapLimitBytes, startCollection } from './v8-heap.js';

/** Holds the operator's own `NODE_OPTIONS` in a process that has started itself again. */
const FORMER_OPTIONS = 'KONSUL_FORMER_NODE_OPTIONS';

/** Functions that Node 20 lacks. */
interface LaterProcess {
  execve?(file: string, argv: readonly string[], env: NodeJS.ProcessEnv): never;
  getBuiltinModule(name: 'node:sea'): { isSea(): boolean };
}

function presentPlan(): ServerHeapPlan {
  return planServerHeap({
    nodeOptions: process.env['NODE_OPTIONS'] ?? '',
    execArgv: process.execArgv,
    heapLimitBytes: heapLimitBytes(),
    machineBytes: totalmem(),
    containerBytes: containerLimitBytes(),
  });
}

/**
 * Replaces this process by the same command with a heap that fits the memory, since V8 reads its
 * limit only at the start. The process keeps its id. Returns if that is needless or impossible.
 */
export function restartWithLargerHeap(): void {
  const { wantedMebibytes } = presentPlan();
  const later = process as unknown as LaterProcess;
  const { argv, argv0, execArgv, execPath, env } = process;
  if (wantedMebibytes === undefined || later.execve === undefined) return;
  // The new process would lose the channel to its parent, and could not read a pipe again.
  if (process.send !== undefined || argv.some((word) => /(^|=)\/(dev|proc)\//.test(word))) return;
  const isExecutable = later.getBuiltinModule('node:sea').isSea();
  const words = isExecutable ? argv.slice(2) : [...execArgv, ...argv.slice(1)];
  const former = env['NODE_OPTIONS'] ?? '';
  // The executable takes Node's flags only from this variable.
  const options = `${former} --max-old-space-size=${wantedMebibytes}`;
  try {
    // A failure of the system call would abort the process.
    accessSync(execPath, constants.X_OK);
    later.execve(execPath, [argv0, ...words], {
      ...env,
      NODE_OPTIONS: options,
      [FORMER_OPTIONS]: former,
    });
  } catch {
    // Windows and Node's permission model refuse. The server then logs the flag to set.
  }
}

/** The heap of the server in this process. Logs its limit. */
export function openServerHeap(logger: Logger): HostHeap {
  const { limitBytes, isGiven, wantedMebibytes } = presentPlan();
  const { env } = process;
  const former = env[FORMER_OPTIONS];
  if (former !== undefined) {
    // The scripts of checks and watches must not inherit the server's limit.
    delete env[FORMER_OPTIONS];
    if (former === '') delete env['NODE_OPTIONS'];
    else env['NODE_OPTIONS'] = former;
  }
  logger.info('the heap is limited', {
    limit: `${Math.round(limitBytes / MIB)} MiB`,
    by: isGiven && former === undefined ? 'flag' : wantedMebibytes ? 'Node' : 'memory',
    ...(wantedMebibytes && {
      advice: `NODE_OPTIONS=--max-old-space-size=${wantedMebibytes} gives it half of the memory`,
    }),
  });
  return createProcessHeap({ limitBytes, startCollection });
}
