// A program can load code that only its node's disk has, such as settings that it has written. The caches of the
// loaders serve all nodes, so they hold only real files, and these functions are asked first.
import { dirname, join, resolve } from 'node:path';
import { pathOf, type RegularFile } from '../files/entries.js';
import { filesOf } from '../files/process-files.js';
import { currentProcess } from '../node-apis/node-process.js';
import { attempt } from './node-error.js';
import { foldersFrom, isFile } from './package-files.js';

export const PATH_SPECIFIER: RegExp = /^(\.\.?(\/|$)|\/)/;
const REQUIRE_ENDINGS = ['', '.js', '.json', '/index.js', '/index.json'];

interface NodeFile {
  /** Without symbolic links. */
  readonly path: string;
  readonly entry: RegularFile;
}

/** The text of a file that the running node has made or changed. */
export function ownText(path: string): string | undefined {
  const file = nodeFile(path);
  if (file === undefined || !isOwn(file)) return undefined;
  const { content } = file.entry;
  return new TextDecoder().decode(content.read(0, content.sizeBytes));
}

/** The true path of a file that the running node has made or changed, or reaches by a link of its own. */
export function findOwnFile(path: string, endings: readonly string[] = ['']): string | undefined {
  for (const ending of endings) {
    const file = nodeFile(path + ending);
    if (file !== undefined) return isOwn(file) || !isFile(path + ending) ? file.path : undefined;
  }
  return undefined;
}

export function findOwnRequired(specifier: string, parent: string): string | undefined {
  if (!PATH_SPECIFIER.test(specifier)) return undefined;
  const isFolder = /(^|\/)\.{0,2}$/.test(specifier);
  const endings = REQUIRE_ENDINGS.filter((ending) => !isFolder || ending.startsWith('/'));
  return findOwnFile(resolve(dirname(parent), specifier), endings);
}

/** Whether the running node has removed a real file. */
export function isRemoved(path: string): boolean {
  return currentProcess() !== undefined && nodeFile(path) === undefined;
}

/** Takes a specifier that the real files do not resolve, and refuses it if Node would find a package of the node. */
export function refuseOwnPackage(specifier: string, parent: string): void {
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
  const folders = PATH_SPECIFIER.test(specifier)
    ? [resolve(dirname(parent), specifier)]
    : [...foldersFrom(dirname(parent))].map((folder) => join(folder, 'node_modules', name));
  for (const folder of folders) {
    if (findOwnFile(folder, ['/package.json', '/index.js']) !== undefined)
      refuseOwn(`the package ${folder}`);
  }
}

export function refuseOwn(subject: string): never {
  const error = new Error(`loading ${subject} from a node's disk is not simulated; use real files`);
  currentProcess()?.host.fail(error);
  throw error;
}

function nodeFile(path: string): NodeFile | undefined {
  const node = currentProcess();
  if (node === undefined) return undefined;
  const found = attempt(() => filesOf(node).find(path));
  return found?.entry.type === 'file' ? { path: pathOf(found), entry: found.entry } : undefined;
}

function isOwn({ path, entry }: NodeFile): boolean {
  return entry.content.real?.path !== path;
}
