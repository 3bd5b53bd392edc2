// The system calls that change names, with their checks in the order of Linux.
import { randomBelow } from '@konsul/runtime/internal';
import { type Entry, errorNumberOf, fail, isWithin, type Place } from './entries.js';
import type { Found } from './file-tree.js';
import { type Path, type ProcessFiles, UMASK } from './process-files.js';

const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

export function makeDirectory(files: ProcessFiles, path: Path, mode: number): void {
  const found = files.locate(path);
  if (found.entry !== undefined) fail('EEXIST');
  const directory = files.tree.makeDirectory(found, mode & 0o1777 & ~UMASK);
  files.trace(`create ${files.tree.nameOf(found, directory)}`);
}

/** @returns the first directory that it has made. */
export function makeDirectories(
  files: ProcessFiles,
  path: string,
  mode: number,
  isAsync = false,
): string | undefined {
  const missing = [path];
  let first: string | undefined;
  for (let next = missing.pop(); next !== undefined; next = missing.pop()) {
    try {
      makeDirectory(files, next, mode);
      first ??= next;
    } catch (error) {
      const code = errorNumberOf(error);
      const slash = next.lastIndexOf('/');
      if (code === 'ENOENT' && slash > 0) missing.push(next, next.slice(0, slash));
      else if (code !== 'EEXIST') throw error;
      // Node's two implementations differ about a broken link above the new directory.
      else if (isAsync && missing.length > 0 && !files.entryAt(next, true)) fail('ENOTDIR');
      else if (files.find(next).entry.type !== 'directory')
        fail(missing.length > 0 ? 'ENOTDIR' : 'EEXIST');
    }
  }
  return first;
}

export function unusedPath(files: ProcessFiles, prefix: string): string {
  const letter = (): string => LETTERS.charAt(randomBelow(files.node.host.rng, LETTERS.length));
  for (;;) {
    const path = prefix + Array.from({ length: 6 }, letter).join('');
    if (files.locate(path).entry === undefined) return path;
  }
}

export function link(files: ProcessFiles, existing: Path, path: Path): void {
  const { entry } = files.find(existing, false);
  const place = newPlace(files, path);
  if (entry.type === 'directory') fail('EPERM');
  add(files, place, entry);
}

export function symlink(files: ProcessFiles, target: string, path: Path): void {
  if (target === '') fail('ENOENT');
  add(files, newPlace(files, path), { ...files.tree.newAttributes(0o777), type: 'link', target });
}

export function unlink(files: ProcessFiles, path: Path): void {
  const found = files.locate(path);
  if ((found.entry ?? fail('ENOENT')).type === 'directory') fail('EISDIR');
  if (found.hasSlash) fail('ENOTDIR');
  remove(files, found, found.entry);
}

export function removeDirectory(files: ProcessFiles, path: Path): void {
  const found = files.locate(path);
  if (isDots(found)) fail(found.name === '.' ? 'EINVAL' : 'ENOTEMPTY');
  const entry = found.entry ?? fail('ENOENT');
  if (entry.type !== 'directory') fail('ENOTDIR');
  if (files.tree.list(entry).length > 0) fail('ENOTEMPTY');
  remove(files, found, entry);
}

/** `rm -rf`. */
export function removeAll(files: ProcessFiles, path: string, isRecursive = true): void {
  let entry: Entry;
  try {
    ({ entry } = files.find(path, false));
  } catch (error) {
    const code = errorNumberOf(error);
    if (code === 'ENOENT' || (isRecursive && code === 'ENOTDIR')) return;
    throw error;
  }
  if (entry.type !== 'directory') unlink(files, path);
  else {
    for (const [name] of files.tree.list(entry)) removeAll(files, `${path}/${name}`);
    removeDirectory(files, path);
  }
}

export function rename(files: ProcessFiles, fromPath: Path, toPath: Path): void {
  const { tree } = files;
  const from = files.locate(fromPath);
  const to = files.locate(toPath);
  if (isDots(from) || isDots(to)) fail('EBUSY');
  const entry = from.entry ?? fail('ENOENT');
  const isDirectory = entry.type === 'directory';
  if (!isDirectory && (from.hasSlash || to.hasSlash)) fail('ENOTDIR');
  if (isWithin(to.directory, entry)) fail('EINVAL');
  if (isWithin(from.directory, to.entry)) fail('ENOTEMPTY');
  if (to.entry === entry) return;
  if (to.entry?.type === 'directory') {
    if (!isDirectory) fail('EISDIR');
    if (tree.list(to.entry).length > 0) fail('ENOTEMPTY');
  } else if (to.entry !== undefined && isDirectory) fail('ENOTDIR');
  files.failIfInjected('rename', from);
  const line = `rename ${tree.nameOf(from, entry)} > ${tree.nameOf(to, entry)}`;
  tree.rename(from, to, entry);
  files.trace(line);
}

function isDots({ name }: Place): boolean {
  return name === '.' || name === '..';
}

function newPlace(files: ProcessFiles, path: Path): Found {
  const found = files.locate(path);
  if (found.entry !== undefined) fail('EEXIST');
  return found.hasSlash ? fail('ENOENT') : found;
}

function add(files: ProcessFiles, place: Place, entry: Entry): void {
  files.tree.link(place, entry);
  files.trace(`create ${files.tree.nameOf(place)}`);
}

function remove(files: ProcessFiles, place: Place, entry: Entry | undefined): void {
  files.failIfInjected('remove', place);
  files.tree.unlink(place);
  files.trace(`remove ${files.tree.nameOf(place, entry)}`);
}
