import { fc, test } from '@fast-check/vitest';
import { seededRng } from '@konsul/runtime';
import { expect } from 'vitest';
import { DiskInode } from './disk-inode.js';
import { DiskNames } from './disk-names.js';
import { DiskVolume } from './disk-volume.js';
import { SparseBytes } from './sparse-bytes.js';

/** Makes a power failure keep none or all of a file's changes. */
const always = (number: number) => ({ uint32: () => number });
const KEEPS = { none: always(0), all: always(0x6000_0001) };
const place = fc.oneof(fc.nat(40_000), fc.constantFrom(0, 512, 20_000));
const type = fc.constantFrom('write', 'write', 'append', 'append', 'truncate', 'durable');
const steps = fc.array(fc.record({ type, position: place, length: place }), {
  minLength: 30,
  maxLength: 60,
});

test.prop([steps, fc.nat(60), fc.constantFrom('none', 'all')], { numRuns: 40 })(
  'merged writes leave the same synced and the same newest content, also if a sync overlaps them',
  (steps, syncAt, keeps) => {
    const inode = new DiskInode(new DiskVolume());
    const plain = new SparseBytes();
    let complete = () => {};
    for (const [at, step] of steps.entries()) {
      const { type } = step;
      const bytes = Buffer.alloc(step.length, at + 1);
      const position = type === 'append' ? inode.sizeBytes : step.position;
      if (at === syncAt) complete = inode.beginSync();
      if (type === 'truncate') inode.truncate(position);
      else if (type === 'durable') inode.beginSyncOf(inode.write(position, bytes))();
      else inode.write(position, bytes);
      const isSynced = type === 'durable' || (at < syncAt && syncAt < steps.length);
      if (keeps === 'none' && !isSynced) continue;
      if (type === 'truncate') plain.truncate(position);
      else plain.write(position, bytes);
    }
    complete();
    const { unsyncedBytes, lostBytes } = inode.crash(KEEPS[keeps]);
    expect(lostBytes).toBe(keeps === 'all' ? 0 : unsyncedBytes);
    const merged = Buffer.from(inode.read(0, inode.sizeBytes));
    expect(merged.equals(plain.read(0, plain.sizeBytes))).toBe(true);
  },
);

const path = fc.constantFrom('a/1', 'a/2', 'a/3', 'b/1', 'b/2', 'c/1');
const moves = fc.array(fc.tuple(path, path), { minLength: 40, maxLength: 80 });

test.prop([moves, fc.nat(), fc.boolean()], { numRuns: 60 })(
  'merged names survive as they were at one moment, and as they are after a sync',
  (moves, seed, syncs) => {
    const volume = new DiskVolume();
    const names = new DiskNames(volume);
    const ids = new Map<DiskInode | undefined, number>();
    const state = () =>
      names
        .paths()
        .map((path) => `${path}=${ids.get(names.get(path))}`)
        .join();
    const states = [state()];
    for (const [from, to] of moves) {
      volume.writtenBytes += 3_000_000;
      const inode = names.get(from);
      if (inode === undefined) {
        names.link(from, new DiskInode(volume));
        ids.set(names.get(from), ids.size);
      } else if (from === to) names.unlink(from);
      else names.rename(from, to, inode);
      states.push(state());
    }
    if (syncs) for (const directory of ['c', 'b', 'a']) names.beginSync(directory)();
    names.crash(seededRng(seed));
    expect(syncs ? states.slice(-1) : states).toContain(state());
  },
);
