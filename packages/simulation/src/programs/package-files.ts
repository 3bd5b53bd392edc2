import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { outsideNodes } from '../node-apis/node-process.js';

/** The fields of a `package.json` that decide how its files are found and read. */
export interface Package {
  readonly folder: string;
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
  readonly exports?: unknown;
  readonly imports?: unknown;
}

const packages = new Map<string, Package>();

/** Like all functions here, it sees only the real disk. */
export function isFile(path: string): boolean {
  try {
    return outsideNodes(() => statSync(path, { throwIfNoEntry: false }))?.isFile() === true;
  } catch {
    return false;
  }
}

/** A file's text without a byte order mark. */
export function readText(path: string): string {
  return outsideNodes(() => new TextDecoder().decode(readFileSync(path)));
}

/** A folder and all folders above it, the nearest one first. */
export function* foldersFrom(folder: string): Generator<string> {
  yield folder;
  if (dirname(folder) !== folder) yield* foldersFrom(dirname(folder));
}

export function packageAt(folder: string): Package | undefined {
  const path = join(folder, 'package.json');
  if (!packages.has(folder) && isFile(path))
    packages.set(folder, { ...JSON.parse(readText(path)), folder });
  return packages.get(folder);
}

/** The package that a file belongs to. */
export function packageOf(file: string): Package | undefined {
  for (const folder of foldersFrom(dirname(file))) {
    if (basename(folder) === 'node_modules') break;
    const found = packageAt(folder);
    if (found !== undefined) return found;
  }
  return undefined;
}
