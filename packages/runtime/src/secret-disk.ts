import type { Disk } from './disk.js';

/** A disk whose new files only their owner may read. */
export function secretDisk(disk: Disk): Disk {
  return {
    open: (path, options) => disk.open(path, { ...options, isSecret: true }),
    readFile: (path) => disk.readFile(path),
    list: (directory) => disk.list(directory),
    makeDirectory: (directory) => disk.makeDirectory(directory),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    syncDirectory: (directory) => disk.syncDirectory(directory),
    lock: (path) => disk.lock(path),
    ...(disk.freeBytes && { freeBytes: disk.freeBytes.bind(disk) }),
  };
}
