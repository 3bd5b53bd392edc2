import { Buffer } from 'node:buffer';
import { isatty } from 'node:tty';
import { inspect } from 'node:util';
import { createSystemRng, systemClock } from '@konsul/runtime';
import { type CommandProcess, commandProcess } from '@konsul/runtime/command-line';
import { nodeConfigHost } from '../config/config-host.js';
import type { CliHost } from './command.js';
import { nodeHttpTransport } from './http-transport.js';
import { runCli } from './program.js';
import { readNamedFile } from './read-named-file.js';
import type { ProgramCall, RunningProgram } from './run-program.js';

/** Node's exit code for a program that waits for something that can never happen. */
const UNFINISHED_EXIT_CODE = 13;

/** Runs the command line of this process, and sets its exit code. Never rejects. */
export async function runProcess(argv: readonly string[]): Promise<void> {
  // Without this, a command that is left with nothing to wait for would seem to have succeeded.
  const failUnfinished = (): void => {
    process.exitCode = UNFINISHED_EXIT_CODE;
  };
  process.once('beforeExit', failUnfinished);
  try {
    process.exitCode = await main(argv);
  } catch (error) {
    process.stderr.write(`${inspect(error)}\n`);
    process.exit(1);
  }
  process.off('beforeExit', failUnfinished);
}

async function main(argv: readonly string[]): Promise<number> {
  const host = machineHost(commandProcess());
  if (argv[0] !== 'entrypoint') return await runShowingProgress(argv, host);
  const { runEntrypoint } = await import('./container/entrypoint.js');
  return await runEntrypoint(argv.slice(1), host);
}

async function runShowingProgress(argv: readonly string[], host: CliHost): Promise<number> {
  const { stdout, stderr } = process;
  if (!stderr.isTTY || host.env['TERM'] === 'dumb') return await runCli(argv, host);
  const { withProgress } = await import('./progress.js');
  // A terminal of unknown size reports 0 columns.
  const terminal = { write: host.stderr, columns: () => stderr.columns || 80 };
  const options = { terminal, isOutputShown: stdout.isTTY === true, clock: systemClock };
  return await withProgress(host, options, (shown) => runCli(argv, shown));
}

/**
 * The real implementation of `CliHost`. Its functions load their modules on first use, because most
 * commands need only a few of them.
 */
function machineHost(around: CommandProcess): CliHost {
  const files = (): Promise<typeof import('node:fs/promises')> => import('node:fs/promises');
  return {
    ...around,
    http: nodeHttpTransport,
    readFile: readNamedFile,
    readStdin,
    writeFile: async (...call) => await (await files()).writeFile(...call),
    writeSecret: async (...call) => await (await import('./write-secret.js')).writeSecret(...call),
    makeFolder: async (path) => void (await (await files()).mkdir(path, { recursive: true })),
    removeFile: async (path) => await (await files()).rm(path, { force: true }),
    configHost: nodeConfigHost,
    rng: createSystemRng(),
    processId: process.pid,
    wallMs: () => systemClock.wallMs(),
    nowMs: () => systemClock.nowMs(),
    schedule: (atMs, callback) => systemClock.schedule(atMs, callback),
    pause,
    ...terminal(),
    isOutputTerminal: isatty(1),
    runProgram,
    sizeServerHeap: async (isServer) =>
      await (await import('./heap/larger-heap.js')).restartWithLargerHeap(isServer),
    startAgent: async (...given) =>
      await (await import('./process-agent.js')).startProcessAgent(around, ...given),
  };
}

/** The function that asks the user a question. It is missing if input or output is no terminal. */
function terminal(): Pick<CliHost, 'ask'> {
  // Do not touch `process.stdin`: that makes the descriptor non-blocking for all who share it.
  if (!isatty(0) || !isatty(1)) return {};
  return {
    async ask(question) {
      const { createInterface } = await import('node:readline/promises');
      const lines = createInterface({ input: process.stdin, output: process.stdout });
      try {
        // If the input ends before a line does, use an empty answer.
        const ended = new Promise<string>((resolve) => lines.once('close', () => resolve('')));
        return await Promise.race([lines.question(question), ended]);
      } finally {
        lines.close();
      }
    },
  };
}

function runProgram(call: ProgramCall): RunningProgram {
  const started = import('./run-program.js').then((module) => module.runProgram(call));
  return {
    ended: started.then(({ ended }) => ended),
    // Ignore a failed start here: `ended` reports it.
    kill: (signal) => void started.then((program) => program.kill(signal)).catch(() => undefined),
  };
}

async function pause(durationMs: number, signal?: AbortSignal): Promise<void> {
  const { setTimeout: sleep } = await import('node:timers/promises');
  await sleep(durationMs, undefined, signal && { signal }).catch(() => undefined);
}

async function readStdin(): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of process.stdin) chunks.push(chunk);
  return Buffer.concat(chunks);
}
