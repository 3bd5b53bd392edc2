import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { rootDirectory } from '../../../../test/support/checkout.js';
import { lockFile } from './lock-file.js';
import { isThreadRunning, markThread, readThread } from './lock-thread.js';
import { taskStatus } from './process-start.js';

const RUNTIME = pathToFileURL(join(rootDirectory, 'packages/runtime/dist/index.js')).href;
const HOLDER = `
  const { parentPort, workerData } = require('node:worker_threads');
  const { path, platform, pipe, hasNoSocket } = workerData;
  if (platform) Object.defineProperty(process, 'platform', { value: platform });
  if (hasNoSocket) require('node:net').Server.prototype.listen = () => { throw new Error('none'); };
  parentPort.on('message', () => { throw new Error('the worker fails'); });
  import('${RUNTIME}').then(({ nodeDisk }) => nodeDisk.lock(path)).then(
    () => {
      if (pipe) require('node:fs').writeFile(pipe, Buffer.alloc(1 << 20), () => undefined);
      parentPort.postMessage('taken');
    },
    (error) => parentPort.postMessage(error.code),
  );`;
const LOCKED = { code: 'LOCKED' };
const isLinux = process.platform === 'linux';

let directory: string;
let path: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'konsul-lock-'));
  path = join(directory, 'lock');
});
afterEach(() => rm(directory, { recursive: true }));

async function lockInWorker(more = {}) {
  const worker = new Worker(HOLDER, { eval: true, workerData: { path, ...more }, execArgv: [] });
  onTestFinished(async () => void (await worker.terminate()));
  const [outcome] = await once(worker, 'message');
  return { worker, outcome };
}

async function lockInProcess() {
  const program = `import('${RUNTIME}').then(({ nodeDisk }) => nodeDisk.lock(process.argv[1]))
    .then((lock) => lock.release()).then(() => 'taken', (error) => error.code).then(console.log)`;
  return (await promisify(execFile)(process.execPath, ['-e', program, path])).stdout.trim();
}

describe('the lock of a worker thread', () => {
  test('excludes all others while it runs, and goes to another process after its end', async () => {
    const { worker } = await lockInWorker();
    expect((await lockInWorker()).outcome).toBe('LOCKED');
    await expect(lockFile(path)).rejects.toMatchObject(LOCKED);
    expect(await lockInProcess()).toBe('LOCKED');
    await worker.terminate();
    expect(await lockInProcess()).toBe('taken');
    expect(await readdir(directory)).toEqual([]);
  });

  test('goes to the next worker after it has thrown', async () => {
    const { worker } = await lockInWorker();
    worker.postMessage('fail');
    await once(worker, 'error');
    expect((await lockInWorker()).outcome).toBe('taken');
  });

  test.skipIf(process.platform === 'win32')(
    'without a socket goes to exactly one of those that ask after its end',
    async () => {
      const { worker } = await lockInWorker({ hasNoSocket: true });
      expect(await readdir(directory)).toEqual(['lock']);
      await expect(lockFile(path)).rejects.toMatchObject(LOCKED);
      await worker.terminate();
      const outcomes = await Promise.allSettled(Array.from({ length: 10 }, () => lockFile(path)));
      const locks = outcomes.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
      expect(locks).toHaveLength(1);
      await locks[0]?.release();
    },
  );

  test.skipIf(process.platform === 'win32')('stays if its socket is deleted', async () => {
    await lockInWorker();
    await rm(join(directory, JSON.parse(await readFile(path, 'utf8')).socket));
    await expect(lockFile(path)).rejects.toMatchObject(LOCKED);
  });

  // At a long path, the socket of an ended worker stays, and refuses connections.
  test.runIf(isLinux)('stays until the last write of the worker has ended', async () => {
    await mkdir(join(directory, 'd'.repeat(200)));
    path = join(directory, 'd'.repeat(200), 'lock');
    const pipe = join(directory, 'pipe');
    execFileSync('mkfifo', [pipe]);
    // A write to a pipe lasts until somebody reads.
    const { worker } = await lockInWorker({ pipe });
    const reader = await open(pipe);
    await reader.read(Buffer.alloc(1));
    const ended = worker.terminate();
    const during = await lockFile(path).catch((error) => error);
    await reader.readFile().finally(() => reader.close());
    await ended;
    expect(during).toMatchObject(LOCKED);
    await (await lockFile(path)).release();
  });

  test.runIf(isLinux)('is taken over if a later thread has its id', async () => {
    await lockInWorker({ hasNoSocket: true });
    const holder = JSON.parse(await readFile(path, 'utf8'));
    const thread = { ...holder.thread, startedAtTicks: '1' };
    await writeFile(path, JSON.stringify({ ...holder, thread }));
    await (await lockFile(path)).release();
  });

  test.runIf(isLinux)('stays with a holder in another container', async () => {
    await lockInWorker();
    const holder = JSON.parse(await readFile(path, 'utf8'));
    await writeFile(path, JSON.stringify({ ...holder, thread: { ...holder.thread, id: 1 } }));
    await expect(lockFile(path)).rejects.toMatchObject(LOCKED);
  });

  test.runIf(isLinux)('on macOS does not rely on a file system that cannot lock', async () => {
    await lockInWorker({ platform: 'darwin' });
    expect(JSON.parse(await readFile(path, 'utf8'))).not.toHaveProperty('thread');
  });
});

describe.runIf(isLinux)('the mark of a thread', () => {
  test('shows that it runs, but not to another container', async () => {
    const mark = await markThread(path);
    const thread = readThread(JSON.parse(JSON.stringify(mark?.thread)))!;
    const holder = { pid: process.pid, ...(await taskStatus(process.pid)), thread };
    expect(await isThreadRunning(path, holder)).toBe(true);
    expect(await isThreadRunning(path, { ...holder, startedAtTicks: '1' })).toBeUndefined();
    const ofMac = { ...holder, thread: { id: 1, locksFile: true } };
    expect(await isThreadRunning(path, ofMac)).toBeUndefined();
    await mark?.close();
  });

  test('is left out on macOS if the file system ignores its lock', async () => {
    Object.defineProperty(process, 'platform', { value: 'darwin' });
    onTestFinished(() => void Object.defineProperty(process, 'platform', { value: 'linux' }));
    await writeFile(path, '');
    expect(await markThread(path)).toBeUndefined();
  });
});
