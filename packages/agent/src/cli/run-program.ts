import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { closeSync, openSync, unlinkSync, writeSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProcessSignal } from '@konsul/runtime/command-line';
import { startReason } from '@konsul/runtime/internal';
import { hasProcessGroups, signalGroup } from '../outgoing/process-group.js';
import { quotingOf } from '../outgoing/shell.js';

/** A program to start. Its output appears with that of the command. */
export interface ProgramCall {
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** Environment variables in addition to those of the command. `undefined` removes one. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * The text to write to the program's standard input. If absent, the program inherits the
   * command's input.
   */
  readonly input?: string;
  /** The text of a file that has no name, and that the program reads as `/dev/fd/3`. */
  readonly secretFile?: string;
  /** Pass SIGUSR1 on to the program. */
  readonly getsUserSignal?: boolean;
  /**
   * Run the program in a process group of its own. Then the command can send signals to all its
   * child processes, and Ctrl-C does not reach them directly. Windows has no process groups: there
   * every signal kills the program alone.
   */
  readonly isGroup?: boolean;
}

/** A running program. */
export interface RunningProgram {
  /**
   * The program's exit code, or 128 plus the signal's number. Rejects if the program could not be
   * started.
   */
  readonly ended: Promise<number>;
  kill(signal: ProcessSignal | 'SIGKILL'): void;
}

/** Starts a program on this machine. */
export function runProgram(call: ProgramCall): RunningProgram {
  const { command, env, input, secretFile, isGroup = false } = call;
  const files = secretFile === undefined ? [] : [namelessFile(secretFile)];
  const [program = '', ...parameters] = command;
  const child = spawn(program, parameters, {
    detached: isGroup && hasProcessGroups(),
    env: { ...process.env, ...env },
    stdio: [input === undefined ? 'inherit' : 'pipe', 'inherit', 'inherit', ...files],
    ...quotingOf(command),
  });
  for (const file of files) closeSync(file);
  if (call.getsUserSignal) {
    const passOn = (): boolean => child.kill('SIGUSR1');
    process.on('SIGUSR1', passOn);
    child.once('close', () => process.off('SIGUSR1', passOn));
  }
  // Ignore this error: a program need not read its input.
  child.stdin?.on('error', () => undefined);
  child.stdin?.end(input);
  return {
    ended: new Promise((resolve, reject) => {
      child.once('error', (error) =>
        reject(new Error(startReason(program, error), { cause: error })),
      );
      child.once('close', (exitCode, signal) => resolve(exitCode ?? signalCode(signal)));
    }),
    kill(signal) {
      if (isGroup) signalGroup(child, signal);
      else child.kill(signal);
    },
  };
}

/** A pipe would not do: Node's pipes are sockets, which Linux does not open by a path. */
function namelessFile(text: string): number {
  const path = join(tmpdir(), `konsul-${randomUUID()}`);
  const file = openSync(path, 'wx+', 0o600);
  unlinkSync(path);
  // Writing at a position leaves the offset at 0, which the reader shares on macOS.
  writeSync(file, text, 0);
  return file;
}

function signalCode(signal: NodeJS.Signals | null): number {
  const number = signal === null ? 0 : constants.signals[signal];
  return 128 + number;
}
