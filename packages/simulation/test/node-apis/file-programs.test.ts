import fs from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { writeProgram } from '../programs/program-files.js';
import { contentOf } from './files/calls.js';
import { inNode, openWorld } from './open-world.js';

type Program = (folder: string) => unknown;

const codeOf = (call: () => unknown): Promise<unknown> =>
  (async () => call())().catch((error) => error.code);

const COPIES = {
  cpSync: async (...values: Parameters<typeof fs.cpSync>) => fs.cpSync(...values),
  cp: (...values: Parameters<typeof fs.cpSync>) => Reflect.apply(promisify(fs.cp), fs, values),
  'promises.cp': (...values: Parameters<typeof fs.cpSync>) => fs.promises.cp(...values),
};

const copying = Object.entries(COPIES).map(([name, copy]): [string, Program] => [
  name,
  async (at) => {
    fs.writeFileSync(`${at}/d/new`, 'new');
    await copy(`${at}/d`, `${at}/deep/copy`, { recursive: true });
    await copy(`${at}/d`, `${at}/some`, {
      recursive: true,
      filter: (path) => !path.endsWith('/e'),
    });
    await copy(`${at}/f`, `${at}/some/f`, {});
    await copy(`${at}/d`, `${at}/some`, { recursive: true, force: false });
    return [
      await codeOf(() => copy(`${at}/d`, `${at}/x`, {})),
      await codeOf(() => copy(`${at}/d`, `${at}/d/e/x`, { recursive: true })),
      await codeOf(() => copy(`${at}/d`, `${at}/f`, { recursive: true })),
      await codeOf(() => copy(`${at}/f`, `${at}/d`, {})),
      await codeOf(() => copy(`${at}/missing`, `${at}/x`, {})),
    ];
  },
]);

const PROGRAMS: Record<string, Program> = {
  ...Object.fromEntries(copying),
  'recursive listings and glob': async (at) => {
    fs.mkdirSync(`${at}/n/m`, { recursive: true });
    fs.renameSync(`${at}/d`, `${at}/n/m/d`);
    const typed = await fs.promises.readdir(at, { recursive: true, withFileTypes: true });
    return [
      fs.readdirSync(at, { recursive: true }).sort(),
      typed.map(({ parentPath, name }) => `${parentPath}/${name}`).sort(),
      fs.globSync('**/f', { cwd: at }).sort(),
    ];
  },
  'temporary folders and files': async (at) => {
    const paths = [fs.mkdtempSync(`${at}/t-`), await fs.promises.mkdtemp(`${at}/t-`)];
    // Node 26.0 lacks this function.
    const file = await Reflect.get(fs.promises, 'mkstemp')?.(`${at}/t-`);
    await file?.handle.close();
    if (file !== undefined) paths.push(file.path);
    const found = paths.map((path) => [path.length, fs.statSync(path).mode]);
    for (const path of paths) fs.rmSync(path, { recursive: true });
    return found;
  },
  'a FileHandle': async (at) => {
    const file = await fs.promises.open(`${at}/lines`, 'w+');
    await file.writeFile('a\nb\n');
    const parts = [Buffer.alloc(1), Buffer.alloc(9)];
    const { bytesRead } = await file.readv(parts, 1);
    const lines: string[] = [];
    for await (const line of file.readLines({ start: 0 })) lines.push(line);
    await file.close();
    return [bytesRead, parts, lines, await codeOf(() => file.stat())];
  },
  'a blob, and a write that is synced by its flag': async (at) => {
    fs.writeFileSync(`${at}/f`, '+', { flag: 'as' });
    return (await fs.openAsBlob(`${at}/f`)).text();
  },
  'an empty write to a file that is open for reading': async (at) => [
    await codeOf(() => promisify(fs.writeFile)(`${at}/f`, '', { flag: 'r' })),
    await codeOf(() => fs.promises.writeFile(`${at}/f`, '', { flag: 'r' })),
  ],
  'a directory below a broken link': async (at) => {
    fs.symlinkSync('missing', `${at}/l`);
    return [
      await codeOf(() => fs.mkdirSync(`${at}/l/d`, { recursive: true })),
      await codeOf(() => fs.promises.mkdir(`${at}/l/d`, { recursive: true })),
    ];
  },
  'the time of an empty copy': (at) => {
    fs.utimesSync(`${at}/d/e/f`, 1000, 2000);
    fs.copyFileSync(`${at}/d/e/f`, `${at}/f`);
  },
  'a forced removal below a file': async (at) => [
    await codeOf(() => fs.rmSync(`${at}/f/x`, { force: true })),
    await codeOf(() => fs.rmSync(`${at}/f/x`, { force: true, recursive: true })),
  ],
  'the fields of errors': async (at) => {
    const calls = [
      () => fs.readFileSync(`${at}/missing`),
      () => fs.promises.rename(`${at}/missing`, `${at}/x`),
      () => promisify(fs.readFile)(`${at}/d`),
      () => fs.readFileSync(`${at}/d`, 'utf8'),
      () => fs.mkdirSync(`${at}/${'n'.repeat(256)}`),
      () => fs.fstatSync(987_654),
      () => fs.closeSync('1' as never),
      () => fs.accessSync(at, 99),
      () => fs.promises.readFile(`${at}/f`, { signal: AbortSignal.abort() }),
    ];
    const fields = ({ message, code, errno, syscall }: NodeJS.ErrnoException) =>
      [code === 'EISDIR' || message, code, errno, syscall].join();
    return Promise.all(calls.map((call) => (async () => call())().catch(fields)));
  },
};

// The simulated machine follows Linux.
describe.runIf(process.platform === 'linux')('a node gives the result of a real folder', () => {
  it.each(Object.entries(PROGRAMS))('%s', async (_, program) => {
    const umask = process.umask(0o022);
    onTestFinished(() => void process.umask(umask));
    const folder = dirname(writeProgram({ f: 'real', 'd/f': 'below', 'd/e/f': '' }));
    const run = async () => [await program(folder), contentOf(folder)];
    const before = contentOf(folder);
    const simulated = await inNode(openWorld(), 'a', run);
    expect(contentOf(folder)).toEqual(before);
    expect(simulated).toEqual(await run());
  });
});
