import { constants } from 'node:fs';
import { posix } from 'node:path';
import { fail } from './entries.js';
import { makeDirectories, unlink } from './name-calls.js';
import { openFile } from './open.js';
import type { Path, ProcessFiles } from './process-files.js';

const { COPYFILE_EXCL, COPYFILE_FICLONE_FORCE, O_CREAT, O_EXCL, O_RDONLY, O_WRONLY } = constants;

/** As in libuv, a copy that fails after it has opened the target removes it. */
export function copyFile(files: ProcessFiles, from: Path, to: Path, mode: number): void {
  const source = openFile(files, from, O_RDONLY, 0);
  const flags = O_WRONLY | O_CREAT | (mode & COPYFILE_EXCL ? O_EXCL : 0);
  const target = openFile(files, to, flags, source.entry.mode);
  if (target.entry === source.entry) return;
  try {
    if (mode & COPYFILE_FICLONE_FORCE) fail('ENOTSUP');
    if (target.entry.type === 'file' && target.entry.content.sizeBytes > 0) target.truncate(0);
    const { atimeMs, mtimeMs } = source.entry;
    target.entry.mode = source.entry.mode;
    // libuv copies the times before the content, so an empty copy keeps them.
    Object.assign(target.entry, { atimeMs, mtimeMs });
    target.write(source.read(Number.POSITIVE_INFINITY));
  } catch (error) {
    unlink(files, to);
    throw error;
  }
}

export function overwriteFile(
  files: ProcessFiles,
  from: Path,
  to: Path,
  mode: number,
  keepsTimes: boolean,
): void {
  unlink(files, to);
  copyFile(files, from, to, mode);
  const { atimeMs, mtimeMs } = files.find(from).entry;
  if (keepsTimes) Object.assign(files.find(to).entry, { atimeMs, mtimeMs });
}

/** The checks before `cpSync`. It also makes the directories above the target. */
export function checkCopy(
  files: ProcessFiles,
  from: Path,
  to: Path,
  follows: boolean,
  isRecursive: boolean,
): void {
  const source = files.find(from, follows).entry;
  const target = files.entryAt(to, follows);
  const isDirectory = source.type === 'directory';
  const [src, dest] = [files.textOf(from), files.textOf(to)];
  if (source === target) refuseCopy('CP_EINVAL', `src and dest cannot be the same ${dest}`);
  if (isDirectory && target !== undefined && target.type !== 'directory')
    refuseCopy('CP_DIR_TO_NON_DIR', `Cannot overwrite non-directory ${dest} with directory ${src}`);
  if (!isDirectory && target?.type === 'directory')
    refuseCopy('CP_NON_DIR_TO_DIR', `Cannot overwrite directory ${dest} with non-directory ${src}`);
  if (isDirectory && files.absolute(to).startsWith(`${files.absolute(from)}/`))
    refuseCopy('CP_EINVAL', `Cannot copy ${src}/ to a subdirectory of self ${dest}`);
  if (isDirectory && !isRecursive)
    refuseCopy('EISDIR', `Recursive option not enabled, cannot copy a directory: ${src}/`);
  makeDirectories(files, posix.dirname(dest), 0o777);
}

function refuseCopy(code: string, message: string): never {
  throw Object.assign(new Error(message), { code: `ERR_FS_${code}` });
}
