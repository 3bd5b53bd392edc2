import type { VirtualDisk } from '@konsul/simulation';

/**
 * Deletes the data of a simulated agent that is down. It leaves the file that marks a data directory,
 * since a virtual disk cannot remove directories.
 */
export async function eraseDisk(disk: VirtualDisk, path: string = '/data'): Promise<void> {
  if (path.endsWith('/konsul.json')) return;
  const names = await disk.list(path);
  for (const name of names) await eraseDisk(disk, `${path}/${name}`);
  await (names.length === 0 ? disk.remove(path) : disk.syncDirectory(path));
}
