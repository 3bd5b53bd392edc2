import childProcess from 'node:child_process';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import v8 from 'node:v8';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { World } from '../../src/index.js';
import { binding } from '../../src/node-apis/internals.js';
import { emptyWorld, writeProgram } from '../programs/program-files.js';
import { contentOf } from './files/calls.js';
import { inNode, openWorld } from './open-world.js';

const require = createRequire(import.meta.url);
/** As a library takes them when it loads. */
const early = { ...fs, promises: { ...fs.promises }, execSync: childProcess.execSync };

/** A real folder, which must be the same at the end of the test. */
function guardedFolder(): string {
  const folder = dirname(writeProgram({ real: 'real', 'lib/a.cjs': 'module.exports = 1' }));
  const before = contentOf(folder);
  onTestFinished(() => expect(contentOf(folder)).toEqual(before));
  return folder;
}

const withFiles = (): World => openWorld();

async function expectRefusal(message: string | RegExp, call: () => unknown): Promise<void> {
  const world = withFiles();
  void world.runIn('a', async () => call()).catch(String);
  await expect(world.runAsync(10)).rejects.toThrow(message);
}

it('functions that a module took before the world use the node’s disk', async () => {
  const path = `${guardedFolder()}/real`;
  const world = withFiles();
  await inNode(world, 'a', async () => {
    early.appendFileSync(path, ' sync');
    await early.promises.appendFile(path, ' promise');
  });
  expect(world.disk('a').readFile(path, 'utf8')).toBe('real sync promise');
});

it('a descriptor of the test is refused', async () => {
  const fd = fs.openSync(`${guardedFolder()}/real`, 'r+');
  onTestFinished(() => fs.closeSync(fd));
  await expectRefusal('write on a descriptor that was opened outside', () => fs.writeSync(fd, 'x'));
});

it('a kept function that would use native code is refused', async () => {
  const folder = guardedFolder();
  await expectRefusal(/took/, () => {
    early.cpSync(`${folder}/lib`, `${folder}/copy`, { recursive: true });
    early.opendirSync(folder).closeSync();
  });
});

it('a kept execSync is refused', async () => {
  const cwd = guardedFolder();
  await expectRefusal('child_process.spawnSync is not', () =>
    early.execSync('echo > new', { cwd }),
  );
});

it('a node’s listeners for the end of the process do not outlive its world', async () => {
  const events = ['exit', 'beforeExit', 'SIGTERM'];
  const counts = (): number[] => events.map((event) => process.listenerCount(event));
  const [before, world] = [counts(), withFiles()];
  world.runIn('a', () => events.map((event) => process.once(event, () => undefined)));
  await world.close();
  expect(counts()).toEqual(before);
});

it('a call of the binding with an argument that no known Node passes is refused', async () => {
  const path = `${guardedFolder()}/real`;
  const native = binding<{ unlink(...values: unknown[]): void }>('fs');
  await expectRefusal('the native file function unlink', () =>
    native.unlink(path, undefined, 'new'),
  );
});

it('a kept opendir does not list the real folder', async () => {
  const folder = guardedFolder();
  const world = withFiles();
  const opened = await world.runIn('a', () => early.promises.opendir(folder));
  onTestFinished(() => opened.close());
  expect(() => world.runIn('a', () => opened.readSync())).toThrow('that a module took');
  await expect(world.settle()).rejects.toThrow('an fs.opendir that a module took');
});

it.each(['crash', 'close'] as const)('a callback after a %s changes no file', async (end) => {
  const path = `${guardedFolder()}/real`;
  const world = withFiles();
  let release = (): void => undefined;
  const gate = new Promise<void>((resolve) => {
    release = resolve;
  });
  const late = world.runIn('a', async () => {
    await gate;
    fs.unlink(path, String);
    expect(() => fs.openSync(path, 'w')).toThrow('cannot change files');
    fs.writeFileSync(path, 'late');
  });
  await (end === 'crash' ? world.crash('a') : world.close());
  release();
  await expect(late).rejects.toThrow('node a has ended');
  expect(world.disk('a').readFile(path, 'utf8')).toBe('real');
});

it('a program’s listener writes to the node’s disk, even if the test calls it', async () => {
  const path = `${guardedFolder()}/real`;
  const main = writeProgram({
    'main.cjs': `require('node:events').forTest = () => require('fs').writeFileSync(process.argv[2], 'own');
      setInterval(String, 1000);`,
  });
  const world = emptyWorld();
  world.addProgram('a', main, { args: [path] });
  const events = require('node:events');
  events.forTest();
  delete events.forTest;
  expect(world.disk('a').readFile(path, 'utf8')).toBe('own');
});

it('Node’s loader reads real modules past the faults of a disk, and refuses the node’s own', async () => {
  const folder = guardedFolder();
  const world = withFiles();
  world.disk('a').inject({ operation: 'open', code: 'EIO' });
  expect(world.runIn('a', () => require(`${folder}/lib/a.cjs`))).toBe(1);
  await expectRefusal(/loading the node's own .*b\.cjs/, () => {
    fs.writeFileSync(`${folder}/b.cjs`, '');
    require(`${folder}/b.cjs`);
  });
});

it('import() reads real modules past the faults of a disk, and refuses the node’s own', async () => {
  // Vitest may rewrite an `import()` in this file.
  const loader = writeProgram({
    'load.cjs': 'module.exports = (specifier) => import(specifier)',
    'a.mjs': 'export default performance.now()',
  });
  const load: (specifier: string) => Promise<{ default: number }> = require(loader);
  const world = withFiles();
  world.disk('a').inject({ operation: 'open', code: 'EIO' });
  expect((await world.complete(world.runIn('a', () => load('./a.mjs')))).default).toBe(0);
  await expectRefusal(/loading the node's own .*b\.mjs/, () => {
    fs.writeFileSync(`${dirname(loader)}/b.mjs`, '');
    return load('./b.mjs');
  });
});

it('Jest’s loader and cache use real files past the faults of a disk, but its modules do not', async () => {
  vi.stubEnv('JEST_WORKER_ID', '1');
  onTestFinished(() => void vi.unstubAllEnvs());
  // An earlier world that intercepts nothing leaves its wrappers around Node's functions.
  new World({ seed: 1 }).run(1);
  const loader = writeProgram({
    'node_modules/jest-runtime/index.js': `const { copyFileSync } = require('fs'), save = require('@jest/transform');
      module.exports = (path, run) => { copyFileSync(path, path + '.copy'); save(path + '.cache', 'code'); run(); };`,
    'node_modules/@jest/transform/index.js': `module.exports = (...values) => require('fs').writeFileSync(...values);`,
  });
  const [load, path, world] = [require(loader), writeProgram({ 'a.js': 'code' }), withFiles()];
  const undo = world.disk('a').inject({ operation: 'open', code: 'EIO' });
  world.runIn('a', () => load(path, undo));
  world.runIn('a', () => load(path, () => fs.writeFileSync(path, 'own')));
  expect([path, `${path}.cache`].map((at) => fs.readFileSync(at, 'utf8'))).toEqual([
    'code',
    'code',
  ]);
  expect(world.trace.lines().join()).not.toContain('.cache');
  expect(() => world.runIn('a', () => load(path, String))).toThrow("loading the node's own");
});

it('a program loads a real file that its node has renamed over a module', async () => {
  const main = writeProgram({
    'main.cjs': `if (process.argv[2]) for (const end of ['cjs', 'mjs']) require('fs').renameSync('new.' + end, 'lib.' + end);
      import('./lib.mjs').then((lib) => console.log(require('./lib.cjs'), lib.default));`,
    'lib.cjs': 'module.exports = "old"',
    'new.cjs': 'module.exports = "new"',
    'lib.mjs': 'export default "old"',
    'new.mjs': 'export default "new"',
  });
  const world = emptyWorld();
  const programs = [[], ['rename'], []].map((args, at) =>
    world.addProgram(`n${at}`, main, { args, cwd: dirname(main) }),
  );
  await world.runAsync(10);
  expect(programs.map(({ stdout }) => stdout)).toEqual(['old old\n', 'new new\n', 'old old\n']);
});

it.each<[string, (path: string) => unknown]>([
  ['v8.writeHeapSnapshot', (path) => v8.writeHeapSnapshot(path)],
  ['process.report.writeReport', (path) => process.report.writeReport(path)],
  ['wasi.WASI.start', () => new (require('node:wasi').WASI)({ version: 'preview1' }).start({})],
])('%s is refused', async (name, call) => {
  const path = `${guardedFolder()}/new`;
  await expectRefusal(`${name} is not simulated`, () => call(path));
});

describe('node:ffi', () => {
  const ffi = () => require('node:ffi');
  const getpid = { getpid: { arguments: [], return: 'int32' } };

  it.each<[string, () => unknown]>([
    ['dlopen of node:ffi', () => ffi().dlopen(null, getpid)],
    ['DynamicLibrary of node:ffi', () => new (ffi().DynamicLibrary)(null)],
  ])('%s is refused', (name, call) => expectRefusal(`${name} is not simulated`, call));

  it('is refused in a program, whatever it catches', async () => {
    const main = writeProgram({
      'main.mjs': `import { dlopen } from 'node:ffi'; try { dlopen(null); } catch {}`,
    });
    const run = async (world = emptyWorld()) => {
      world.addProgram('a', main);
      await world.runAsync(10);
    };
    await expect(run()).rejects.toThrow('dlopen of node:ffi is not simulated');
  });

  it('works for the test, whose library gives a node no function', async () => {
    const world = withFiles();
    using opened = ffi().dlopen(null, getpid);
    expect(opened.functions.getpid()).toBe(process.pid);
    void world.runIn('a', async () => opened.lib.getFunctions(getpid)).catch(String);
    await expect(world.runAsync(10)).rejects.toThrow('getFunctions of node:ffi');
  });
});

it('a ZIP entry has the node’s date, unless it is given one', async () => {
  const { ZipBuffer, ZipEntry, createZipArchiveSync } = require('node:zlib');
  const [bytes, modified] = [Buffer.from('text'), new Date(2001, 1, 3)];
  const world = withFiles();
  await world.runAsync(5_000);
  const { dates, nowMs } = await inNode(world, 'a', async () => {
    const archive = new ZipBuffer(Buffer.concat([...createZipArchiveSync([])]));
    const entries = [
      ZipEntry.createSync('a', bytes, { modified }),
      ZipEntry.createSync('a', bytes, { comment: 'c', modified: undefined }),
      ZipEntry.createSymlink('a', 'b'),
      ZipEntry.createStream('a', (async function* () {})()),
      archive.addSync('b', bytes),
      await ZipEntry.create('a', bytes),
    ];
    return { dates: entries.map((entry) => entry.modified.getTime()), nowMs: Date.now() };
  });
  expect(dates).toEqual([modified.getTime(), ...Array(5).fill(nowMs - (nowMs % 2_000))]);
});

it('the compile cache says that it is disabled', () => {
  const path = `${guardedFolder()}/cache`;
  const world = withFiles();
  const { enableCompileCache, constants } = require('node:module');
  expect(world.runIn('a', () => enableCompileCache(path).status)).toBe(
    constants.compileCacheStatus.DISABLED,
  );
});

describe('node:sqlite', () => {
  const open = (path = ':memory:') => new (require('node:sqlite').DatabaseSync)(path);

  it.each<[string, (path: string) => unknown]>([
    ['node:sqlite on a file', (path) => open(path)],
    ['ATTACH of', (path) => open().exec(`select 1; /* x */ attach '${path}' as other`)],
    ['VACUUM INTO of', (path) => open().prepare('VACUUM main INTO ?').run(path)],
    ['backup of', (path) => require('node:sqlite').backup(open(), path)],
  ])('refuses: %s', async (message, call) => {
    const path = `${guardedFolder()}/db`;
    await expectRefusal(message, () => call(path));
  });

  it('refuses a statement that the test has prepared on a file', async () => {
    const database = open(`${dirname(writeProgram({ real: '' }))}/db`);
    onTestFinished(() => database.close());
    database.exec('create table t (x)');
    const insert = database.prepare('insert into t values (1)');
    await expectRefusal('prepared outside of the node', () => insert.run());
    await expectRefusal('node:sqlite on a file', () => database.exec('insert into t values (1)'));
    expect(database.prepare('select x from t').all()).toEqual([]);
  });

  it('in memory follows the node’s clock and seed', () => {
    const query = () => {
      const database = open();
      database.exec(
        "create table t (at default current_timestamp, x); insert into t (x) values ('attach')",
      );
      const sql =
        "select at, date('now', '+1 day') as day, unixepoch() as s, hex(randomblob(8)) as r from t";
      return { ...database.prepare(sql).get() };
    };
    const row = withFiles().runIn('a', query);
    expect(row).toMatchObject({ at: '2020-01-01 00:00:00', day: '2020-01-02', s: 1_577_836_800 });
    expect(withFiles().runIn('a', query)).toEqual(row);
  });
});
