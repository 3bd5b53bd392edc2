import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { seededRng } from '@konsul/runtime';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Entry } from '../../core/entry.js';
import type { LogBatch, LogStore } from '../raft-storage.js';
import { decodeSegmentHeader, encodeSegmentHeader, segmentHeaderBytes } from './segment-header.js';
import { createWalLogStore, type WalLogStoreOptions } from './wal-log-store.js';

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-wal-'));
});
afterEach(() => rm(directory, { recursive: true }));

function connect(options: Partial<WalLogStoreOptions> = {}): LogStore {
  return createWalLogStore({
    directory,
    clusterId: 'c',
    nodeId: 'n',
    segmentBytes: 4096,
    ...options,
  });
}

function batch(from: number, to: number, term = 1, dataBytes = 20): LogBatch {
  const entries: Entry[] = [];
  for (let index = from; index <= to; index += 1) {
    entries.push({ index, term, kind: 'command', data: new Uint8Array(dataBytes).fill(index) });
  }
  return { entries, mustSync: true, hardState: { term, votedFor: 'n', commitIndex: 0 } };
}

it('fills each segment to the size that nextSegmentBytes gave it, also after a restart', async () => {
  const sizes = [16_384, 4_096, 8_192];
  const nextSegmentBytes = () => sizes.shift() ?? 4_096;
  for (const from of [1, 14]) {
    const store = connect({ segmentBytes: 65_536, nextSegmentBytes });
    expect((await store.open()).lastIndex).toBe(from - 1);
    for (let index = from; index < from + 13; index += 1)
      await store.append(batch(index, index, 1, 800));
    await store.close();
  }
  const names = (await readdir(directory)).filter((name) => name.endsWith('.wal')).sort();
  const files = await Promise.all(names.map((name) => readFile(join(directory, name))));
  expect(files.map(({ length }) => length).slice(0, 3)).toEqual([16_384, 4_096, 8_192]);
  expect(files.length).toBeLessThanOrEqual(4);
});

/** Writes three batches and returns the segment's path, its bytes and where each batch ends. */
async function written(): Promise<{ path: string; bytes: Buffer; ends: number[] }> {
  const store = connect();
  await store.open();
  const path = join(directory, '0000000001.wal');
  const ends = [segmentHeaderBytes];
  for (const one of [batch(1, 2), batch(3, 5), batch(6, 7, 2)]) {
    await store.append(one);
    const bytes = await readFile(path);
    let end = bytes.length;
    while (bytes[end - 1] === 0) end -= 1;
    ends.push(Math.ceil(end / 8) * 8);
  }
  await store.close();
  return { path, bytes: await readFile(path), ends };
}

/**
 * Creates an in-memory disk whose log has these bytes as its only segment, and returns the options
 * to open it. Such a log is quick to open many times.
 */
async function placeWith(bytes: Uint8Array): Promise<Partial<WalLogStoreOptions>> {
  const disk = new VirtualDisk({ rng: seededRng(1) });
  await disk.makeDirectory('/log');
  const file = await disk.open('/log/0000000001.wal', { create: true });
  await file.write(0, bytes);
  await file.close();
  return { disk, directory: '/log' };
}

/** Rewrites a segment as the first release wrote it, without a log identifier. */
async function withoutLogId(path: string): Promise<void> {
  const bytes = await readFile(path);
  const decoded = decodeSegmentHeader(bytes);
  if (decoded.type !== 'header') throw new Error('there is no header');
  const { logId: _, ...header } = decoded.header;
  bytes.set(encodeSegmentHeader(header));
  await writeFile(path, bytes);
}

describe('the id of a log', () => {
  it('stays the same over restarts and compaction, and differs between logs', async () => {
    const first = connect();
    const { logId } = await first.open();
    for (let at = 1; at <= 60; at += 1) await first.append(batch(at, at, 1, 400));
    await first.compact(55);
    await first.close();
    expect(await readdir(directory)).not.toContain('0000000001.wal');
    const again = connect();
    expect((await again.open()).logId).toBe(logId);
    await again.close();
    const other = connect({ directory: join(directory, 'other') });
    expect((await other.open()).logId).not.toBe(logId);
    await other.close();
  });

  it('is added to a log of the first release with its next segment, not earlier', async () => {
    const { path } = await written();
    await withoutLogId(path);
    const store = connect();
    const { logId, lastIndex } = await store.open();
    expect({ logId, lastIndex }).toEqual({ logId: undefined, lastIndex: 7 });
    for (let at = 8; at <= 30; at += 1) await store.append(batch(at, at, 2, 400));
    await store.close();
    const names = new Set<string | undefined>();
    for (let round = 0; round < 3; round += 1) {
      const again = connect();
      const state = await again.open();
      expect(state.lastIndex).toBe(30);
      names.add(state.logId);
      await again.close();
    }
    expect([...names]).toEqual([expect.stringMatching(/^[0-9a-f]{16}$/)]);
  });
});

describe('opening a store a second time', () => {
  it('is refused, and the first user keeps the log', async () => {
    const store = connect();
    await store.open();
    await expect(store.open()).rejects.toMatchObject({
      code: 'STORAGE_LOCKED',
      message: expect.stringContaining('a store is opened once; make another one'),
    });
    await expect(connect().open()).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    await store.append(batch(1, 2));
    await store.close();
  });

  it('does not report the log as damaged', async () => {
    const store = connect();
    await store.open();
    await store.append(batch(1, 2));
    await store.close();
    await expect(store.open()).rejects.toMatchObject({
      code: 'STORAGE_FAILED',
      message: expect.stringContaining('a store is opened once; make another one'),
    });
    const again = connect();
    expect((await again.open()).lastIndex).toBe(2);
    await again.close();
  });
});

it('a disk that was full only while no space was needed does not stop the log', async () => {
  const disk = new VirtualDisk({ rng: seededRng(1) });
  const store = connect({ disk, directory: '/log' });
  await store.open();
  const undo = disk.inject({ operation: 'truncate', code: 'ENOSPC' });
  await store.append(batch(1, 1, 1, 2_000));
  await store.append(batch(2, 2, 1, 1));
  for (let turn = 0; turn < 100; turn += 1) await undefined;
  expect(await disk.list('/log')).toEqual(['0000000001.wal', 'LOCK']);
  undo();
  for (let at = 3; at <= 9; at += 1) await store.append(batch(at, at, 1, 1_000));
  await store.close();
  const again = connect({ disk, directory: '/log' });
  expect((await again.open()).lastIndex).toBe(9);
  await again.close();
});

describe('a log that waits on a full disk', () => {
  async function filled(operation: 'truncate' | 'write') {
    const disk = new VirtualDisk({ rng: seededRng(1) });
    const clock = new VirtualClock();
    const reports: boolean[] = [];
    const onDiskFull = (isFull: boolean): void => void reports.push(isFull);
    const store = connect({ disk, clock, onDiskFull, directory: '/log' });
    await store.open();
    const makeSpace = disk.inject({ operation, code: 'ENOSPC' });
    const pass = async (durationMs: number): Promise<void> => {
      clock.advanceBy(durationMs);
      await new Promise((resolve) => setImmediate(resolve));
    };
    return { disk, store, reports, makeSpace, pass };
  }

  it('says so while half a segment is free, and goes on once there is space', async () => {
    const { disk, store, reports, makeSpace, pass } = await filled('truncate');
    await store.append(batch(1, 1, 1, 2_100));
    await pass(0);
    expect(reports).toEqual([true]);
    await store.append(batch(2, 2, 1, 1_000));
    const waiting = store.append(batch(3, 3, 1, 1_500));
    await pass(2000);
    expect(await store.read({ fromIndex: 1, toIndex: 2, bytesMax: 4096 })).toHaveLength(2);
    makeSpace();
    await pass(2000);
    await waiting;
    expect(reports).toEqual([true, false]);
    await store.close();
    const again = connect({ disk, directory: '/log' });
    expect((await again.open()).lastIndex).toBe(3);
    await again.close();
  });

  it('repeats a write into preallocated space, which copy-on-write can refuse', async () => {
    const { disk, store, reports, makeSpace, pass } = await filled('write');
    const entries = batch(1, 2);
    const waiting = store.append(entries);
    await pass(0);
    makeSpace();
    await pass(2000);
    await waiting;
    expect(reports).toEqual([true, false]);
    await store.close();
    const again = connect({ disk, directory: '/log' });
    await again.open();
    expect(await again.read({ fromIndex: 1, toIndex: 2, bytesMax: 4096 })).toHaveLength(2);
    await again.close();
  });

  it('can be closed', async () => {
    const { store, pass } = await filled('write');
    const refused = expect(store.append(batch(1, 1))).rejects.toThrow('ENOSPC');
    await pass(0);
    await store.close();
    await refused;
  });
});

it('a log whose last write fails during closing still unlocks its directory', async () => {
  const disk = new VirtualDisk({ rng: seededRng(1) });
  const store = connect({ disk, directory: '/log' });
  await store.open();
  await store.append(batch(1, 3));
  const hardState = { term: 1, votedFor: 'n', commitIndex: 3 };
  await store.append({ entries: [], hardState, mustSync: false });
  disk.inject({ operation: 'write', code: 'EIO', failCount: 1 });
  await expect(store.close()).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
  const again = connect({ disk, directory: '/log' });
  expect((await again.open()).lastIndex).toBe(3);
  await again.close();
});

it('a log that is being closed refuses new entries, and keeps the earlier ones', async () => {
  const store = connect();
  await store.open();
  const hardState = { term: 1, votedFor: 'n', commitIndex: 2 };
  const before = [store.append(batch(1, 2)), store.append({ ...batch(3, 3), hardState })];
  const closing = store.close();
  await expect(store.append(batch(4, 4))).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
  await Promise.all([...before, closing]);
  const again = connect();
  expect(await again.open()).toMatchObject({ lastIndex: 3, hardState });
  await again.close();
});

describe('write-ahead log after a crash', () => {
  it('keeps all batches before an incomplete last one, and names the part that it cut off (R65)', async () => {
    const { bytes, ends } = await written();
    const start = ends[2] ?? 0;
    const end = ends[3] ?? 0;
    for (let cut = start; cut < end; cut += 1) {
      const torn = Buffer.concat([bytes.subarray(0, cut), Buffer.alloc(4096 - cut)]);
      const place = await placeWith(torn);
      const isTorn = bytes.subarray(cut, end).some((byte) => byte !== 0);
      const store = connect(place);
      const state = await store.open();
      expect(state.lastIndex).toBe(isTorn ? 5 : 7);
      const isNothingLeft = bytes.subarray(start, cut).every((byte) => byte === 0);
      expect(state.repair === undefined).toBe(!isTorn || isNothingLeft);
      await store.append(batch(state.lastIndex + 1, state.lastIndex + 1, 3));
      await store.close();
      const again = connect(place);
      expect((await again.open()).repair).toBeUndefined();
      await again.close();
    }
  });

  it('keeps all batches before a last one whose parts were written out of order', async () => {
    const { bytes, ends } = await written();
    for (let cut = ends[2] ?? 0; cut < (ends[3] ?? 0); cut += 8) {
      const reordered = Buffer.from(bytes);
      reordered.fill(0, cut, cut + 8);
      if (reordered.equals(bytes)) continue;
      const store = connect(await placeWith(reordered));
      expect((await store.open()).lastIndex).toBe(5);
      await store.close();
    }
  });

  it('keeps the cut bytes in a file beside the log', async () => {
    const { path, bytes, ends } = await written();
    const cut = (ends[2] ?? 0) + 33;
    await writeFile(path, Buffer.from(bytes).fill(0, cut));
    const store = connect();
    const { repair } = await store.open();
    await store.close();
    const kept = await readFile(repair?.keptAt ?? '');
    expect(kept.equals(bytes.subarray(ends[2], cut).subarray(0, kept.length))).toBe(true);
    expect(repair?.cutBytes).toBe(kept.length);
  });
});

it('a log whose file lost its end is refused, because acknowledged entries may be missing', async () => {
  const { path, bytes, ends } = await written();
  for (const length of [600, ends[2] ?? 0, bytes.length - 1]) {
    await writeFile(path, bytes.subarray(0, length));
    await expect(connect().open()).rejects.toMatchObject({
      code: 'STORAGE_CORRUPT',
      message: expect.stringContaining(`it has ${length} of the ${bytes.length} bytes`),
    });
  }
});

describe('write-ahead log of a process that was killed', () => {
  /**
   * Checks on many disks that a log opened after `prepare` has the same content after a power
   * failure.
   */
  async function expectKept(prepare: (disk: VirtualDisk) => Promise<void>): Promise<void> {
    for (let seed = 0; seed < 40; seed += 1) {
      const disk = new VirtualDisk({ rng: seededRng(seed) });
      await prepare(disk);
      disk.killProcess();
      const opened = connect({ directory: '/log', disk });
      const { lastIndex } = await opened.open();
      // Append one more entry. The crash then tests that the recovered entries were flushed before
      // it.
      await opened.append(batch(lastIndex + 1, lastIndex + 1));
      disk.crash();
      const state = await connect({ directory: '/log', disk }).open();
      expect(state, `SEED=${seed}`).toMatchObject({ lastIndex: lastIndex + 1 });
      expect(state.repair).toBeUndefined();
    }
  }

  it('keeps all entries that it returns, although they were never flushed (R1, R20)', async () => {
    await expectKept(async (disk) => {
      const store = connect({ directory: '/log', disk });
      await store.open();
      await store.append(batch(1, 2));
      const release = disk.stallSyncs();
      void store.append(batch(3, 5));
      for (let turn = 0; turn < 10; turn += 1) await undefined;
      disk.killProcess();
      release();
    });
  });

  it('keeps all entries that it returns, although a flush had failed (R64)', async () => {
    await expectKept(async (disk) => {
      const store = connect({ directory: '/log', disk });
      await store.open();
      await store.append(batch(1, 2));
      disk.inject({ operation: 'sync', code: 'EIO', failCount: 1 });
      await expect(store.append(batch(3, 5))).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
    });
  });

  it('keeps a segment whose directory entry was never flushed', async () => {
    await expectKept(async (disk) => {
      const store = connect({ directory: '/log', disk });
      await store.open();
      const undo = disk.inject({ operation: 'syncDirectory', code: 'EIO' });
      const fill = async (): Promise<void> => {
        for (let index = 1; ; index += 1) await store.append(batch(index, index, 1, 600));
      };
      await expect(fill()).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
      expect(await disk.list('/log')).toContain('0000000002.wal');
      undo();
    });
  });
});

describe('write-ahead log with damage', () => {
  it('is refused if any byte before the last batch was changed (R65, R66)', async () => {
    const { bytes, ends } = await written();
    for (let at = 0; at < (ends[2] ?? 0); at += 1) {
      const garbled = Buffer.from(bytes);
      garbled[at] = (garbled[at] ?? 0) ^ 0x10;
      const store = connect(await placeWith(garbled));
      await expect(store.open(), `byte ${at}`).rejects.toMatchObject({
        code: expect.stringMatching(/^STORAGE_(CORRUPT|TOO_NEW)$/),
      });
    }
  });

  it('is refused if a whole batch in the middle is missing', async () => {
    const { path, bytes, ends } = await written();
    const [, first = 0, second = 0] = ends;
    const without = [
      bytes.subarray(0, first),
      bytes.subarray(second),
      Buffer.alloc(second - first),
    ];
    await writeFile(path, Buffer.concat(without));
    await expect(connect().open()).rejects.toMatchObject({
      code: 'STORAGE_CORRUPT',
      message: expect.stringContaining('does not follow'),
    });
  });

  it('is refused if a segment in the middle is missing', async () => {
    const store = connect();
    await store.open();
    for (let index = 1; index <= 30; index += 1) await store.append(batch(index, index, 1, 600));
    await store.close();
    await rm(join(directory, '0000000002.wal'));
    await expect(connect().open()).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
  });

  it('is refused if committed entries are missing (R67)', async () => {
    const store = connect();
    await store.open();
    await store.append(batch(1, 3));
    const hardState = { term: 1, votedFor: 'n', commitIndex: 3 };
    await store.append({ entries: [], hardState, mustSync: true });
    for (let index = 4; index <= 30; index += 1) await store.append(batch(index, index, 1, 600));
    await store.close();
    await rm(join(directory, '0000000001.wal'));
    await expect(connect().open()).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });
  });

  it('returns no damaged entry to a reader', async () => {
    const { path, bytes } = await written();
    const store = connect();
    await store.open();
    const garbled = Buffer.from(bytes);
    const at = bytes.indexOf(Buffer.alloc(20, 5)) + 3;
    garbled[at] = (garbled[at] ?? 0) ^ 1;
    await writeFile(path, garbled);
    await expect(store.read({ fromIndex: 5, toIndex: 5, bytesMax: 1e6 })).rejects.toMatchObject({
      code: 'STORAGE_CORRUPT',
    });
    await store.close();
  });

  it.each([
    [{ nodeId: 'other' }, 'STORAGE_FOREIGN'],
    [{ clusterId: 'other' }, 'STORAGE_FOREIGN'],
  ])('refuses a directory of another owner: %o', async (options, code) => {
    await written();
    await expect(connect(options).open()).rejects.toMatchObject({ code });
  });

  it('is refused if its format is newer', async () => {
    const { path, bytes } = await written();
    bytes[4] = 2;
    await writeFile(path, bytes);
    await expect(connect().open()).rejects.toMatchObject({ code: 'STORAGE_TOO_NEW' });
  });

  it('is refused if its directory is already open', async () => {
    const store = connect();
    await store.open();
    await expect(connect().open()).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    await store.close();
  });
});

describe('write-ahead log in use', () => {
  it.each(['write', 'sync'] as const)('accepts nothing after a failed %s', async (operation) => {
    const disk = new VirtualDisk({ rng: seededRng(1) });
    const store = connect({ directory: '/log', disk });
    await store.open();
    await store.append(batch(1, 1));
    disk.inject({ operation, code: 'EIO', failCount: 1 });
    await expect(store.append(batch(2, 2))).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
    await expect(store.append(batch(2, 2))).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
    await expect(store.compact(1)).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
    await store.close();
  });

  it('writes entries that are appended during a flush by one further flush (R62)', async () => {
    const counts = new Map<string, number>();
    const metrics = {
      increment: (name: string) => void counts.set(name, (counts.get(name) ?? 0) + 1),
      gauge: () => undefined,
      sample: () => undefined,
    };
    const store = connect({ metrics });
    await store.open();
    const first = store.append(batch(1, 1));
    await new Promise((resolve) => setImmediate(resolve));
    const others = [2, 3, 4, 5].map((index) => store.append(batch(index, index)));
    await Promise.all([first, ...others]);
    expect(counts.get('raft.wal.frames')).toBe(2);
    await store.close();
  });

  it('removes whole segments once a newer mark is durable', async () => {
    const store = connect();
    await store.open();
    for (let index = 1; index <= 40; index += 1) await store.append(batch(index, index, 1, 600));
    const before = (await readdir(directory)).length;
    await store.compact(35);
    expect((await readdir(directory)).length).toBeLessThan(before / 2);
    await store.close();
    const again = connect();
    expect(await again.open()).toMatchObject({ baseIndex: 35, lastIndex: 40 });
    await again.close();
  });

  it('accepts a batch that is larger than a segment', async () => {
    const store = connect();
    await store.open();
    await store.append(batch(1, 3));
    await store.append(batch(4, 20, 1, 2000));
    await store.append(batch(21, 21));
    await store.close();
    const again = connect();
    expect(await again.open()).toMatchObject({ lastIndex: 21 });
    const read = await again.read({ fromIndex: 20, toIndex: 21, bytesMax: 1e6 });
    expect(read.map((entry) => entry.data.length)).toEqual([2000, 20]);
    await again.close();
  });

  it('stores a commit index when it is closed, although none was flushed before', async () => {
    const store = connect();
    await store.open();
    await store.append(batch(1, 3));
    const hardState = { term: 1, votedFor: 'n', commitIndex: 2 };
    await store.append({ entries: [], hardState, mustSync: false });
    await store.close();
    const again = connect();
    expect((await again.open()).hardState).toEqual(hardState);
    await again.close();
  });
});
