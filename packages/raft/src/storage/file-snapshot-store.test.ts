import { crc32 } from 'node:zlib';
import { type Disk, type DiskFile, seededRng } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import { describe, expect, it } from 'vitest';
import type { Configuration } from '../core/membership.js';
import { ByteWriter } from '../wire/byte-writer.js';
import { writeSnapshotMetadata } from '../wire/snapshot-metadata-codec.js';
import { createFileSnapshotStore } from './file-snapshot-store.js';
import type { SnapshotDescription } from './raft-storage.js';

const directory = '/snapshots';
const owner = { directory, clusterId: 'c', nodeId: 'a' };
const configuration: Configuration = {
  voters: [{ id: 'a', address: 'one:1' }],
  votersOutgoing: [],
  learners: [],
};

function description(id: string): SnapshotDescription {
  return { id, index: 5, term: 1, configuration, configurationIndex: 1 };
}

describe('a snapshot in a file', () => {
  it.each(['write', 'sync', 'rename'] as const)(
    'leaves no visible file if %s fails, and can be written again (R58)',
    async (operation) => {
      const disk = new VirtualDisk({ rng: seededRng(1) });
      const store = createFileSnapshotStore({ ...owner, disk });
      const sink = await store.create(description('s'));
      await sink.write(new Uint8Array(100));
      const undo = disk.inject({ operation, code: 'ENOSPC' });
      await expect(sink.commit()).rejects.toMatchObject({ code: 'ENOSPC' });
      undo();
      await store.prune(new Set());
      expect(await disk.list(directory)).toEqual([]);
      const again = await store.create(description('s'));
      await again.write(new Uint8Array(100));
      await again.commit();
      expect(await store.list()).toHaveLength(1);
    },
  );

  it('is not removed by prune while it gets its name', async () => {
    const disk = new VirtualDisk({ rng: seededRng(1) });
    const store = createFileSnapshotStore({ ...owner, disk });
    const sink = await store.create(description('s'));
    const committing = sink.commit();
    for (let turn = 0; turn < 100; turn += 1) {
      void store.prune(new Set()).catch(() => undefined);
      await undefined;
    }
    await expect(committing).resolves.toMatchObject({ id: 's' });
  });

  it('that is listed survives a power failure, even if its writer was killed (R57, R58)', async () => {
    for (let seed = 0; seed < 20; seed += 1) {
      const disk = new VirtualDisk({ rng: seededRng(seed) });
      const store = createFileSnapshotStore({ ...owner, disk });
      const sink = await store.create(description('s'));
      await sink.write(new Uint8Array(100));
      disk.inject({ operation: 'syncDirectory', code: 'EIO', failCount: 1 });
      await expect(sink.commit()).rejects.toMatchObject({ code: 'EIO' });
      disk.killProcess();
      expect(await createFileSnapshotStore({ ...owner, disk }).list()).toHaveLength(1);
      disk.crash();
      expect(await createFileSnapshotStore({ ...owner, disk }).list()).toHaveLength(1);
    }
  });
});

describe('a snapshot whose transfer was interrupted', () => {
  const image = Uint8Array.from({ length: 200_000 }, (_, at) => (at * 31) & 0xff);

  async function interrupted(disk: VirtualDisk): Promise<void> {
    const sink = await createFileSnapshotStore({ ...owner, disk }).create(description('s'));
    await sink.write(image.slice(0, 150_000));
    await sink.abort({ resumable: true });
  }

  it('is complete after a power failure, even if a flush failed before the transfer continued (R58)', async () => {
    const disk = new VirtualDisk({ rng: seededRng(1) });
    await interrupted(disk);
    const file = await disk.open('/snapshots/s.part');
    disk.inject({ operation: 'sync', code: 'EIO', failCount: 1 });
    await expect(file.sync()).rejects.toMatchObject({ code: 'EIO' });
    disk.killProcess();
    const sink = await createFileSnapshotStore({ ...owner, disk }).create(description('s'));
    expect(sink.offsetBytes).toBe(131_072);
    await sink.write(image.slice(sink.offsetBytes));
    await sink.commit();
    disk.crash();
    const chunks: Uint8Array[] = [];
    const { data } = await createFileSnapshotStore({ ...owner, disk }).open('s');
    for await (const chunk of data) chunks.push(chunk);
    expect(Buffer.concat(chunks).equals(image)).toBe(true);
  });

  it('is not removed by prune while it is read', async () => {
    for (let turns = 0; turns < 20; turns += 1) {
      const disk = new VirtualDisk({ rng: seededRng(1) });
      await interrupted(disk);
      const store = createFileSnapshotStore({ ...owner, disk });
      const creating = store.create(description('s'));
      for (let turn = 0; turn < turns; turn += 1) await undefined;
      await store.prune(new Set());
      const sink = await creating;
      await sink.write(image.slice(sink.offsetBytes));
      await expect(sink.commit()).resolves.toMatchObject({ sizeBytes: image.length });
    }
  });
});

it('a snapshot that is opened but not read to its end leaves no file open', async () => {
  const disk = new VirtualDisk({ rng: seededRng(1) });
  let openCount = 0;
  const counted: Disk = Object.assign(Object.create(disk) as Disk, {
    async open(...parameters: Parameters<Disk['open']>) {
      const file = await disk.open(...parameters);
      let isOpen = true;
      openCount += 1;
      return Object.assign(Object.create(file) as DiskFile, {
        size: () => file.size(),
        read: (...range: Parameters<DiskFile['read']>) => file.read(...range),
        async close() {
          if (isOpen) openCount -= 1;
          isOpen = false;
          await file.close();
        },
      });
    },
  });
  const sink = await createFileSnapshotStore({ ...owner, disk }).create(description('s'));
  await sink.write(new Uint8Array(200_000));
  await sink.commit();
  const store = createFileSnapshotStore({ ...owner, disk: counted });
  for (const readCount of [0, 1, 5]) {
    const reading = (await store.open('s')).data[Symbol.asyncIterator]();
    expect(openCount).toBe(1);
    for (let count = 0; count < readCount; count += 1) await reading.next();
    await reading.return?.();
    expect(openCount).toBe(0);
  }
});

describe('a directory of snapshots', () => {
  async function written(logId?: string): Promise<VirtualDisk> {
    const disk = new VirtualDisk({ rng: seededRng(1) });
    const store = createFileSnapshotStore({ ...owner, disk });
    const kept = { ...description('s'), ...(logId !== undefined && { logId }) };
    const sink = await store.create(kept);
    await sink.write(new Uint8Array(10));
    await sink.commit();
    return disk;
  }

  it.each([{ clusterId: 'blue' }, { nodeId: 'b' }])(
    'is refused to another owner: %o',
    async (other) => {
      const disk = await written();
      const before = await disk.readFile('/snapshots/s.snapshot');
      const store = createFileSnapshotStore({ ...owner, ...other, disk });
      const refused = {
        code: 'STORAGE_FOREIGN',
        message: expect.stringContaining('/snapshots/s.snapshot belongs to node a of cluster c'),
      };
      await expect(store.list()).rejects.toMatchObject(refused);
      await expect(store.open('s')).rejects.toMatchObject(refused);
      expect(await disk.readFile('/snapshots/s.snapshot')).toEqual(before);
    },
  );

  it('stores with each snapshot to which log it belongs', async () => {
    const disk = await written('1f');
    const store = createFileSnapshotStore({ ...owner, disk });
    expect(await store.list()).toEqual([{ ...description('s'), logId: '1f', sizeBytes: 10 }]);
  });

  it('of the first release, which does not name its owner, can be read', async () => {
    const disk = await written();
    const path = '/snapshots/s.snapshot';
    const metadata = new ByteWriter();
    writeSnapshotMetadata(metadata, { ...description('s'), sizeBytes: 10 });
    const footer = new ByteWriter();
    footer.bytes(metadata.view());
    footer.u32(crc32(metadata.view()));
    footer.u32(metadata.length);
    footer.u32(0x504e534b);
    const file = await disk.open(path);
    await file.truncate(14);
    await file.write(14, footer.view());
    await file.close();
    const store = createFileSnapshotStore({ ...owner, clusterId: 'any', disk });
    expect(await store.list()).toEqual([{ ...description('s'), sizeBytes: 10 }]);
  });

  it('names the damaged file and block', async () => {
    const disk = await written();
    const file = await disk.open('/snapshots/s.snapshot');
    await file.write(6, Uint8Array.of(9));
    await file.close();
    const { data } = await createFileSnapshotStore({ ...owner, disk }).open('s');
    await expect(data[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      code: 'SNAPSHOT_CORRUPT',
      message: expect.stringContaining(
        '/snapshots/s.snapshot is damaged in block 0, bytes 0 to 13',
      ),
    });
  });
});
