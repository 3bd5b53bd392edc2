import type { Disk } from '@konsul/runtime';
import { seededRng, silentLogger, writeFileAtomically } from '@konsul/runtime';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '../../../../../../../test-support/eventually.js';
import { Turns } from '../../../../request/turns.js';
import { openImage } from '../archive.js';
import { backupName } from './backup-rule.js';
import { type BackupContent, Backups } from './backups.js';

const INTERVAL_MS = 3_600_000;
const owner = { datacenter: 'dc1', nodeName: 'a' };
const settings = { intervalMs: INTERVAL_MS, retainCount: 2, directory: '/backups' };

let clock: VirtualClock;
let disk: Disk;
let state: string | undefined;
let isRestorable: boolean;
let reports: { status: string; output: string }[];
let failureCount: number;
let backups: Backups;

function createBackups(): Backups {
  return new Backups({
    turns: new Turns(),
    settings,
    owner,
    source: {
      take: (): BackupContent | undefined =>
        state === undefined
          ? undefined
          : {
              origin: { datacenter: 'dc1', clusterId: 'c', index: 7, term: 1 },
              data: [Buffer.from(state)],
            },
      async rehearse(data) {
        for await (const _ of data) if (!isRestorable) throw new Error('unreadable');
      },
    },
    report: async (report) => void reports.push(report),
    disk,
    clock,
    rng: seededRng(1),
    logger: silentLogger,
    metrics: {
      increment: () => {
        failureCount += 1;
      },
      gauge: () => undefined,
      sample: () => undefined,
    },
  });
}

beforeEach(() => {
  clock = new VirtualClock();
  clock.advanceBy(100 * INTERVAL_MS);
  disk = new VirtualDisk({ clock, rng: seededRng(1) });
  state = 'one';
  isRestorable = true;
  reports = [];
  failureCount = 0;
  backups = createBackups();
});

afterEach(() => backups.stop());

/**
 * Calls `act`, then waits for the next health report about the backups. Each check of the backups'
 * age ends with such a report.
 */
async function nextReport(act: () => void): Promise<{ status: string; output: string }> {
  const { length } = reports;
  act();
  return await eventually(() => {
    const report = reports[length];
    if (report === undefined) throw new Error('nothing was reported');
    return report;
  });
}

test('a backup is made at the start and then at each interval, and the newest two are kept', async () => {
  expect(await nextReport(() => backups.start())).toMatchObject({ status: 'passing' });
  const first = await disk.list('/backups');
  expect(first).toEqual([backupName(owner, clock.wallMs())]);
  const { origin, state: saved } = await openImage(await disk.readFile(`/backups/${first[0]}`));
  expect(origin).toMatchObject({ datacenter: 'dc1', index: 7 });
  expect(Buffer.from(saved).toString()).toBe('one');
  for (let round = 0; round < 3; round += 1) {
    // Wait for the next timer, which is set only after the previous check has ended.
    await eventually(() => expect(clock.pendingCount).toBe(1));
    await nextReport(() => clock.advanceBy(INTERVAL_MS));
  }
  const names = await disk.list('/backups');
  expect(names).toHaveLength(2);
  expect(names).not.toContain(first[0]);
});

test('a backup that cannot be restored is removed, counted and reported, and older ones are kept', async () => {
  const old = backupName(owner, clock.wallMs() - 4 * INTERVAL_MS);
  await disk.makeDirectory('/backups');
  await writeFileAtomically(disk, '/backups', old, Buffer.from('damaged'));
  isRestorable = false;
  const report = await nextReport(() => backups.start());
  expect(report).toMatchObject({ status: 'critical' });
  expect(report.output).toMatch(/There is no good backup.*unreadable/);
  expect(failureCount).toBe(2);
  expect(await disk.list('/backups')).toEqual([old]);
});

test('without a leader no backup is made, and the check does not fail yet', async () => {
  await nextReport(() => backups.start());
  backups.stop();
  state = undefined;
  backups = createBackups();
  clock.advanceBy(INTERVAL_MS);
  const report = await nextReport(() => backups.start());
  expect(report).toMatchObject({ status: 'passing' });
  expect(report.output).toMatch(/no leader is known/);
  expect(failureCount).toBe(0);
  expect(await disk.list('/backups')).toHaveLength(1);
});
