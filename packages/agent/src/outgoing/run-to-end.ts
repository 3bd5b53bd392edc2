import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { startReason } from '@konsul/runtime/internal';
import { hasProcessGroups, signalGroup } from './process-group.js';
import type { OutputTail } from './program-output.js';

export interface RunOptions {
  /** Kills the program with all its child processes; on Windows, only the program itself. */
  readonly signal: AbortSignal;
  /** Receives standard output and standard error. */
  readonly output: OutputTail;
  /** Variables beside those of this process. */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Runs a program without a shell and without input. Rejects if it cannot be started, and at once
 * when `signal` aborts.
 *
 * @returns its exit code, or null if a signal ended it.
 */
export function runToEnd(
  [program = '', ...parameters]: readonly string[],
  { signal, output, env }: RunOptions,
): Promise<number | null> {
  return new Promise((resolve, reject) => {
    // Start a process group, so that the program's child processes can be killed with it.
    const child = spawn(program, parameters, {
      detached: hasProcessGroups(),
      stdio: ['ignore', 'pipe', 'pipe'],
      env: env && { ...process.env, ...env },
    });
    const abort = (): void => {
      signalGroup(child, 'SIGKILL');
      // Close the pipes: a child process that survives would keep them open, and the agent running.
      for (const stream of outputsOf(child)) stream.destroy();
      reject(new Error('killed'));
    };
    const fail = (error: Error): void => {
      signal.removeEventListener('abort', abort);
      reject(error);
    };
    child.on('error', (error) => fail(new Error(startReason(program, error), { cause: error })));
    signal.addEventListener('abort', abort);
    for (const stream of outputsOf(child)) {
      stream.on('data', (chunk: Uint8Array) => output.add(chunk));
      stream.on('error', fail);
    }
    child.once('close', (exitCode) => {
      signal.removeEventListener('abort', abort);
      resolve(exitCode);
    });
  });
}

/**
 * Returns the output streams of a program. They are missing if the system has run out of file
 * handles; the child then emits an error event.
 */
function outputsOf({ stdout, stderr }: ChildProcess): Readable[] {
  return [stdout, stderr].filter((output) => output !== null && output !== undefined);
}
