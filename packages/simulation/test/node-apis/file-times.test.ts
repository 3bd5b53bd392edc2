import fs from 'node:fs';
import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { emptyWorld, writeProgram } from '../programs/program-files.js';

const PATHS = ['.', 'f', 'g', 'd', 'd/f', 'e'];

/** The times that each call changes on ext4. */
const CALLS: [string, () => void, string][] = [
  ['rename', () => fs.renameSync('f', 'new'), '. mtime, . ctime, f ctime'],
  ['rename over a file', () => fs.renameSync('f', 'g'), '. mtime, . ctime, f ctime, g ctime'],
  ['move', () => fs.renameSync('f', 'd/new'), '. mtime, . ctime, f ctime, d mtime, d ctime'],
  [
    'move a directory',
    () => fs.renameSync('d', 'e/d'),
    '. mtime, . ctime, d ctime, e mtime, e ctime',
  ],
  ['rename to itself', () => fs.renameSync('f', 'f'), ''],
  ['link', () => fs.linkSync('f', 'd/new'), 'f ctime, d mtime, d ctime'],
  ['symlink', () => fs.symlinkSync('f', 'new'), '. mtime, . ctime'],
  ['unlink', () => fs.unlinkSync('d/f'), 'd mtime, d ctime, d/f ctime'],
  ['mkdir', () => fs.mkdirSync('d/new'), 'd mtime, d ctime'],
  ['rmdir', () => fs.rmdirSync('e'), '. mtime, . ctime, e ctime'],
  ['chmod', () => fs.chmodSync('f', 0o600), 'f ctime'],
  ['chown', () => fs.chownSync('f', -1, -1), 'f ctime'],
  ['utimes', () => fs.utimesSync('f', 1, 1), 'f mtime, f ctime'],
  ['truncate', () => fs.truncateSync('f', 1), 'f mtime, f ctime'],
  ['append', () => fs.appendFileSync('d/f', 'x'), 'd/f mtime, d/f ctime'],
];

it.each(CALLS)('%s changes the times that Linux changes', (_, call, expected) => {
  const cwd = dirname(writeProgram({ f: 'f', g: 'g', 'd/f': 'f' }));
  fs.mkdirSync(`${cwd}/e`);
  const world = emptyWorld();
  world.addNode('a', () => undefined, { cwd });
  const changed = world.runIn('a', () => {
    const files = PATHS.map((path) => ({
      path,
      fd: fs.openSync(path, 'r'),
      old: fs.statSync(path),
    }));
    call();
    return files.flatMap(({ path, fd, old }) =>
      (['mtime', 'ctime'] as const)
        .filter((time) => fs.fstatSync(fd)[`${time}Ms`] !== old[`${time}Ms`])
        .map((time) => `${path} ${time}`),
    );
  });
  expect(changed.join(', ')).toBe(expected);
});
