import fs from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import type { World } from '../../src/index.js';
import { emptyWorld, writeProgram } from '../programs/program-files.js';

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
  const world = emptyWorld({ defaults: '0.9' });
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
