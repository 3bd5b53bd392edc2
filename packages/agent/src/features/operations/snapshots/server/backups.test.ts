import type { Disk } from '@konsul/runtime';
import { seededRng, silentLogger, writeFileAtomically } from '@konsul/runtime';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '../../../../../../../test/support/eventually.js';
import { openImage } from '../archive.js';
import { backupName } from './backup-rule.js';
import { type BackupContent, Backups } from './backups.js';

const INTERVAL_MS = 3_600_000;
const owner = { datacenter: 'dc1', nodeName: 'a' };
const settings = { intervalMs: INTERVAL_MS, retainCount: 2, directory: '/backups' };
const COMMAND_TIMEOUT_MS = 4 * INTERVAL_MS;

let clock: VirtualClock;
let disk: Disk;
let state: string | undefined;
let source: { clusterId: string; index: number };
let isRestorable: boolean;
let reports: { status: string; output: string }[];
let failureCount: number;
let backups: Backups;
let runs: { name: string | undefined; signal: AbortSignal; end(exitCode: number): void }[];

function createBackups(
  command: readonly string[] = [],
  isolationSignal = new AbortController().signal,
): Backups {
  return new Backups({
    offload: (work) => work(),
    settings: { ...settings, command, commandTimeoutMs: COMMAND_TIMEOUT_MS },
    runToEnd: (_, { signal, env, output }) =>
      new Promise((end, reject) => {
        output.add(Buffer.from('secret output'));
        signal.onabort = () => reject(new Error('killed'));
        runs.push({ name: env?.['KONSUL_BACKUP_NAME'], signal, end });
      }),
    isolationSignal,
    owner,
    source: {
      take: (): BackupContent | undefined =>
        state === undefined
          ? undefined
          : {
              origin: { datacenter: 'dc1', term: 1, ...source },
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
  source = { clusterId: 'c', index: 7 };
  isRestorable = true;
  reports = [];
  runs = [];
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

/** Lets one interval pass, and then the minute until the server checks the newest backup's age. */
async function nextBackup(): Promise<void> {
  for (const durationMs of [INTERVAL_MS, 60_000]) {
    await new Promise((resolve) => setImmediate(resolve));
    await nextReport(() => clock.advanceBy(durationMs));
  }
}

/** Restarts the server after an interval for each index, so that it makes a backup at that index. */
async function backUpAt(clusterId: string, ...indexes: number[]): Promise<void> {
  for (const index of indexes) {
    backups.stop();
    clock.advanceBy(INTERVAL_MS);
    source = { clusterId, index };
    backups = createBackups();
    await nextReport(() => backups.start());
  }
}

/** The indexes of the backups on the disk, oldest first. */
async function keptIndexes(): Promise<(number | 'unreadable')[]> {
  const indexes: (number | 'unreadable')[] = [];
  for (const name of [...(await disk.list('/backups'))].sort()) {
    const image = await openImage(await disk.readFile(`/backups/${name}`)).catch(() => undefined);
    indexes.push(image?.origin.index ?? 'unreadable');
  }
  return indexes;
}

test.each([
  ['another cluster id', 'new', 60],
  ['the same cluster id, as with fixed node ids', 'c', 3],
])('a server that has lost its data keeps the earlier backups, with %s', async (_, id, first) => {
  await backUpAt('c', 30, 40, 50);
  await backUpAt(id, first, 70, 80, 90, 100);
  expect(await keptIndexes()).toEqual([40, 50, first, 90, 100]);
});

test('once the earlier backups are removed, the first of the new state goes, too', async () => {
  await backUpAt('c', 50);
  const [earlier] = await disk.list('/backups');
  await backUpAt('c', 3, 4, 5);
  await disk.remove(`/backups/${earlier}`);
  await backUpAt('c', 6);
  expect(await keptIndexes()).toEqual([5, 6]);
});

test('a backup from before the cluster had an id is deleted like any other', async () => {
  await backUpAt('', 1);
  await backUpAt('c', 2, 3, 4);
  expect(await keptIndexes()).toEqual([3, 4]);
});

/** Damages the newest backup, and returns a function that repairs it. */
async function damageNewest(): Promise<() => Promise<void>> {
  const name = backupName(owner, clock.wallMs());
  const archive = await disk.readFile(`/backups/${name}`);
  await writeFileAtomically(disk, '/backups', name, Buffer.from('damaged'));
  return () => writeFileAtomically(disk, '/backups', name, archive);
}

test('deletion stops at an unreadable file, which may be the only sign of a loss', async () => {
  await backUpAt('c', 290, 300, 20);
  await damageNewest();
  await backUpAt('c', 400, 500);
  expect(await keptIndexes()).toEqual([290, 300, 'unreadable', 400, 500]);
  await backUpAt('c', 600, 700);
  expect(await keptIndexes()).toEqual([290, 300, 'unreadable', 400, 600, 700]);
});

test('a loss is still detected when the last file before it becomes readable again', async () => {
  await backUpAt('c', 290, 300);
  const repair = await damageNewest();
  await backUpAt('c', 20, 400, 500);
  await repair();
  await backUpAt('c', 600);
  expect(await keptIndexes()).toEqual([290, 300, 20, 500, 600]);
});

test('once an unreadable file is removed, the backups around it are deleted', async () => {
  await backUpAt('c', 1, 2);
  const name = backupName(owner, clock.wallMs());
  await damageNewest();
  await backUpAt('c', 3, 4);
  await disk.remove(`/backups/${name}`);
  await backUpAt('c', 5);
  expect(await keptIndexes()).toEqual([4, 5]);
});

test('a backup with a date in the future stays, and does not stop the deletion of others', async () => {
  await backUpAt('c', 1);
  const archive = await disk.readFile(`/backups/${backupName(owner, clock.wallMs())}`);
  const name = backupName(owner, clock.wallMs() + 1000 * INTERVAL_MS);
  await writeFileAtomically(disk, '/backups', name, archive);
  await backUpAt('c', 2, 3, 4);
  expect(await keptIndexes()).toEqual([3, 4, 1]);
});

async function startWithCommand(): Promise<void> {
  backups.stop();
  backups = createBackups(['upload']);
  await nextReport(() => backups.start());
}

test('a command that fails is reported without its output, and is repeated for the same file', async () => {
  await startWithCommand();
  const name = backupName(owner, clock.wallMs());
  const report = await nextReport(() => runs[0]?.end(3));
  expect(report.status).toBe('warning');
  expect(report.output).toMatch(/backup.command has failed: it ended with exit code 3$/);
  expect([failureCount, await disk.list('/backups')]).toEqual([1, [name]]);
  clock.advanceBy(1000);
  expect(runs.map((run) => run.name)).toEqual([name, name]);
  expect(await nextReport(() => runs[1]?.end(0))).toMatchObject({ status: 'passing' });
  await nextBackup();
  expect(runs).toHaveLength(3);
  expect(runs[2]?.name).not.toBe(name);
});

test('a command that hangs delays no backup, keeps its file, and is killed after its time', async () => {
  await startWithCommand();
  const first = runs[0]?.name;
  for (let round = 0; round < 3; round += 1) await nextBackup();
  expect(runs).toHaveLength(1);
  expect(await disk.list('/backups')).toHaveLength(3);
  expect(await disk.list('/backups')).toContain(first);
  await nextBackup();
  await eventually(async () => {
    expect(reports.at(-1)?.output).toContain('killed after backup.command_timeout');
    expect(await disk.list('/backups')).not.toContain(first);
  });
  expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, false]);
});

test('a stop kills the command, and the next start runs it for the same backup', async () => {
  await startWithCommand();
  await startWithCommand();
  expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  expect([runs[1]?.name, failureCount]).toEqual([runs[0]?.name, 0]);
});

test('isolation kills the command, and neither a later backup nor a restart runs it', async () => {
  const isolating = new AbortController();
  for (let start = 0; start < 2; start += 1) {
    backups.stop();
    backups = createBackups(['upload'], isolating.signal);
    await nextReport(() => backups.start());
    isolating.abort();
    await nextBackup();
  }
  expect(runs.map(({ signal }) => signal.aborted)).toEqual([true]);
  expect(reports.at(-1)?.status).toBe('passing');
  // The one backup under production's name does not count towards the two that the copy keeps.
  const kinds = (await disk.list('/backups')).map((name) => name.split('_')[0]).sort();
  expect(kinds).toEqual(['konsul-backup', 'konsul-isolated', 'konsul-isolated']);
});
