import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, isNoSpace } from '@konsul/runtime/internal';
import type { AgentSettings } from '../config/settings.js';
import { AgentError } from '../errors.js';
import { appendToFile, RotatingFile } from './rotating-file.js';

/** The settings of the log file: its path, and when it is rotated. */
export type LogFileSettings = Pick<
  AgentSettings,
  'logFile' | 'logRotateBytes' | 'logRotateDurationMs' | 'logRotateMaxFiles'
>;

const MODE = 0o640;
/** File name if the configuration contains only a directory. */
const FILE_NAME = 'konsul.log';

/**
 * Opens the configured log file; undefined: there is none.
 *
 * @param onFailure - called if lines are lost later, for example because the disk is full. The
 * agent must go on even then.
 * @param mayBeFull - whether a lack of space is such a failure even at the start.
 * @throws AgentError `INVALID_CONFIG` if the file cannot be written.
 */
export async function openLogFile(
  { logFile, ...rotation }: LogFileSettings,
  {
    clock,
    onFailure,
    mayBeFull = false,
  }: {
    readonly clock: Clock;
    readonly onFailure: (text: string) => void;
    readonly mayBeFull?: boolean;
  },
): Promise<RotatingFile | undefined> {
  if (logFile === undefined) return undefined;
  const path = (await isDirectory(logFile)) ? join(logFile, FILE_NAME) : logFile;
  const describe = (cause: unknown): string =>
    `log_file "${path}" cannot be written: ${cause instanceof Error ? cause.message : cause}`;
  try {
    await appendToFile(path, '', MODE);
  } catch (cause) {
    if (!mayBeFull || !isNoSpace(cause))
      throw new AgentError('INVALID_CONFIG', describe(cause), { cause });
    onFailure(describe(cause));
  }
  return new RotatingFile({
    path,
    mode: MODE,
    bytesMax: rotation.logRotateBytes,
    ageMsMax: rotation.logRotateDurationMs,
    keptCountMax: rotation.logRotateMaxFiles,
    clock,
    onFailure: (cause) => onFailure(describe(cause)),
  });
}

async function isDirectory(path: string): Promise<boolean> {
  try {
    return (await stat(path)).isDirectory();
  } catch {
    return path.endsWith('/');
  }
}
