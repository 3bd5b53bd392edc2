import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { eventually } from '../../../../test-support/eventually.js';
import { lockFile } from './lock-file.js';

let directory: string;
let path: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-lock-'));
  path = join(directory, 'lock');
});
afterEach(() => rm(directory, { recursive: true }));

/** The id of a process that has ended. */
function deadProcessId(): number {
  return spawnSync(process.execPath, ['-e', '']).pid;
}

describe('a lock file', () => {
  it('names its holder, and leaves no other file', async () => {
    const lock = await lockFile(path);
    expect(JSON.parse(await readFile(path, 'utf8'))).toMatchObject({ pid: process.pid });
    expect(await readdir(directory)).toEqual(['lock']);
    await expect(lockFile(path)).rejects.toMatchObject({
      code: 'LOCKED',
      message: `[LOCKED] ${path} is held by process ${process.pid}`,
    });
    expect(await readdir(directory)).toEqual(['lock']);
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

  it('is taken over if its content is invalid', async () => {
    await writeFile(path, 'half a li');
    await (await lockFile(path)).release();
  });

  it('goes to exactly one of many processes that ask at the same time', async () => {
    const pid = deadProcessId();
    for (let round = 0; round < 20; round += 1) {
      await writeFile(path, JSON.stringify({ pid, startedAtTicks: '1' }));
      const outcomes = await Promise.allSettled(Array.from({ length: 20 }, () => lockFile(path)));
      expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
      expect(await readdir(directory)).toEqual(['lock']);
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

  it('cannot be created without its directory', async () => {
    await expect(lockFile(join(directory, 'none', 'lock'))).rejects.toMatchObject({
      code: 'ENOENT',
    });
  });
});
