import { seededRng } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { DeadlineFile } from './deadline-file.js';
import { digestOf, readRecords } from './deadline-records.js';

test('a write stores the changed records of several blocks, and keeps all others', async () => {
  const disk = new VirtualDisk({ rng: seededRng(1) });
  await disk.makeDirectory('/data');
  const file = new DeadlineFile(disk, '/data/deadlines');
  const digests = Array.from({ length: 1100 }, (_, at) => digestOf(Buffer.from(`${at}`)));
  const wanted = digests.map(() => 1);
  const set = (at: number, wallMs: number): void => {
    wanted[at] = wallMs;
    file.set(`${at}`, digests[at] as Uint8Array, wallMs);
  };
  for (const at of digests.keys()) set(at, 1);
  await file.write();
  for (const at of [500, 1099, 3, 1024, 1023]) set(at, 2.5);
  await file.write();
  expect(digests.map(readRecords(await disk.readFile('/data/deadlines')))).toEqual(wanted);
});
