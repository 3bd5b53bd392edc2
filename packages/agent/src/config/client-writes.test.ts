import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeDisk, writeFileAtomically } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { openDataDirectory } from './data-directory.js';

const FULL = Object.assign(new Error('ENOSPC: no space'), { code: 'ENOSPC' });

let root: string;
let path: string;
let hasSpace: boolean;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'konsul-full-'));
  path = join(root, 'data');
  hasSpace = true;
});
afterEach(() => rm(root, { recursive: true }));

/** Only the lock fails for lack of space, so every other change would show. */
const disk = {
  ...nodeDisk,
  lock: (file: string) => (hasSpace ? nodeDisk.lock(file) : Promise.reject(FULL)),
};

async function open(more = {}) {
  const [clock, condition] = [new ManualClock(), { raise: vi.fn(), clear: vi.fn() }];
  const node = { datacenter: 'dc1', nodeName: 'a', isServer: false, nodeId: undefined };
  const waiting = { clock, condition };
  const directory = await openDataDirectory({ ...node, path, disk, waiting, ...more });
  onTestFinished(() => directory.release());
  const write = (name: string, text = '') =>
    writeFileAtomically(directory.disk, path, name, Buffer.from(text));
  return { directory, clock, condition, write };
}

test('without the lock nothing is changed, and a server does not start', async () => {
  const former = await open();
  await former.write('old');
  await former.directory.release();
  hasSpace = false;
  await expect(open({ isServer: true })).rejects.toThrow('cannot be locked: ENOSPC');
  const { directory, condition, write } = await open({ nodeName: 'renamed' });
  expect(directory.nodeId).toBe(former.directory.nodeId);
  expect(condition.raise).toHaveBeenCalled();
  await directory.disk.makeDirectory(`${path}/serf`);
  await expect(write('new')).rejects.toThrow('ENOSPC');
  await expect(directory.disk.remove(`${path}/old`)).rejects.toThrow('ENOSPC');
  await expect(directory.disk.rename(`${path}/old`, `${path}/new`)).rejects.toThrow('ENOSPC');
  expect(await disk.list(path)).toEqual(['konsul.json', 'old']);
  expect(`${await disk.readFile(`${path}/konsul.json`)}`).not.toContain('renamed');
});

test('once there is space, the agent locks, stores its id and repeats its writes', async () => {
  hasSpace = false;
  const { directory, clock, condition, write } = await open();
  await directory.disk.makeDirectory(`${path}/serf`);
  directory.writes?.repeat('keys', FULL, () => write('serf/keys'));
  // A log in the directory is no sign of another agent.
  await writeFileAtomically(nodeDisk, path, 'konsul.log', Buffer.from('text'));
  hasSpace = true;
  clock.advanceBy(2000);
  await expect.poll(() => condition.clear).toHaveBeenCalled();
  expect(await disk.list(`${path}/serf`)).toEqual(['keys']);
  expect(await disk.list(path)).not.toContain('space-check');
  await expect(open()).rejects.toThrow('is in use');
  await directory.release();
  await expect(write('late')).rejects.toThrow('is closed');
  expect((await open()).directory.nodeId).toBe(directory.nodeId);
});

type Opened = Awaited<ReturnType<typeof open>>;

test.each<[string, (other: Opened) => Promise<void>]>([
  ['added', (other) => other.write('services/b.json')],
  ['changed', (other) => other.write('services/a.json', 'new')],
  ['removed', (other) => other.directory.disk.remove(`${path}/services/a.json`)],
])('the directory is lost if another agent has %s a file, and has gone', async (_, change) => {
  const first = await open();
  await first.directory.disk.makeDirectory(`${path}/services`);
  await first.write('services/a.json', 'old');
  await first.directory.release();
  hasSpace = false;
  const waiting = await open();
  hasSpace = true;
  const other = await open();
  await change(other);
  await other.directory.release();
  await expect(waiting.write('mine')).rejects.toThrow('was changed by another process');
  expect((await waiting.directory.writes?.lost)?.message).toContain('was changed');
  expect(await disk.list(path)).toEqual(['konsul.json', 'services']);
});

test('of three agents that wait for one directory, exactly one writes it', async () => {
  await (await open()).directory.release();
  for (let round = 0; round < 10; round += 1) {
    hasSpace = false;
    const agents = await Promise.all([open(), open(), open()]);
    hasSpace = true;
    const remove = ({ directory }: Opened) => directory.disk.remove(`${path}/none`);
    const outcomes = await Promise.allSettled(agents.map(remove));
    const losers = agents.filter((_, at) => outcomes[at]?.status === 'rejected');
    expect(losers).toHaveLength(2);
    for (const agent of agents) if (!losers.includes(agent)) await agent.directory.release();
    for (const loser of losers) await expect(remove(loser)).rejects.toThrow('locked by another');
  }
});

test('if only the lock fits, no other file precedes the identity', async () => {
  const opens = vi.fn(nodeDisk.open).mockRejectedValueOnce(FULL).mockRejectedValueOnce(FULL);
  const { directory, write } = await open({ disk: { ...nodeDisk, open: opens } });
  await expect(write('sidecars.json')).rejects.toThrow('ENOSPC');
  await write('sidecars.json');
  expect(`${await disk.readFile(`${path}/konsul.json`)}`).toContain(directory.nodeId);
});

test('a stop during the attempt to lock leaves the directory unlocked', async () => {
  await (await open()).directory.release();
  hasSpace = false;
  const { directory, write } = await open();
  hasSpace = true;
  const writing = write('late').catch(() => undefined);
  await directory.release();
  await writing;
  expect(await disk.list(path)).not.toContain('agent.lock');
});
