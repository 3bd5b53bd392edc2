import type { DataDirectory } from '../../../../config/data-directory.js';

/**
 * The free space below which a disk counts as full, because the server will soon be unable to write
 * its log.
 */
const FREE_BYTES_MIN = 32 * 1024 * 1024;

/**
 * Whether the disk of a data directory has too little space. False if there is no directory or the
 * free space cannot be read.
 */
export async function isDiskFull(
  directory: Pick<DataDirectory, 'disk' | 'path'> | undefined,
): Promise<boolean> {
  const freeBytes = await directory?.disk.freeBytes?.(directory.path).catch(() => undefined);
  return freeBytes !== undefined && freeBytes < FREE_BYTES_MIN;
}
