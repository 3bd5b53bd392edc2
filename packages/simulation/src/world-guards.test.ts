import { execFileSync, spawn } from 'node:child_process';
import dgram from 'node:dgram';
import fs, { rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import net from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { World, writePage } from './index.js';

const HOST = '127.0.0.1';
/** As a CommonJS module takes them when it loads. */
const kept = { rmSync, writeFileSync: fs.writeFileSync, execFileSync };

/** A real folder with the file `db`. */
function realFolder(): string {
  const folder = fs.mkdtempSync(join(tmpdir(), 'konsul-guards-'));
  fs.writeFileSync(join(folder, 'db'), 'real');
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function contentOf(folder: string): string[] {
  return fs.readdirSync(folder).map((name) => `${name} ${fs.readFileSync(join(folder, name))}`);
}

describe('a world without options', () => {
  it.each<[string, (folder: string) => unknown]>([
    ['fs.rmSync', (folder) => rmSync(folder, { recursive: true })],
    ['fs.promises.rm', (folder) => rm(folder, { recursive: true })],
    ['fs.writeFile', (folder) => fs.writeFile(join(folder, 'db'), '', String)],
    ['fs.createWriteStream', (folder) => fs.createWriteStream(join(folder, 'db'))],
    ['fs.openSync', (folder) => fs.openSync(join(folder, 'db'), 'w')],
    ['fs.openSync', (folder) => fs.openSync(join(folder, 'db'), 'a')],
    ['fs.openSync', (folder) => fs.openSync(join(folder, 'db'), 'r+')],
    ['fs.promises.open', (folder) => fs.promises.open(join(folder, 'new'), fs.constants.O_CREAT)],
    ['fs', (folder) => kept.rmSync(folder, { recursive: true })],
    ['fs', (folder) => kept.writeFileSync(join(folder, 'db'), '')],
    ['net.Server.listen', () => net.createServer().listen(0, HOST)],
    ['net.Socket.connect', (folder) => net.connect(join(folder, 'missing.sock'))],
    ['dgram.Socket.bind', () => dgram.createSocket('udp4').bind(0, HOST)],
    ['child_process.ChildProcess.spawn', () => spawn(process.execPath, ['-v'])],
    ['child_process.spawnSync', () => kept.execFileSync(process.execPath, ['-v'])],
  ])('fails at %s, even if the node catches the error (%#)', async (name, call) => {
    const folder = realFolder();
    const world = new World({ seed: 1 });
    world.addNode('a', async ({ clock }) => {
      await new Promise<void>((resolve) => clock.schedule(5, resolve));
      await (async () => call(folder))().catch(String);
    });
    await expect(world.runAsync(10)).rejects.toThrow(
      new RegExp(`NODE_FAULT.*${name}\\S* would use the real machine.*warnsOfRealIo: false`),
    );
    expect(contentOf(folder)).toEqual(['db real']);
  });

  it('allows reads, open descriptors, offloaded writes, a page, and writes between runs', async () => {
    const folder = realFolder();
    const log = fs.openSync(join(folder, 'log'), 'w');
    const world = new World({ seed: 1 });
    world.addNode('a', async ({ offload }) => {
      fs.closeSync(fs.openSync(join(folder, 'db'), 'r'));
      fs.writeFileSync(log, fs.readFileSync(join(folder, 'db'), 'utf8'));
      await offload(() => fs.promises.writeFile(join(folder, 'offloaded'), 'x'));
      writePage(world, join(folder, 'page.html'));
    });
    await world.runAsync(10);
    rmSync(join(folder, 'page.html'));
    fs.closeSync(log);
    await world.runAsync(20);
    expect(contentOf(folder)).toEqual(['db real', 'log real', 'offloaded x']);
  });

  it('fails only the world whose event has made the call', async () => {
    const folder = realFolder();
    const [wrong, right] = [new World({ seed: 1 }), new World({ seed: 2 })];
    wrong.clock.schedule(5, () => rmSync(folder, { recursive: true }));
    right.clock.schedule(5, () => undefined);
    const outcomes = await Promise.allSettled([wrong.runAsync(10), right.runAsync(10)]);
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
  });
});

it('warnsOfRealIo: false lets a test write inside of complete', async () => {
  const folder = realFolder();
  const world = new World({ seed: 1, warnsOfRealIo: false });
  const due = new Promise<void>((resolve) => world.clock.schedule(5, resolve));
  await world.complete(due.then(() => fs.writeFileSync(join(folder, 'db'), 'changed')));
  expect(contentOf(folder)).toEqual(['db changed']);
});

it('interceptsNodeApis alone keeps the real disk safe, and loses a file that was not synced', async () => {
  const folder = realFolder();
  const survivors = new Set<boolean>();
  for (let seed = 1; seed <= 10; seed += 1) {
    await using world = new World({ seed, interceptsNodeApis: true });
    world.addNode(
      'a',
      () => {
        rmSync(folder, { recursive: true });
        fs.writeFileSync('note', 'x');
      },
      { cwd: '/app' },
    );
    world.crash('a');
    survivors.add(world.disk('a').readdir().includes('note'));
  }
  expect([survivors.has(false), contentOf(folder)]).toEqual([true, ['db real']]);
});
