import { constants, fsync, type Stats } from 'node:fs';
import { type FileHandle, lstat, open, realpath, rename, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { nodeDisk } from '@konsul/runtime';

/** Only the owner may read the file, because it may hold keys. */
const PRIVATE_MODE = 0o600;
const EVERYBODY = 0o007;
/**
 * Error codes for a file that cannot be replaced by renaming: its directory is not writable, or the
 * file is a mount point.
 */
const FIXED_CODES: ReadonlySet<unknown> = new Set(['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'EXDEV']);

/**
 * Replaces a JSON file that only its owner may read, by renaming a temporary file. After a crash,
 * on a full disk or with another writer, the file has either the old or the new text. A symbolic
 * link stays a link. If renaming is impossible, as at a mount point, the file is overwritten in
 * place without that guarantee.
 */
export async function replacePrivateFile(path: string, text: string): Promise<void> {
  const target = await targetOf(path);
  if (target !== undefined && (await hasTakenPlace(target, text))) return;
  await overwrite(path, text);
}

/**
 * Resolves symbolic links in the path. Returns undefined for a link whose target does not exist
 * yet.
 */
async function targetOf(path: string): Promise<string | undefined> {
  return await realpath(path).catch(() =>
    lstat(path).then(
      () => undefined,
      () => path,
    ),
  );
}

async function hasTakenPlace(target: string, text: string): Promise<boolean> {
  const temporary = `${target}.${process.pid}.new`;
  try {
    await rm(temporary, { force: true });
    await create(temporary, text, await stat(target).catch(() => undefined));
    await rename(temporary, target);
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    if (error instanceof Error && 'code' in error && FIXED_CODES.has(error.code)) return false;
    throw error;
  }
  // Ignore a failure to sync the directory. The new text is already in place, and without
  // permission to open the directory there is no way to make the rename durable.
  await nodeDisk.syncDirectory(dirname(target)).catch(() => undefined);
  return true;
}

/**
 * @param like - the stats of the file that is being replaced. The new file gets the same owner, if
 * this process is allowed to set it.
 */
async function create(path: string, text: string, like: Stats | undefined): Promise<void> {
  await using(await open(path, 'wx', PRIVATE_MODE), async (file) => {
    if (like !== undefined) await file.chown(like.uid, like.gid).catch(() => undefined);
    await file.writeFile(text);
  });
}

/**
 * Overwrites the file in place. The file is not emptied first, because on a full disk the new text
 * might then not fit. If the old text is longer, its rest is overwritten with spaces, so that the
 * file is valid JSON even if truncating fails.
 */
async function overwrite(path: string, text: string): Promise<void> {
  const flags = constants.O_WRONLY | constants.O_CREAT;
  await using(await open(path, flags, PRIVATE_MODE), async (file) => {
    const { mode, size } = await file.stat();
    await file.chmod(PRIVATE_MODE).catch((error: unknown) => {
      // `chmod` fails if the file belongs to another user. Ignore that, unless the file is
      // accessible to all users.
      if ((mode & EVERYBODY) !== 0) throw error;
    });
    const sizeWanted = Buffer.byteLength(text);
    await file.writeFile(text + ' '.repeat(Math.max(0, size - sizeWanted)));
    await file.truncate(sizeWanted);
  });
}

/** Changes a file, makes the change durable and closes the file. */
async function using(file: FileHandle, change: (file: FileHandle) => Promise<void>): Promise<void> {
  try {
    await change(file);
    // The file handles of Yarn's Plug'n'Play cannot sync.
    await promisify(fsync)(file.fd);
  } finally {
    await file.close();
  }
}
