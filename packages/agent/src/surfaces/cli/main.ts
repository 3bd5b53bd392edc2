import { Buffer } from 'node:buffer';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSystemRng, systemClock } from '@konsul/runtime';
import { type CommandProcess, commandProcess } from '@konsul/runtime/command-line';
import { nodeConfigHost } from '../../config/config-host.js';
import type { CliHost } from './command.js';
import { nodeHttpTransport } from './http-transport.js';
import { runCli } from './program.js';
import { readNamedFile } from './read-named-file.js';
import { runProgram } from './run-program.js';
import { writeSecret } from './write-secret.js';

/** Runs the command line of this process. @returns the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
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

function machineHost(around: CommandProcess): CliHost {
  return {
    ...around,
    http: nodeHttpTransport,
    readFile: readNamedFile,
    readStdin,
    writeFile,
    writeSecret,
    makeFolder: async (path) => void (await mkdir(path, { recursive: true })),
    removeFile: (path) => rm(path, { force: true }),
    configHost: nodeConfigHost,
    rng: createSystemRng(),
    processId: process.pid,
    wallMs: () => systemClock.wallMs(),
    nowMs: () => systemClock.nowMs(),
    pause,
    ...terminal(),
    runProgram,
    // Load the agent's code only for commands that start one, so that all others start quickly.
    startAgent: async (config, load) =>
      await (await import('../../start-agent.js')).startProcessAgent(config, load),
  };
}

/** The function that asks the user a question. It is missing if input or output is no terminal. */
function terminal(): Pick<CliHost, 'ask'> {
  if (!process.stdin.isTTY || !process.stdout.isTTY) return {};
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

async function pause(durationMs: number, signal?: AbortSignal): Promise<void> {
  await sleep(durationMs, undefined, signal && { signal }).catch(() => undefined);
}

async function readStdin(): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of process.stdin) chunks.push(chunk);
  return Buffer.concat(chunks);
}
