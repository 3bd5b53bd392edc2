import type { Endpoint } from '@konsul/runtime';
import type { CheckStatus } from '../config/definitions.js';
import type { OutputTail } from '../outgoing/program-output.js';

/** The result of one probe. */
export interface ProbeResult {
  readonly status: CheckStatus;
  readonly output: string;
}

/**
 * Tests a service once. If the promise rejects, the check is critical, with the message as its
 * output.
 *
 * @param signal - aborts when the time is up; the promise must then settle in the same turn of the
 * event loop. If it resolves, its result counts. If it rejects, the output says that the check
 * timed out.
 */
export type Probe = (signal: AbortSignal) => Promise<ProbeResult>;

/**
 * Gives the IP address to dial for a target, before each connection of a probe. If it rejects, nothing
 * is dialled, and the probe rejects with that error.
 */
export type ResolveTarget = (target: Endpoint) => Promise<string>;

/** Updates the status of a check while the runner is active. */
export interface CheckRunner {
  start(): void;
  stop(): void;
}

/** Receives the results of a check. */
export type ReportResult = (result: ProbeResult) => void;

/**
 * The health status for a program's exit code. `exitCode` is null if a signal ended the program.
 */
export function programStatus(exitCode: number | null): CheckStatus {
  if (exitCode === 0) return 'passing';
  return exitCode === 1 ? 'warning' : 'critical';
}

/** The end of a program's output, with a note about how much was left out. */
export function programOutput(tail: OutputTail, bytesMax: number): string {
  const text = tail.text();
  return tail.totalBytes > bytesMax
    ? `Captured ${bytesMax} of ${tail.totalBytes} bytes\n...\n${text}`
    : text;
}
