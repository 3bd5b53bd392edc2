import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { applyFaultPlan, parseFaultPlan } from '../../src/index.js';
import { emptyWorld, writeProgram } from './program-files.js';

/** Runs `before` at the start, and `after` in the turn in which a kill has interrupted a file call. */
async function interrupt(before: string, after: string) {
  const file = writeProgram({
    'main.js': `const fs = require('fs'), net = require('net'); ${before};
      setTimeout(() => { for (let count = 0; count < 50; count += 1) fs.mkdirSync('d' + count); ${after} }, 100);`,
  });
  const world = emptyWorld();
  world.addProgram('a', file, { cwd: '/app', files: { db: 'old' } });
  world.disk('a').inject({ operation: 'rename', code: 'EIO', failCount: 1 });
  applyFaultPlan(world, parseFaultPlan('at 50ms for 400ms crash a process'));
  await world.runAsync(400);
  expect(world.trace.lines().join('\n')).toContain('crash process in mkdirSync');
  return world.disk('a');
}

it('an interrupted program cannot write through a descriptor or to its directory', async () => {
  const disk = await interrupt(
    `const fd = fs.openSync('db', 'r+')`,
    `fs.writeSync(fd, 'new'); fs.writeFileSync('late', '')`,
  );
  expect([disk.readFile('db', 'utf8'), disk.readdir().includes('late')]).toEqual(['old', false]);
});

it('an interrupted program uses up no fault of the disk', async () => {
  const disk = await interrupt('', `fs.renameSync('db', 'late')`);
  await expect(disk.rename('db', 'other')).rejects.toThrow('EIO');
});

it('a program that has exited neither makes nor removes the file of a socket', async () => {
  const file = writeProgram({
    'main.js': `const net = require('net'), server = net.createServer().listen('early');
      try { process.exit() } finally { server.close(); net.createServer().listen('late') }`,
  });
  const world = emptyWorld();
  world.addProgram('a', file, { cwd: '/app' });
  await world.runAsync(100);
  expect(world.disk('a').readdir()).toEqual(['early']);
});

it('the signal 0 does not find the process of an earlier start', async () => {
  const file = writeProgram({
    'main.js': 'try { console.log(process.kill(1000, 0)) } catch ({ code }) { console.log(code) }',
  });
  const world = emptyWorld();
  const program = world.addProgram('a', file);
  await world.runAsync(100);
  world.restart('a');
  await world.runAsync(200);
  expect(program.stdout).toBe('true\nESRCH\n');
});

it('a real file that a program has removed and synced stays away after a power failure', async () => {
  const file = writeProgram({
    'main.js': `const fs = require('fs'); fs.unlinkSync('real'); fs.fsyncSync(fs.openSync('.', 'r'))`,
    real: '',
  });
  const world = emptyWorld();
  world.addProgram('a', file, { cwd: dirname(file) });
  await world.runAsync(100);
  world.crash('a');
  expect(world.disk('a').readdir()).toEqual(['main.js', 'package.json']);
});
