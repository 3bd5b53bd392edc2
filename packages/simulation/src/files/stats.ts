import { constants } from 'node:fs';
import { binding } from '../node-apis/internals.js';
import type { Entry } from './entries.js';
import type { ProcessFiles } from './process-files.js';

type Values = Float64Array | BigInt64Array;

export const STATS_FIELD_COUNT = 18;
const BLOCK_BYTES = 4096;
const UNLIMITED_BYTES = 2 ** 40;
const EXT4_MAGIC = 0xef53;
const INODE_COUNT = 2 ** 24;
const FORMATS = {
  file: constants.S_IFREG,
  directory: constants.S_IFDIR,
  link: constants.S_IFLNK,
  device: constants.S_IFCHR,
  socket: constants.S_IFSOCK,
};

/** The types of directory entries in libuv. */
export const DIRENT_TYPES: Readonly<Record<Entry['type'], number>> = {
  file: 1,
  directory: 2,
  link: 3,
  socket: 5,
  device: 6,
};

let sharedValues: Float64Array | undefined;

/** The array from which Node builds a `Stats`. */
export function statValues(entry: Entry, isBig: boolean): Values {
  const { mode, linkCount, uid, gid, ino, atimeMs, mtimeMs, ctimeMs, birthtimeMs } = entry;
  const size = sizeOf(entry);
  const blocks = Math.ceil(size / BLOCK_BYTES) * (BLOCK_BYTES / 512);
  const times = [atimeMs, mtimeMs, ctimeMs, birthtimeMs].flatMap((ms) => {
    const seconds = Math.floor(ms / 1000);
    return [seconds, Math.round((ms - seconds * 1000) * 1000) * 1000];
  });
  const format = FORMATS[entry.type];
  const all = [1, format | mode, linkCount, uid, gid, 0, BLOCK_BYTES, ino, size, blocks, ...times];
  // The `realpathSync` of Node 26.0 reads the mode from the array of the latest call.
  sharedValues ??= binding<{ statValues: Float64Array }>('fs').statValues;
  sharedValues.set(all);
  return typed(all, isBig);
}

export function statFsValues({ disk }: ProcessFiles, isBig: boolean): Values {
  const total = disk.state.options.capacityBytes ?? UNLIMITED_BYTES;
  const free = Math.floor(Math.max(0, Math.min(total, disk.roomBytes())) / BLOCK_BYTES);
  const counts = [Math.floor(total / BLOCK_BYTES), free, free, INODE_COUNT, INODE_COUNT];
  // Node 26.0 does not report the size of fragments.
  const hasFragments = binding<{ statFsValues: Values }>('fs').statFsValues.length > 7;
  return typed([EXT4_MAGIC, BLOCK_BYTES, ...(hasFragments ? [BLOCK_BYTES] : []), ...counts], isBig);
}

function sizeOf(entry: Entry): number {
  if (entry.type === 'file') return entry.content.sizeBytes;
  if (entry.type === 'link') return Buffer.byteLength(entry.target);
  return entry.type === 'directory' ? BLOCK_BYTES : 0;
}

function typed(values: number[], isBig: boolean): Values {
  return isBig ? BigInt64Array.from(values, BigInt) : Float64Array.from(values);
}
