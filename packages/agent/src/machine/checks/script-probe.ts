import { type ChildProcess, spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { startReason } from '@konsul/runtime';
import { hasProcessGroups, signalGroup } from '../../outgoing/process-group.js';
import { OutputTail } from './check-output.js';
import { type Probe, programOutput, programStatus } from './probe.js';

/**
 * Runs a program: passing if it exits with 0, warning with 1, critical with anything else or after
 * a signal. After the time limit, the program is killed with all its child processes; on Windows
 * only the program itself is killed.
 *
 * @param command - the program and its arguments; it runs without a shell.
 */
export function createScriptProbe(command: readonly string[], outputBytesMax: number): Probe {
  const [program = '', ...parameters] = command;
  return (signal) =>
    new Promise((resolve, reject) => {
      const tail = new OutputTail(outputBytesMax);
      // Start a process group, so that the program's child processes can be killed with it.
      const child = spawn(program, parameters, {
        detached: hasProcessGroups(),
        stdio: ['ignore', 'pipe', 'pipe'],
      });
      const abort = (): void => {
        signalGroup(child, 'SIGKILL');
        // Close the pipes: a child process that survives would keep them open, and the agent running.
        for (const output of outputsOf(child)) output.destroy();
        reject(new Error('killed'));
      };
      const fail = (error: Error): void => {
        signal.removeEventListener('abort', abort);
        reject(error);
      };
      child.on('error', (error) => fail(new Error(startReason(program, error), { cause: error })));
      signal.addEventListener('abort', abort);
      for (const output of outputsOf(child)) {
        output.on('data', (chunk: Uint8Array) => tail.add(chunk));
        output.on('error', fail);
      }
      child.once('close', (exitCode) => {
        signal.removeEventListener('abort', abort);
        resolve({ status: programStatus(exitCode), output: programOutput(tail, outputBytesMax) });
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
