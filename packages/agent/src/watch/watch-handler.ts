import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { startReason } from '@konsul/runtime/internal';
import type { ConfiguredWatch, WatchHttpHandler } from '../config/watch-subject.js';
import type { MachineTrust } from '../outgoing/machine-trust.js';
import { OutputTail } from '../outgoing/program-output.js';
import { inShell, quotingOf } from '../outgoing/shell.js';
import { createHttpProbe } from '../probes/http-probe.js';
import { parseProbeUrl } from '../probes/probe-target.js';
import type { WatchChange } from './run-watch.js';

/** Maximum number of bytes of a handler's output that are kept. Source: Consul. */
const OUTPUT_BYTES_MAX = 4096;
const HTTP_TIMEOUT_MS = 10_000;

/**
 * Calls the program or URL that is configured for a change. @returns the handler's output; rejects
 * if the handler failed.
 */
export type WatchHandler = (change: WatchChange) => Promise<string>;

/** Makes the handler of a watch. Check the watch with `configuredWatchProblem` before. */
export function createWatchHandler(watch: ConfiguredWatch, trust: MachineTrust): WatchHandler {
  const { handlerType, http = {}, handler = '', args = [] } = watch;
  if (handlerType === 'http') return createHttpHandler(http, trust);
  return createScriptHandler(handler === '' ? args : inShell(handler));
}

/** The handler's name in the log: its host or program, since paths and arguments may be secrets. */
export function handlerName({ handlerType, http, handler, args }: ConfiguredWatch): string {
  if (handlerType === 'http') return new URL(http?.url ?? '').origin;
  if (!handler) return args?.[0] ?? '';
  // A command line may begin with variables.
  return /^\s*([^\s=]+)(?:\s|$)/.exec(handler)?.[1] ?? 'a command line';
}

/** Runs a program with the change on its standard input and the index in `CONSUL_INDEX`. */
function createScriptHandler(command: readonly string[]): WatchHandler {
  const [program = '', ...parameters] = command;
  return (change) =>
    new Promise((resolve, reject) => {
      const index = change.index === undefined ? {} : { CONSUL_INDEX: change.index };
      const child = spawn(program, parameters, {
        env: { ...process.env, ...index },
        ...quotingOf(command),
      });
      const tail = collectOutput(child);
      child.on('error', (error) =>
        reject(new Error(startReason(program, error), { cause: error })),
      );
      child.once('close', (exitCode, signal) => {
        const output = tail.text();
        if (exitCode === 0) resolve(output);
        else reject(new Error(`${signal ?? `exit status ${exitCode}`}: ${output}`));
      });
      // Let the agent stop even if the program does not end.
      child.unref();
      // Ignore this error: a program need not read its input.
      child.stdin?.on('error', () => undefined);
      child.stdin?.end(`${change.text}\n`);
    });
}

function collectOutput({ stdout, stderr }: ChildProcess): OutputTail {
  const tail = new OutputTail(OUTPUT_BYTES_MAX);
  for (const output of [stdout, stderr]) {
    if (output instanceof Socket) output.unref();
    output?.on('data', (chunk: Uint8Array) => tail.add(chunk));
    output?.on('error', () => undefined);
  }
  return tail;
}

function createHttpHandler(handler: WatchHttpHandler, trust: MachineTrust): WatchHandler {
  const { url = '', method = 'POST', header = {}, timeoutMs = HTTP_TIMEOUT_MS } = handler;
  return async (change) => {
    const send = createHttpProbe({
      url,
      method,
      header: {
        'User-Agent': ['Konsul Watch'],
        'Content-Type': ['application/json'],
        ...(change.index === undefined ? {} : { 'X-Consul-Index': [change.index] }),
        ...header,
      },
      body: `${change.text}\n`,
      followsRedirects: true,
      hidesPath: true,
      tls: { skipsVerification: handler.tlsSkipVerify ?? false, serverName: '', trust },
      outputBytesMax: OUTPUT_BYTES_MAX,
    });
    // Reading the machine's authorities can take seconds, which the timeout must not count.
    if (parseProbeUrl(url)?.protocol === 'https:') await trust();
    const { status, output } = await send(AbortSignal.timeout(timeoutMs));
    if (status !== 'passing') throw new Error(output);
    return output;
  };
}
