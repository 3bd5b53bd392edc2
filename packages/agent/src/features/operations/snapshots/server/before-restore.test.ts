import { seededRng, silentLogger, TurnQueue, writeFileAtomically } from '@konsul/runtime/internal';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import { openImage } from '../archive.js';
import { backupName } from './backup-rule.js';
import { BeforeRestore, type SavedState } from './before-restore.js';

const directory = '/data/before-restore';
const owner = { datacenter: 'dc1', nodeName: 'a' };

let disk: VirtualDisk;
let wallMs: number;

beforeEach(() => {
  disk = new VirtualDisk({ clock: new VirtualClock(), rng: seededRng(1) });
  wallMs = Date.UTC(2030, 0, 1);
});

/** Saves a state that has this index, as a server that has just started. */
function save(index: number, isRecovery = false): Promise<SavedState> {
  const beforeRestore = new BeforeRestore({
    disk,
    directory,
    owner,
    logger: silentLogger,
    turns: new TurnQueue(),
    clock: Object.assign(new VirtualClock(), { wallMs: () => wallMs }),
    offload: (work) => work(),
  });
  const piece = { datacenter: 'dc1', clusterId: 'c', index, term: 1, bytes: Uint8Array.of(index) };
  return beforeRestore.save([piece], { isRecovery, sizeBytes: 1 });
}

async function savedIndexes(): Promise<number[]> {
  const indexOf = async (name: string) =>
    (await openImage(await disk.readFile(`${directory}/${name}`))).origin.index;
  return await Promise.all((await disk.list(directory)).map(indexOf));
}

test.each([
  ['goes on', 60_000],
  ['stands still', 0],
  ['is set back', -60_000],
])('the three latest states stay while the clock %s', async (_, stepMs) => {
  for (const index of [1, 2, 3, 4, 5]) {
    await (await save(index)).keep();
    wallMs += stepMs;
  }
  expect(await savedIndexes()).toEqual([3, 4, 5]);
});

test('failed restores displace no earlier state', async () => {
  for (const index of [1, 2, 3]) await (await save(index)).keep();
  for (const index of [4, 5, 6]) await (await save(index)).discard();
  expect(await savedIndexes()).toEqual([1, 2, 3]);
});

test('a file that a crash has left unfinished is deleted', async () => {
  await disk.makeDirectory(directory);
  await writeFileAtomically(disk, directory, `${backupName(owner, 0)}.new`, Uint8Array.of(0));
  await save(1);
  expect(await savedIndexes()).toEqual([1]);
});

test('on a full disk only a recovery goes on, and the earlier states stay', async () => {
  for (const index of [1, 2, 3]) await (await save(index)).keep();
  disk.inject({ operation: 'grow', code: 'ENOSPC' });
  await expect(save(4)).rejects.toThrow(/server a cannot save .*ENOSPC.* -recover/);
  const recovery = await save(5, true);
  await recovery.keep();
  expect(recovery.result).toEqual({ server: 'a', file: '' });
  expect(await savedIndexes()).toEqual([1, 2, 3]);
});

test('a file that cannot be deleted does not fail the restore', async () => {
  for (const index of [1, 2, 3]) await (await save(index)).keep();
  disk.inject({ operation: 'remove', code: 'EIO' });
  await (await save(4)).keep();
  expect(await savedIndexes()).toEqual([1, 2, 3, 4]);
});
