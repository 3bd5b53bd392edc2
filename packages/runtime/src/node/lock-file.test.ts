import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { promises } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { lockFile } from './lock-file.js';

let directory: string;
let path: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-lock-'));
  path = join(directory, 'lock');
});
afterEach(() => rm(directory, { recursive: true }));

const HELD = ['lock', expect.stringMatching(/^lock\.\w+\.sock$/)];

/** The id of a process that has ended. */
function deadProcessId(): number {
  return spawnSync(process.execPath, ['-e', '']).pid;
}

function imitate(platform: string): void {
  const real = process.platform;
  Object.defineProperty(process, 'platform', { value: platform });
  onTestFinished(() => void Object.defineProperty(process, 'platform', { value: real }));
}

describe('a lock file', () => {
  it('names its holder, and leaves no file behind', async () => {
    const lock = await lockFile(path);
    expect(JSON.parse(await readFile(path, 'utf8'))).toMatchObject({ pid: process.pid });
    expect(await readdir(directory)).toEqual(HELD);
    await expect(lockFile(path)).rejects.toMatchObject({
      code: 'LOCKED',
      message: `[LOCKED] ${path} is held by process ${process.pid}`,
    });
    expect(await readdir(directory)).toEqual(HELD);
    await lock.release();
    expect(await readdir(directory)).toEqual([]);
  });

  it.runIf(process.platform === 'linux')('is taken over from a zombie process', async () => {
    const parent = spawn('sh', ['-c', 'sleep 60 & echo $!; exec sleep 60']);
    try {
      const [line] = (await once(parent.stdout, 'data')) as [Buffer];
      const pid = Number(line);
      // Wait until the shell has started its child and become `sleep`. `sleep` never reaps the
      // child, so the killed child stays a zombie.
      await eventually(async () => {
        expect(await readFile(`/proc/${parent.pid}/comm`, 'utf8')).toBe('sleep\n');
      });
      process.kill(pid, 'SIGKILL');
      await writeFile(path, JSON.stringify({ pid, startedAtTicks: '' }));
      const lock = await eventually(() => lockFile(path));
      expect(() => process.kill(pid, 0)).not.toThrow();
      await lock.release();
    } finally {
      parent.kill();
    }
  });

  it.each([
    ['a short path', 'data'],
    ['a path that is too long for a socket', 'd'.repeat(200)],
  ])('at %s stays with a holder in another container', async (_, name) => {
    await mkdir(join(directory, name));
    const deep = join(directory, name, 'lock');
    const lock = await lockFile(deep);
    // Seen from another container, the holder's id is that of no process, or of another one.
    const holder = JSON.parse(await readFile(deep, 'utf8')) as object;
    for (const pid of [deadProcessId(), process.pid]) {
      await writeFile(deep, JSON.stringify({ ...holder, pid, startedAtTicks: '1' }));
      await expect(lockFile(deep)).rejects.toMatchObject({ code: 'LOCKED' });
    }
    await lock.release();
    expect(await readdir(join(directory, name))).toEqual([]);
  });

  it.runIf(process.platform === 'linux')(
    'stays with a frozen holder, and is taken over once that is killed',
    async () => {
      const socket = 'lock.0123456789ab.sock';
      const program = `net.createServer().listen({ path: '${socket}', backlog: 1 }, console.log)`;
      const holder = spawn(process.execPath, ['-e', program], { cwd: directory });
      try {
        await once(holder.stdout, 'data');
        // In this container, the holder's id belongs to a process that outlives it.
        await writeFile(path, JSON.stringify({ pid: process.pid, startedAtTicks: '', socket }));
        holder.kill('SIGSTOP');
        for (let count = 0; count < 5; count += 1) {
          await expect(lockFile(path)).rejects.toMatchObject({ code: 'LOCKED' });
        }
      } finally {
        holder.kill('SIGKILL');
      }
      await once(holder, 'exit');
      await (await lockFile(path)).release();
      expect(await readdir(directory)).toEqual([]);
    },
  );

  it('is taken over from a process that has ended', async () => {
    await writeFile(path, JSON.stringify({ pid: deadProcessId(), startedAtTicks: '1' }));
    const lock = await lockFile(path);
    expect(JSON.parse(await readFile(path, 'utf8'))).toMatchObject({ pid: process.pid });
    await lock.release();
  });

  it('is taken over if its process id now belongs to another program', async () => {
    await writeFile(path, JSON.stringify({ pid: process.pid, startedAtTicks: '1' }));
    await (await lockFile(path)).release();
  });

  it.runIf(spawnSync('ps').status === 0)(
    'on macOS is taken over if a later process has its id',
    async () => {
      imitate('darwin');
      const lock = await lockFile(path);
      const holder = { ...JSON.parse(await readFile(path, 'utf8')), startedAtTicks: '' };
      await lock.release();
      await writeFile(path, JSON.stringify(holder));
      await expect(lockFile(path)).rejects.toMatchObject({ code: 'LOCKED' });
      await writeFile(
        path,
        JSON.stringify({ ...holder, startedAtMs: holder.startedAtMs - 3_600_000 }),
      );
      await (await lockFile(path)).release();
    },
  );

  it('on Windows is taken over once its pipe is gone, whoever has its id', async () => {
    // Other systems take the name of the pipe for a file in the working directory.
    const cwd = process.cwd();
    process.chdir(directory);
    onTestFinished(() => process.chdir(cwd));
    imitate('win32');
    const lock = await lockFile(path);
    const holder = await readFile(path);
    await expect(lockFile(path)).rejects.toMatchObject({ code: 'LOCKED' });
    await lock.release();
    await writeFile(path, holder);
    await (await lockFile(path)).release();
  });

  it('is taken over if its content is invalid', async () => {
    await writeFile(path, 'half a li');
    await (await lockFile(path)).release();
  });

  it('goes to exactly one of many processes that ask at the same time', async () => {
    const pid = deadProcessId();
    for (let round = 0; round < 20; round += 1) {
      await writeFile(path, JSON.stringify({ pid, startedAtTicks: '1' }));
      const outcomes = await Promise.allSettled(Array.from({ length: 20 }, () => lockFile(path)));
      const locks = outcomes.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
      expect(locks).toHaveLength(1);
      expect(await readdir(directory)).toEqual(HELD);
      await locks[0]?.release();
    }
  });

  it('survives the death of a process that was taking it over', async () => {
    const dead = JSON.stringify({ pid: deadProcessId(), startedAtTicks: '1' });
    await writeFile(path, dead);
    await writeFile(`${path}.takeover`, dead);
    await (await lockFile(path)).release();
    expect(await readdir(directory)).toEqual([]);
  });

  it('is not released by a second release of an earlier holder', async () => {
    const first = await lockFile(path);
    await first.release();
    const second = await lockFile(path);
    await first.release();
    await expect(lockFile(path)).rejects.toMatchObject({ code: 'LOCKED' });
    await second.release();
  });

  it('on a full disk tells a running holder from a lack of space', async () => {
    const lock = await lockFile(path);
    const dead = JSON.stringify({ pid: deadProcessId(), startedAtTicks: '1' });
    await writeFile(`${path}-of-the-dead`, dead);
    const full = vi.spyOn(promises, 'writeFile');
    full.mockRejectedValue(Object.assign(new Error('full'), { code: 'ENOSPC' }));
    syncBuiltinESMExports();
    onTestFinished(() => {
      full.mockRestore();
      syncBuiltinESMExports();
    });
    await expect(lockFile(path)).rejects.toMatchObject({ code: 'LOCKED' });
    await lock.release();
    for (const free of [path, `${path}-of-the-dead`])
      await expect(lockFile(free)).rejects.toMatchObject({ code: 'ENOSPC' });
    expect(await readdir(directory)).toEqual(['lock-of-the-dead']);
  });

  it('cannot be created without its directory', async () => {
    await expect(lockFile(join(directory, 'none', 'lock'))).rejects.toMatchObject({
      code: 'ENOENT',
    });
  });
});
