import fs from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { type SimulatedNode, World } from '../../src/index.js';
import { emptyWorld, writeProgram } from '../programs/program-files.js';
import { inNode, worldWith } from './open-world.js';

/** The wrappers of the warning would stay on top of those of an open world. */
const plainWorld = (): World => new World({ seed: 1, warnsOfRealIo: false });

const SEEDS = Array.from({ length: 16 }, (_, seed) => seed);

const fileLines = (world: World): string[] =>
  world.trace.lines().flatMap((line) => /: file (.*)/.exec(line)?.[1] ?? []);

it('a program reads real files, and writes only to its own disk, in every style', async () => {
  const main = writeProgram({
    'main.mjs': `import fs from 'node:fs'; import { promisify } from 'node:util';
      import { pipeline } from 'node:stream/promises';
      fs.appendFileSync('real.txt', await promisify(fs.readFile)('given.txt', 'utf8'));
      await fs.promises.mkdir('data');
      await pipeline(fs.createReadStream('real.txt'), fs.createWriteStream('data/new', { flush: true }));
      await fs.promises.rename('data/new', 'data/db');
      fs.fsyncSync(fs.openSync('data', 'r'));
      fs.rmSync('old.txt');
      console.log(fs.readdirSync('.').join());`,
    'real.txt': 'real',
    'old.txt': '',
  });
  const cwd = dirname(main);
  const world = emptyWorld();
  const program = world.addProgram('a', main, { cwd, files: { 'given.txt': '+' } });
  world.addNode('b', () => undefined, { cwd });
  await world.runAsync(1000);
  expect([program.stdout, program.exitCode]).toEqual([
    'data,given.txt,main.mjs,package.json,real.txt\n',
    0,
  ]);
  expect(world.disk('a').readFile('data/db', 'utf8')).toBe('real+');
  expect(fileLines(world)).toEqual([
    'write real.txt 1 bytes',
    'create data/',
    'create data/new',
    'write data/new 5 bytes',
    'sync data/new',
    'rename data/new > data/db',
    'sync data/',
    'remove old.txt',
  ]);
  const real = ['main.mjs', 'old.txt', 'package.json', 'real.txt'];
  expect([world.disk('b').readdir(), fs.readdirSync(cwd)]).toEqual([real, real]);
  expect(fs.readFileSync(`${cwd}/real.txt`, 'utf8')).toBe('real');
});

it('node.disk, node:fs and the test see the same files, also while the node is down', async () => {
  const world = emptyWorld();
  let seen = '';
  const boot = async ({ disk }: SimulatedNode) => {
    fs.writeFileSync('shared', fs.readFileSync('in/given'));
    const file = await disk.open('shared');
    await file.write(await file.size(), Buffer.from('!'));
    seen = fs.readFileSync('/app/shared', 'utf8');
  };
  world.addNode('a', boot, { cwd: '/app', files: { 'in/given': 'first' } });
  await world.settle();
  expect(seen).toBe('first!');
  world.crash('a');
  world.disk('a').writeFile('in/given', 'second');
  world.disk('a').crash();
  expect(world.disk('a').readdir('in')).toEqual(['given']);
  world.restart('a');
  await world.settle();
  expect(world.disk('a').readFile('shared', 'utf8')).toBe('second!');
});

it('each start of a program begins in its cwd, and chdir stays inside it', async () => {
  const main = writeProgram({
    'main.cjs': `const fs = require('fs'), path = require('path'), os = require('os');
      const first = process.cwd();
      fs.mkdirSync('sub', { recursive: true });
      process.chdir('sub');
      fs.writeFileSync('/dev/null', 'gone');
      fs.writeFileSync('/dev/stdout', [first, path.resolve('x'), fs.readdirSync(os.tmpdir()).length, ''].join(' '));
      fs.mkdtempSync(os.tmpdir() + '/x');`,
  });
  const [world, before] = [emptyWorld(), process.cwd()];
  const program = world.addProgram('a', main, { cwd: '/app' });
  await world.runAsync(10);
  world.restart('a');
  expect([program.stdout, process.cwd()]).toEqual(['/app /app/sub/x 0 /app /app/sub/x 1 ', before]);
});

describe('a power failure', () => {
  /** Replaces `db`, and returns each content that a power failure can leave, with the lines about the loss. */
  async function outcomes(syncs: { file?: boolean; directory?: boolean }) {
    const found = new Map<string, string[]>();
    const world = emptyWorld();
    for (const seed of SEEDS) {
      const name = `n${seed}`;
      world.addNode(name, () => undefined, { cwd: '/app', files: { db: 'old' } });
      await inNode(world, name, async () => {
        await fs.promises.writeFile('tmp', 'new', { flush: syncs.file === true });
        await fs.promises.rename('tmp', 'db');
        if (syncs.directory) await (await fs.promises.open('.')).sync();
      });
      const count = fileLines(world).length;
      world.crash(name);
      found.set(world.disk(name).readFile('db', 'utf8'), fileLines(world).slice(count));
    }
    return Object.fromEntries(found);
  }

  it('can empty a file that was renamed without a sync', async () => {
    const found = await outcomes({ directory: true });
    expect(found['']).toEqual(['lost db: 3 of 3 bytes that were not synced']);
    expect(found['new']).toEqual([]);
  });

  it('can undo a rename until the directory is synced', async () => {
    expect(await outcomes({ file: true })).toEqual({
      old: expect.arrayContaining([
        'lost db: the rename was undone, as its directory was not synced',
      ]),
      new: [],
    });
  });

  it('loses nothing after both syncs', async () => {
    expect(await outcomes({ file: true, directory: true })).toEqual({ new: [] });
  });

  const { O_WRONLY, O_SYNC, O_TRUNC } = fs.constants;
  const appendWith = (flag: string, end: (fd: number) => void = String): void => {
    const fd = fs.openSync('db', flag);
    fs.writeSync(fd, '!');
    end(fd);
  };
  const moveToNewDirectory = (): void => {
    fs.mkdirSync('a/b', { recursive: true });
    fs.writeFileSync('tmp', 'new', { flush: true });
    fs.renameSync('tmp', 'a/b/db');
    fs.fsyncSync(fs.openSync('a/b', 'r'));
  };
  const syncAnotherDirectory = (): void => {
    fs.mkdirSync('a');
    fs.writeFileSync('a/db', 'new', { flush: true });
    fs.fsyncSync(fs.openSync('.', 'r'));
  };
  const makeSibling = (): void => {
    fs.writeFileSync('other', 'new', { flush: true });
    fs.mkdirSync('a');
  };
  const swapDirectories = (): void => {
    moveToNewDirectory();
    fs.mkdirSync('c');
    fs.renameSync('a/b', 'c/b');
    fs.renameSync('a', 'c/b/a');
    fs.fsyncSync(fs.openSync('c/b', 'r'));
  };
  const syncOnlySecondWrite = (): void => {
    fs.writeFileSync('db', 'O', { flag: 'r+' });
    fs.writeFileSync('db', '!', { flag: 'as', encoding: 'utf8' });
  };

  it.each<[string, () => void, string, string[]]>([
    ['a synced move, at the old name', moveToNewDirectory, 'tmp', ['missing']],
    ['a sync of another directory', syncAnotherDirectory, 'a/db', ['missing', 'new']],
    ['a new directory beside a new file', makeSibling, 'other', ['missing', 'new']],
    ['a synced move of a directory into its former child', swapDirectories, 'c/b/db', ['new']],
    ['O_SYNC behind a write without it', syncOnlySecondWrite, 'db', ['older!', 'Older!']],
    ['an append with fdatasync', () => appendWith('a', fs.fdatasyncSync), 'db', ['older!']],
    ['an append with O_SYNC', () => appendWith('as'), 'db', ['older!']],
    ['an append without a sync', () => appendWith('a'), 'db', ['older', 'older!']],
    [
      'a replacement with O_SYNC',
      () => fs.writeSync(fs.openSync('db', O_WRONLY | O_TRUNC | O_SYNC), 'new'),
      'db',
      ['new'],
    ],
    ['a synced move to a new directory', moveToNewDirectory, 'a/b/db', ['new']],
    [
      'a new file whose directory was not synced',
      () => fs.writeFileSync('other', 'new', { flush: true }),
      'other',
      ['missing', 'new'],
    ],
  ])('after %s', (_, boot, path, contents) => {
    const world = emptyWorld();
    const found = SEEDS.map((seed) => {
      const name = `n${seed}`;
      world.addNode(name, () => void boot(), { cwd: '/app', files: { db: 'older' } });
      world.crash(name);
      const disk = world.disk(name);
      return disk.save().paths.includes(`/app/${path}`) ? disk.readFile(path, 'utf8') : 'missing';
    });
    expect(new Set(found)).toEqual(new Set(contents));
  });

  it.each([
    ['fsyncSync', async (fd: number) => fs.fsyncSync(fd)],
    ['fsync', promisify((fd: number, done: fs.NoParamCallback) => fs.fsync(fd, done))],
  ])('loses the data of a failed %s, although a later one succeeds', async (_, sync) => {
    const world = worldWith({ db: 'old' });
    const fd = world.runIn('a', () => fs.openSync('db', 'a'));
    world.runIn('a', () => fs.writeSync(fd, '!'));
    const undo = world.disk('a').inject({ operation: 'sync', code: 'EIO' });
    await expect(inNode(world, 'a', () => sync(fd))).rejects.toThrow('EIO');
    undo();
    await inNode(world, 'a', () => sync(fd));
    world.crash('a');
    expect(world.disk('a').readFile('db', 'utf8')).toBe('old');
  });

  it('keeps the real content of a file that the node has appended to', () => {
    const path = writeProgram({ real: 'real' });
    const world = emptyWorld();
    const found = SEEDS.map((seed) => {
      world.addNode(`n${seed}`, () => fs.appendFileSync(path, '!'));
      world.crash(`n${seed}`);
      return world.disk(`n${seed}`).readFile(path, 'utf8');
    });
    expect(new Set(found)).toEqual(new Set(['real', 'real!']));
  });

  it('can fall between two asynchronous calls', async () => {
    const world = worldWith();
    world.runIn('a', () => void fs.promises.mkdir('a').then(() => fs.promises.mkdir('b')));
    for (let ms = 0; ms < 2 && world.disk('a').readdir().length === 0; ms += 0.04)
      await world.runAsync(ms);
    world.crash('a');
    await world.runAsync(10);
    expect(world.disk('a').readdir()).toEqual(['a']);
  });

  it('moves a directory as a whole or not at all, and can bring a removed real file back', async () => {
    const cwd = dirname(writeProgram({ real: '', 'from/f': 'text' }));
    const world = emptyWorld();
    const listings = SEEDS.map((seed) => {
      const name = `n${seed}`;
      const boot = (): void => {
        fs.renameSync('from', 'to');
        fs.unlinkSync('real');
      };
      world.addNode(name, boot, { cwd });
      world.crash(name);
      const names = world.disk(name).readdir();
      expect(world.disk(name).readFile(names.includes('to') ? 'to/f' : 'from/f', 'utf8')).toBe(
        'text',
      );
      return names.join();
    });
    expect(new Set(listings)).toEqual(
      new Set(['from,package.json,real', 'package.json,real,to', 'package.json,to']),
    );
  });
});

it('a kill keeps all writes, a saved disk keeps its links, and a lost disk keeps nothing', () => {
  const world = worldWith({ given: 'x' });
  world.runIn('a', () => {
    fs.writeFileSync('one', 'unsynced');
    fs.linkSync('one', 'two');
    fs.symlinkSync('two', 'three');
  });
  world.crash('a', { type: 'process' });
  const image = world.disk('a').save();
  expect(image.paths).toEqual(['/app/given', '/app/one', '/app/two']);
  world.loseDisk('a');
  expect(world.disk('a').readdir()).toEqual([]);
  world.restoreDisk('a', image);
  world.restart('a');
  world.runIn('a', () => fs.appendFileSync('one', '!'));
  expect(world.disk('a').readFile('three', 'utf8')).toBe('unsynced!');
  expect(() => plainWorld().addNode('b', () => undefined, { diskImage: image })).toThrow(
    'interceptsNodeApis',
  );
});

it('a plain world prepares files, too, and its disk images fit a world with files', () => {
  const plain = plainWorld();
  plain.addNode('a', () => undefined, { files: { 'data/db': 'x' } });
  plain.crash('a');
  const world = worldWith();
  world.restoreDisk('a', plain.disk('a').save());
  expect(world.disk('a').readFile('/app/data/db', 'utf8')).toBe('x');
  expect(() => plain.addNode('b', () => undefined, { cwd: '/' })).toThrow('interceptsNodeApis');
  expect(() => plain.disk('a').writeFile('data', 'x')).toThrow('data is a directory');
});

it.each([
  ['open', 'open db', () => fs.promises.readFile('db')],
  ['read', 'read db', () => fs.readFileSync('db', 'utf8')],
  ['write', 'write db', () => fs.promises.appendFile('db', 'x')],
  ['grow', 'write db', () => fs.appendFileSync('db', 'x')],
  ['truncate', 'ftruncate db', () => fs.truncateSync('db')],
  ['sync', 'fsync db', () => fs.promises.appendFile('db', 'x', { flush: true })],
  ['syncDirectory', 'fsync ./', () => fs.fsyncSync(fs.openSync('.', 'r'))],
  ['rename', 'rename db', () => fs.promises.rename('db', 'other')],
  ['remove', 'unlink db', () => fs.unlinkSync('db')],
] as const)(
  'an injected error of %s reaches the caller and the trace',
  async (operation, line, call) => {
    const world = worldWith({ db: 'old' });
    world.disk('a').inject({ operation, code: 'EIO' });
    const result = inNode(world, 'a', async () => call());
    await expect(result).rejects.toMatchObject({ code: 'EIO', errno: -5 });
    expect(fileLines(world).at(-1)).toBe(`failed ${line} EIO`);
  },
);

it('only the node’s own files fill its disk', () => {
  const world = worldWith({}, { disk: { capacityBytes: 8192 } });
  world.runIn('a', () => {
    fs.readFileSync(new URL('../../DESIGN.md', import.meta.url));
    fs.writeFileSync('half', Buffer.alloc(4096));
    expect(fs.statfsSync('.')).toMatchObject({ bsize: 4096, blocks: 2, bavail: 1 });
    expect(() => fs.writeFileSync('more', Buffer.alloc(4097))).toThrow('ENOSPC');
  });
});

it('a stalled sync waits, and a synchronous one fails the run', async () => {
  const world = worldWith();
  const resume = world.disk('a').stallSyncs();
  const written = world.runIn('a', () => fs.promises.writeFile('db', 'x', { flush: true }));
  await world.runAsync(1000);
  expect(fileLines(world)).not.toContain('sync db');
  resume();
  await world.complete(written);
  expect(fileLines(world)).toContain('sync db');
  world.disk('a').stallSyncs();
  expect(() => world.runIn('a', () => fs.writeFileSync('db', 'x', { flush: true }))).toThrow();
  await expect(world.settle()).rejects.toThrow('a synchronous fsync on a disk with stalled syncs');
});

it('a file in the place of a directory is refused by name', () => {
  const world = worldWith({ file: '' });
  const add = (options: object) => () => world.addNode('b', () => undefined, options);
  expect(add({ cwd: new URL('../../package.json', import.meta.url) })).toThrow('is no directory');
  expect(add({ files: { a: 1 } })).toThrow('must be a string or a Uint8Array');
  expect(() => world.disk('a').writeFile('file/below', '')).toThrow(/ENOTDIR.*mkdir 'file'/);
});

it('node.disk renames and removes the files that node:fs sees', async () => {
  const world = emptyWorld();
  const files = { 'data/new': 'text', 'data/old': '' };
  let disk!: SimulatedNode['disk'];
  world.addNode(
    'a',
    (node) => {
      disk = node.disk;
    },
    { cwd: '/app', files },
  );
  await world.complete(disk.rename('data/new', 'data/db'));
  await world.complete(disk.remove('data/old'));
  expect(
    world.runIn('a', () => [fs.readdirSync('data'), fs.readFileSync('data/db', 'utf8')]),
  ).toEqual([['db'], 'text']);
});

it('node.disk neither renames into a missing directory nor syncs one', async () => {
  const world = emptyWorld();
  let disk!: SimulatedNode['disk'];
  world.addNode(
    'a',
    (node) => {
      disk = node.disk;
    },
    { cwd: '/app', files: { db: '' } },
  );
  const missing = { code: 'ENOENT' };
  await expect(world.complete(disk.rename('db', 'gone/db'))).rejects.toMatchObject(missing);
  await expect(world.complete(disk.syncDirectory('gone'))).rejects.toMatchObject(missing);
});
