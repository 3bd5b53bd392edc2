import { seededRng, writeFileAtomically } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { DeadlineFile } from './deadline-file.js';
import { digestOf, putRecord, RECORD_BYTES, readRecords } from './deadline-records.js';

test('a write stores the changed records of several blocks, and keeps all others', async () => {
  const disk = new VirtualDisk({ rng: seededRng(1) });
  await disk.makeDirectory('/data');
  const file = new DeadlineFile(disk, '/data/deadlines');
  const digests = Array.from({ length: 600 }, (_, at) => digestOf(Buffer.from(`${at}`)));
  const wanted = digests.map(() => 1);
  const set = (at: number, wallMs: number): void => {
    wanted[at] = wallMs;
    file.set(`${at}`, digests[at] as Uint8Array, wallMs);
  };
  for (const at of digests.keys()) set(at, 1);
  await file.write();
  for (const at of [300, 599, 3, 512, 511]) set(at, 2.5);
  await file.write();
  expect(digests.map(readRecords(await disk.readFile('/data/deadlines')))).toEqual(wanted);
});

test('a write that fails halfway leaves the last deadline', async () => {
  const digest = digestOf(Buffer.from('up'));
  for (let seed = 1; seed <= 20; seed += 1) {
    const disk = new VirtualDisk({ rng: seededRng(seed) });
    await disk.makeDirectory('/data');
    const file = new DeadlineFile(disk, '/data/deadlines');
    for (const wallMs of [1.1, 2.2]) {
      file.set('up', digest, wallMs);
      await file.write();
    }
    disk.inject({ operation: 'write', code: 'EIO' });
    for (const wallMs of [3.3, 4.4]) file.set('up', digest, wallMs);
    await expect(file.write()).rejects.toThrow('EIO');
    expect([2.2, 4.4]).toContain(readRecords(await disk.readFile('/data/deadlines'))(digest));
  }
});

test('a power failure brings back no record of a left-over temporary file', async () => {
  const digest = digestOf(Buffer.from('up'));
  const leftOver = Buffer.alloc(RECORD_BYTES);
  putRecord(leftOver, 0, digest, 9);
  for (let seed = 1; seed <= 40; seed += 1) {
    const disk = new VirtualDisk({ rng: seededRng(seed) });
    await disk.makeDirectory('/data');
    await writeFileAtomically(disk, '/data', 'deadlines.new', leftOver);
    const file = new DeadlineFile(disk, '/data/deadlines');
    file.set('up', digest, 1);
    await file.write();
    disk.crash();
    expect(readRecords((await file.read()) ?? leftOver)(digest)).not.toBe(9);
  }
});
