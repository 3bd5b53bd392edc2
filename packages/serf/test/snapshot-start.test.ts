import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Disk, nodeDisk, seededRng, silentLogger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { VirtualDisk } from '@konsul/simulation';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createSerf, type Serf, type SerfOptions } from '../src/index.js';

const running: Serf[] = [];
let directory = '';
let path = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-serf-'));
  path = join(directory, 'local.snapshot');
});

afterEach(async () => {
  await Promise.all(running.splice(0).map((serf) => serf.stop()));
  await rm(directory, { recursive: true, force: true });
});

function keeper(options: Partial<SerfOptions> = {}): Serf {
  const bind = { host: '127.0.0.1', port: 0 };
  const serf = createSerf({ name: 'a', profile: 'local', bind, snapshotPath: path, ...options });
  running.push(serf);
  return serf;
}

describe('a file with other content is refused and not changed:', () => {
  test.each<[string, string | Uint8Array]>([
    ['a text', 'dear diary\n'],
    ['a line without an end', 'dear diary'],
    ['a text of another encoding', Buffer.from('dear café', 'latin1')],
    ['settings that are all comments', '# role = web\n\n# port = 7946\n'],
    ['a snapshot of nothing readable', 'alive: nobody\nclock: late\n'],
    ['zeros and bytes', Uint8Array.of(0, 0, 0, 0, 2, 1, 7)],
    ['bytes', Uint8Array.from({ length: 5_000 }, (_, index) => (index * 7_919) & 0xff)],
  ])('%s', async (_, content) => {
    await writeFile(path, content);
    const serf = keeper();
    await expect(serf.start()).rejects.toMatchObject({
      code: 'SNAPSHOT_UNUSABLE',
      detail: expect.stringContaining(`snapshot ${path} holds nothing`),
    });
    expect(serf.state).toBe('stopped');
    expect(Buffer.compare(await readFile(path), Buffer.from(content))).toBe(0);
    expect(await readdir(directory)).toEqual(['local.snapshot']);
  });
});

test.each<[string, string]>([
  ['nothing', ''],
  ['a line end', '\n'],
  ['the beginning of a first line', 'ali'],
  ['most of a first line', 'alive: b 127.0.0.1'],
  ['zeros, where a power failure came before the disk,', '\0'.repeat(69)],
  ['zeros and a piece of text', `${'\0'.repeat(512)}1:7946\nclock: 5`],
  ['a first line that ends in zeros', `ali${'\0'.repeat(40)}`],
  ['pieces of text between zeros', `\0\0.0.1:7946\ncl${'\0'.repeat(512)}ive: b\0\0`],
  ['a torn tail', 'clock: 5\nclock: \0\0\0\0'],
  ['lines of others as well', 'clock: 5\nweather: fine\n'],
])('a file with %s is a snapshot', async (_, content) => {
  await writeFile(path, content);
  const serf = keeper();
  await serf.start();
  await serf.stop();
  expect(await readFile(path, 'utf8')).toContain('alive: a 127.0.0.1:');
});

test("an unreadable file at a path of the program's own is set aside with a warning", async () => {
  const content = Buffer.of(0, 0, 7, 255, 10, 1);
  await writeFile(path, content);
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const serf = keeper({ isSnapshotPathOwn: true, logger });
  await serf.start();
  await serf.stop();
  expect(warnings).toContainEqual(expect.stringContaining('was set aside'));
  expect(await readFile(`${path}.damaged`)).toEqual(content);
  expect(await readFile(path, 'utf8')).toMatch(/^alive: a 127\.0\.0\.1:/m);
});

test('a directory or device is refused as a snapshot', async () => {
  await mkdir(path);
  await expect(keeper().start()).rejects.toThrow(
    `[SNAPSHOT_UNUSABLE] snapshot ${path} is a directory`,
  );
  await expect(keeper({ snapshotPath: '/dev/null' }).start()).rejects.toThrow(
    '[SNAPSHOT_UNUSABLE] snapshot /dev/null is not a regular file',
  );
});

test('only one member at a time can use a file', async () => {
  const first = keeper();
  await first.start();
  const second = keeper({ name: 'b' });
  await expect(second.start()).rejects.toMatchObject({
    code: 'SNAPSHOT_LOCKED',
    detail: expect.stringMatching(
      new RegExp(`^snapshot ${path} is in use: .* by process ${process.pid}$`),
    ),
  });
  // The refused member must not release the lock of the first one.
  await expect(keeper({ name: 'c' }).start()).rejects.toMatchObject({ code: 'SNAPSHOT_LOCKED' });
  await first.stop();
  const last = keeper({ name: 'd' });
  await last.start();
  await last.stop();
  expect(await readFile(path, 'utf8')).toContain('alive: d ');
});

test('a snapshot that cannot be written leads to an error at the start, and the file is unlocked', async () => {
  const disk = new VirtualDisk({ rng: seededRng(1) });
  const options = { snapshotPath: '/data/snapshot', disk };
  const undo = disk.inject({ operation: 'write', code: 'ENOSPC' });
  const serf = keeper(options);
  await expect(serf.start()).rejects.toMatchObject({
    code: 'SNAPSHOT_UNUSABLE',
    detail: expect.stringMatching(/^snapshot \/data\/snapshot cannot be written: .*ENOSPC/),
  });
  expect(serf.state).toBe('stopped');
  undo();
  await keeper(options).start();
});

test.each(['clock: 5\n', 'damaged\n', undefined])(
  'with startsOnFullDisk, a snapshot with %j stays as it is while its lock does not fit',
  async (content) => {
    if (content !== undefined) await writeFile(path, content);
    const full = Object.assign(new Error('full'), { code: 'ENOSPC' });
    const disk = { ...nodeDisk, lock: () => Promise.reject(full) };
    const options = { disk, isSnapshotPathOwn: true };
    await expect(keeper(options).start()).rejects.toMatchObject({ code: 'SNAPSHOT_UNUSABLE' });
    const serf = keeper({ ...options, startsOnFullDisk: true });
    await serf.start();
    await serf.stop();
    const names = await readdir(directory);
    const texts = await Promise.all(names.map((name) => readFile(join(directory, name), 'utf8')));
    expect(texts).toEqual(content === undefined ? [] : [content]);
  },
);

test('a member that has started on a full disk locks and writes its snapshot later', async () => {
  const lock = vi.fn(nodeDisk.lock);
  lock.mockRejectedValue(Object.assign(new Error('full'), { code: 'ENOSPC' }));
  const clock = new ManualClock();
  const serf = keeper({ disk: { ...nodeDisk, lock }, clock, startsOnFullDisk: true });
  await serf.start();
  lock.mockImplementation(nodeDisk.lock);
  const readLater = () => {
    clock.advanceBy(10_000);
    return readFile(path, 'utf8').catch(() => '');
  };
  await expect.poll(readLater).toContain('alive: a ');
  await expect(keeper({ name: 'b' }).start()).rejects.toMatchObject({ code: 'SNAPSHOT_LOCKED' });
});

test('a snapshot is replaced on Windows, where no open file can be, at a path with backslashes', async () => {
  const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
  onTestFinished(() => platform.mockRestore());
  const opened = new Set<string>();
  const disk: Disk = {
    ...nodeDisk,
    async open(name, options) {
      const file = await nodeDisk.open(name, options);
      opened.add(name);
      return { ...file, close: () => file.close().finally(() => opened.delete(name)) };
    },
    async rename(from, to) {
      if (opened.has(to)) throw Object.assign(new Error(`EPERM: rename ${to}`), { code: 'EPERM' });
      await nodeDisk.rename(from, to);
    },
  };
  const serf = keeper({ disk, snapshotPath: `${directory}\\deep\\local.snapshot` });
  await serf.start();
  await serf.stop();
  expect(await readFile(join(directory, 'deep', 'local.snapshot'), 'utf8')).toMatch(/^alive: a /m);
  expect([...opened]).toEqual([]);
});
