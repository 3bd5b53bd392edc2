import { statfs } from 'node:fs/promises';

/**
 * The free space below which a disk counts as full, because the server will soon be unable to write
 * its log.
 */
const FREE_BYTES_MIN = 32 * 1024 * 1024;

/**
 * Whether the disk of a data directory has too little space. False if there is no directory or the
 * free space cannot be read.
 */
export async function isDiskFull(path: string | undefined): Promise<boolean> {
  if (path === undefined) return false;
  try {
    const { bavail, bsize } = await statfs(path);
    return bavail * bsize < FREE_BYTES_MIN;
  } catch {
    return false;
  }
}
