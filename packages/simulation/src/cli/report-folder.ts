import { existsSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import process from 'node:process';

/**
 * Makes the report folder with its parents and tests that files can be written in it, before hours
 * are spent on a run.
 *
 * Each directory of the path is made separately: with `recursive`, Node's `mkdirSync` hangs where
 * the system refuses to make directories, such as under `/proc`.
 */
export function makeReportFolder(folder: string): void {
  const missing: string[] = [];
  for (let at = resolve(folder); !existsSync(at); at = dirname(at)) missing.unshift(at);
  for (const at of missing) mkdirSync(at);
  // The path exists but is not a directory: let `mkdirSync` throw the system's own message.
  if (!statSync(folder).isDirectory()) mkdirSync(folder);
  const probe = join(folder, `.konsul-sim-${process.pid}`);
  writeFileSync(probe, '');
  rmSync(probe);
}
