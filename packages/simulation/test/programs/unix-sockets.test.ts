import { once } from 'node:events';
import net from 'node:net';
import { dirname } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { emptyWorld, writeProgram } from './program-files.js';

const PROBE = `const net = require('net');
  net.connect('s', () => console.log('connected')).on('error', ({ code }) => {
    console.log(code);
    net.createServer().on('error', ({ code }) => console.log(code)).listen('s', () => end()).unref();
  });`;

it.each([
  ['outlasts a kill', "process.kill(process.pid, 'SIGKILL')", 'ECONNREFUSED\nEADDRINUSE\n'],
  ['outlasts process.exit', 'process.exit()', 'ECONNREFUSED\nEADDRINUSE\n'],
  ['is removed by a process that ends by itself', 'undefined', 'ENOENT\n'],
])('the file of a socket belongs to its node, and %s', async (_, end, afterRestart) => {
  const world = emptyWorld();
  const file = writeProgram({ 'main.js': `const end = () => ${end}; ${PROBE}` });
  const a = world.addProgram('a', file);
  await world.runAsync(100);
  const b = world.addProgram('b', file);
  world.restart('a');
  await world.runAsync(200);
  expect([a.stdout, b.stdout]).toEqual([`ENOENT\n${afterRestart}`, 'ENOENT\n']);
});

it('a connection to a real socket fails the run', async () => {
  const file = writeProgram({ 'main.js': PROBE });
  const server = net.createServer().listen(`${dirname(file)}/s`);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const world = emptyWorld();
  world.addProgram('a', file, { cwd: dirname(file) });
  await expect(world.runAsync(100)).rejects.toThrow(/the real socket .*s is not simulated/);
});
