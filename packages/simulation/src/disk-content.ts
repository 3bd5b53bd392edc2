// The files that a disk begins with, and those that a test writes.

import { option } from '@konsul/runtime/internal';
import { contentOf, type DiskImage } from './disk-image.js';
import { DiskInode } from './disk-inode.js';
import { DiskNames, directoryOf, type Names, nameOf, normalPath } from './disk-names.js';
import type { DiskState } from './disk-state.js';
import type { DiskVolume } from './disk-volume.js';
import { type DiskOwner, FileTree } from './files/file-tree.js';
import { TreeNames } from './files/tree-names.js';
import { checkArgument, refuseOption } from './simulation-error.js';

export function firstNames(volume: DiskVolume, image?: DiskImage, owner?: DiskOwner): Names {
  const saved = image === undefined ? new DiskNames(volume) : contentOf(image);
  if (saved instanceof TreeNames) {
    if (owner !== undefined) return saved.copy(volume, owner);
    refuseOption('this disk image needs a world with interceptsNodeApis');
  }
  if (owner === undefined || !(saved instanceof DiskNames)) return saved.copy(volume);
  const names = new TreeNames(new FileTree(owner, volume));
  for (const directory of saved.directories()) names.makeDirectory(directory);
  for (const path of saved.paths()) {
    names.link(path, saved.get(path)?.copy(volume) ?? new DiskInode(volume));
    names.beginSync(directoryOf(path))();
  }
  return names;
}

/** @throws SimulationError `OPTION_INVALID`. */
export function writeDurably(state: DiskState, given: string, data: string | Uint8Array): void {
  checkArgument('path', given, option.text);
  if (typeof data !== 'string' && !ArrayBuffer.isView(data))
    refuseOption(`the content of the file ${given} must be a string or a Uint8Array`);
  const { names, volume } = state;
  const path = normalPath(given);
  if (given.endsWith('/') || names.hasDirectory(path)) refuseOption(`${given} is a directory`);
  names.makeDirectory(directoryOf(path));
  const existing = names.get(path);
  const inode = existing ?? new DiskInode(volume);
  if (existing === undefined) names.link(path, inode);
  inode.truncate(0);
  inode.write(0, typeof data === 'string' ? Buffer.from(data) : data);
  inode.beginSync()();
  names.beginSync(directoryOf(path), nameOf(path))();
}
