import { seededRng } from '@konsul/runtime';
import { expect, it } from 'vitest';
import { DiskInode } from './disk-inode.js';
import { mergeNameChanges } from './disk-name-merge.js';
import { DiskNames } from './disk-names.js';
import { DiskVolume } from './disk-volume.js';

/** Makes a power failure undo all that was not synced. */
const LOSES_ALL = { uint32: () => 0 };

/** Appends enough to make a file merge its earlier changes. */
function causeMerge(inode: DiskInode): void {
  for (let count = 0; count < 8; count += 1) inode.write(inode.sizeBytes, Buffer.alloc(20_000, 9));
}

it('a durable write that a merge overtakes survives a power failure', () => {
  const inode = new DiskInode(new DiskVolume());
  const complete = inode.beginSyncOf(inode.write(0, Buffer.from('kept')));
  causeMerge(inode);
  complete();
  inode.crash(LOSES_ALL);
  expect(Buffer.from(inode.read(0, 10)).toString()).toBe('kept');
});

it('a merge tears no sector in the middle of a write', () => {
  const firstSectors = new Set<string>();
  for (let seed = 0; seed < 30; seed += 1) {
    const inode = new DiskInode(new DiskVolume());
    inode.write(0, Buffer.alloc(2048, 1));
    inode.write(1024, Buffer.alloc(1024, 2));
    inode.write(4096, Buffer.alloc(1, 3));
    inode.truncate(512);
    inode.write(1024, Buffer.alloc(1, 4));
    causeMerge(inode);
    inode.crash(seededRng(seed));
    const sector = inode.read(0, 512);
    firstSectors.add(`${sector.filter((byte) => byte === 1).length} bytes`);
  }
  expect(firstSectors).toEqual(new Set(['0 bytes', '512 bytes']));
});

it('a sync of a directory that a file has passed through makes the merged renames durable', () => {
  const volume = new DiskVolume();
  const names = new DiskNames(volume);
  const inode = new DiskInode(volume);
  names.link('a/file', inode);
  names.rename('a/file', 'b/file', inode);
  for (let count = 0; count < 300; count += 1) {
    names.link('c/other', new DiskInode(volume));
    names.unlink('c/other');
  }
  names.beginSync('a')();
  names.crash(LOSES_ALL);
  expect(names.paths()).toEqual(['b/file']);
});

it('a sync of a directory leaves out the names that were made after it began', () => {
  const names = new DiskNames(new DiskVolume());
  names.link('a/early', new DiskInode());
  const complete = names.beginSync('a');
  names.link('a/late', new DiskInode());
  complete();
  names.crash(LOSES_ALL);
  expect(names.paths()).toEqual(['a/early']);
});

it('merged changes keep the keys that order them with others', () => {
  const changes = ['a', 'b'].map((name, batch) => {
    const place = { directory: '.', name };
    const link = { place, key: name, entry: name, wasFree: true, kind: 'rename' as const };
    return { links: [link], keys: [name, 'moves'], batch };
  });
  expect(mergeNameChanges(changes).map(({ keys }) => keys)).toEqual([['a', 'b', 'moves']]);
});
