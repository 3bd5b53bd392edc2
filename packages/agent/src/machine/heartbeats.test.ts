import { writeFileAtomically } from '@konsul/runtime';
import { beforeEach, expect, test, vi } from 'vitest';
import { LocalRig, settle } from '../../test/local/local-rig.js';
import type { LocalServicesRuntime } from './local-services-options.js';
import { readPersistedCheck, writePersisted } from './persisted-files.js';
import { fileName } from './persistence.js';

const TTL_MS = 60_000;
const PASSING = { status: 'passing', output: 'fine' } as const;
const DEADLINES = '/data/checks/deadlines';

let rig: LocalRig;
beforeEach(() => {
  rig = new LocalRig();
});

const start = (): Promise<LocalServicesRuntime> =>
  rig.start({ dataDirectory: { path: '/data', disk: rig.disk.session() } });

/** Starts an agent whose checks have passed 10 s ago. */
async function startWith(ids: readonly string[]): Promise<LocalServicesRuntime> {
  const local = await start();
  for (const id of ids) {
    await local.registerCheck({ name: id, ttlMs: TTL_MS }, '');
    await local.updateTtl(id, PASSING);
  }
  await rig.pass(10_000);
  return local;
}

async function killAndStart(): Promise<LocalServicesRuntime> {
  rig.disk.killProcess();
  return await start();
}

async function expectExpiryAt(local: LocalServicesRuntime, atMs: number): Promise<void> {
  await rig.pass(atMs - rig.clock.nowMs() - 1);
  expect(local.checks().get('up')).toMatchObject(PASSING);
  await rig.pass(1);
  expect(local.checks().get('up')?.status).toBe('critical');
}

const ownFile = async (id: string) =>
  readPersistedCheck(await rig.disk.readFile(`/data/checks/${fileName(id)}`));

test('an unchanged heartbeat waits for no sync, and its deadline survives kills', async () => {
  await startWith(['up', 'other']);
  let local = await killAndStart();
  const undo = rig.disk.stallSyncs();
  const deadlineMs = rig.clock.nowMs() + TTL_MS;
  await local.updateTtl('up', PASSING);
  undo();
  local = await killAndStart();
  await local.updateTtl('other', PASSING);
  await expectExpiryAt(await killAndStart(), deadlineMs);
});

test.each([
  { status: 'warning', output: 'fine' },
  { status: 'passing', output: 'better' },
] as const)('a heartbeat with %o waits for a sync, and so does its repetition', async (report) => {
  const local = await startWith(['up']);
  const undo = rig.disk.stallSyncs();
  const onAnswer = vi.fn();
  const answers = [1, 2].map(() => local.updateTtl('up', report).then(onAnswer));
  await settle();
  expect(onAnswer).not.toHaveBeenCalled();
  undo();
  await Promise.all(answers);
  rig.disk.crash();
  expect((await start()).checks().get('up')).toMatchObject(report);
});

test('concurrent heartbeats share a write', async () => {
  const ids = Array.from({ length: 20 }, (_, at) => `check-${at}`);
  const local = await startWith(ids);
  await local.updateTtl('check-0', PASSING);
  // All writes but the first fail.
  rig.disk.inject({ operation: 'write', code: 'EIO', passCount: 1 });
  const answers = await Promise.allSettled(ids.map((id) => local.updateTtl(id, PASSING)));
  expect(answers.filter(({ status }) => status === 'rejected')).toEqual([]);
});

test('the file of deadlines grows only with the number of checks at one time', async () => {
  const local = await startWith(['up']);
  for (let round = 0; round < 10; round += 1) {
    await local.registerCheck({ name: `job-${round}`, ttlMs: TTL_MS }, '');
    for (const id of ['up', `job-${round}`, `job-${round}`]) await local.updateTtl(id, PASSING);
    await local.deregisterCheck(`job-${round}`);
  }
  expect((await rig.disk.readFile(DEADLINES)).length).toBeLessThanOrEqual(2 * 64);
});

test("a clean stop moves the deadline into the check's own file", async () => {
  const local = await startWith(['up']);
  const expiresAtWallMs = rig.clock.wallMs() + TTL_MS;
  await local.updateTtl('up', PASSING);
  await (await killAndStart()).stop();
  expect(await rig.disk.list('/data/checks')).toEqual([fileName('up')]);
  rig.disk.crash();
  expect((await ownFile('up')).ttlState).toEqual({ ...PASSING, expiresAtWallMs });
});

test('a stop syncs the files of several checks at the same time', async () => {
  const ids = ['a', 'b', 'c', 'd'];
  const local = await startWith(ids);
  await Promise.all(ids.map((id) => local.updateTtl(id, PASSING)));
  const undo = rig.disk.stallSyncs();
  const stopped = local.stop();
  await settle();
  // The first file is written at once, and needs two syncs.
  for (let count = 0; count < 2; count += 1) {
    rig.disk.completeSync();
    await settle();
  }
  const names = await rig.disk.list('/data/checks');
  expect(names.filter((name) => name.endsWith('.json.new'))).toHaveLength(3);
  undo();
  await stopped;
});

test('a check whose removal fails keeps its deadline', async () => {
  const local = await startWith(['up', 'other']);
  const deadlineMs = rig.clock.nowMs() + TTL_MS;
  await local.updateTtl('up', PASSING);
  rig.disk.inject({ operation: 'remove', code: 'EIO', failCount: 1 });
  await expect(local.deregisterCheck('up')).rejects.toThrow('EIO');
  await local.updateTtl('other', PASSING);
  await expectExpiryAt(await killAndStart(), deadlineMs);
});

test('after a start that cannot read the deadlines, a heartbeat replaces the old ones', async () => {
  await (await startWith(['up'])).updateTtl('up', PASSING);
  rig.disk.inject({ operation: 'read', code: 'EIO', pathPart: 'deadlines', failCount: 1 });
  await (await killAndStart()).updateTtl('up', PASSING);
  expect((await ownFile('up')).ttlState?.expiresAtWallMs).toBe(rig.clock.wallMs() + TTL_MS);
});

test('a report that a killed process has left is synced before a heartbeat relies on it', async () => {
  const local = await startWith(['up']);
  const undo = rig.disk.stallSyncs();
  const failing = { status: 'critical', output: 'down' } as const;
  void local.updateTtl('up', failing);
  await settle();
  rig.disk.completeSync();
  await settle();
  rig.disk.killProcess();
  undo();
  // The file has its new name, but no directory can be synced any more.
  rig.disk.inject({ operation: 'syncDirectory', code: 'EIO' });
  await expect((await start()).updateTtl('up', failing)).rejects.toThrow('EIO');
});

test('a stop on a full disk keeps the file of deadlines', async () => {
  const local = await startWith(['up']);
  const deadlineMs = rig.clock.nowMs() + TTL_MS;
  await local.updateTtl('up', PASSING);
  rig.disk.inject({ operation: 'grow', code: 'ENOSPC' });
  await local.stop();
  await expectExpiryAt(await start(), deadlineMs);
});

test('a deadline does not apply to a later file in the form of 0.8', async () => {
  const deadlineMs = rig.clock.nowMs() + 1 + TTL_MS;
  await (await startWith(['up'])).updateTtl('up', PASSING);
  const bytes = writePersisted(await ownFile('up'));
  await writeFileAtomically(rig.disk, '/data/checks', fileName('up'), bytes);
  await expectExpiryAt(await killAndStart(), deadlineMs);
});

test('a damaged record is ignored', async () => {
  const deadlineMs = rig.clock.nowMs() + 1 + TTL_MS;
  await (await startWith(['up'])).updateTtl('up', PASSING);
  const file = await rig.disk.open(DEADLINES);
  await file.write(21, Uint8Array.of(0xff));
  await expectExpiryAt(await killAndStart(), deadlineMs);
});

test("if the file of deadlines fails, the check's own file takes the heartbeat", async () => {
  const local = await startWith(['up']);
  const undo = rig.disk.inject({ operation: 'write', code: 'EIO', pathPart: 'deadlines' });
  await local.updateTtl('up', PASSING);
  expect((await ownFile('up')).ttlState?.expiresAtWallMs).toBe(rig.clock.wallMs() + TTL_MS);
  undo();
  rig.disk.stallSyncs();
  await local.updateTtl('up', PASSING);
  expect(await rig.disk.readFile(DEADLINES)).toHaveLength(64);
});
