import { randomUUID } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { listFiles, rootDirectory } from '../../support/checkout.js';
import { CODE, hashOf, type InputFile } from './inputs.js';
import { installedVersion } from './installed-packages.js';

/** Each build begins by writing this file. */
const BUILT_PAGES = 'packages/agent/src/features/operations/ui/built/pages.js';

const statOf = (path: string) => statSync(rootDirectory + path, { throwIfNoEntry: false });

/** Only git can tell a checkout's own files from the others. */
export const isGitCheckout: boolean = existsSync(`${rootDirectory}.git`);

export function lastBuildMs(): number {
  return statOf(BUILT_PAGES)?.mtimeMs ?? 0;
}

/**
 * Reads the files of the checkout. A file that has changed after `builtAtMs` gets a version that
 * never recurs, since a test may have seen its old contents or its new ones.
 *
 * @param earlier - a result for the same `builtAtMs`, which saves reading the files again.
 */
export function readCheckout(
  builtAtMs: number,
  earlier?: ReadonlyMap<string, InputFile>,
): Map<string, InputFile> {
  const files = new Map<string, InputFile>();
  for (const path of listFiles()) {
    const stat = statOf(path);
    const isSettled = stat?.isFile() && stat.ctimeMs < builtAtMs;
    files.set(
      path,
      isSettled ? (earlier?.get(path) ?? read(path)) : { version: randomUUID(), text: '' },
    );
  }
  if (statOf(BUILT_PAGES)) files.set(BUILT_PAGES, read(BUILT_PAGES));
  const installed = [...files.keys()]
    .filter((path) => /^(packages\/[^/]+\/)?package\.json$/.test(path))
    .map((path) => rootDirectory + path.replace(/package\.json$/, 'node_modules'));
  files.set('node_modules', { version: installedVersion(installed), text: '' });
  return files;
}

function read(path: string): InputFile {
  const bytes = readFileSync(rootDirectory + path);
  const version = `${statOf(path)?.mode} ${hashOf(bytes)}`;
  return { version, text: CODE.test(path) ? bytes.toString() : '' };
}
