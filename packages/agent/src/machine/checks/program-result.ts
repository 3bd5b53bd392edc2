import type { CheckStatus } from '../../features/data/catalog/model.js';
import type { OutputTail } from './check-output.js';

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
