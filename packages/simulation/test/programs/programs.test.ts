import diagnostics from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import { pathToFileURL } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { World } from '../../src/index.js';
import { emptyWorld, writeProgram } from './program-files.js';

async function outputOf(files: Record<string, string>): Promise<string> {
  const world = emptyWorld();
  const program = world.addProgram('a', writeProgram(files));
  await world.runAsync(1000);
  return program.stdout;
}

const COUNTER = `let count = 0;
  require('http').createServer((request, response) => {
    if (request.url === '/exit') process.exit(7);
    response.end(process.env.NAME + ++count);
  }).listen(80);`;

describe('a program', () => {
  it('knows which of its modules is the main one', async () => {
    const output = await outputOf({
      'main.mjs': `import { main } from './lib.mjs'; console.log(import.meta.main, main);`,
      'lib.mjs': 'export const { main } = import.meta;',
    });
    expect(output).toBe('true false\n');
  });

  it('forgets its modules at a crash or an exit, which ends no other node', async () => {
    const world = emptyWorld();
    const file = pathToFileURL(writeProgram({ 'server.js': COUNTER }));
    const a = world.addProgram('a', file, { env: { NAME: 'a' } });
    world.addProgram('b', file.href, { env: { NAME: 'b' } });
    world.addNode('client', () => undefined);
    const get = (url: string) =>
      world.complete(world.runIn('client', () => fetch(url).then((answer) => answer.text())));
    await world.runAsync(10);
    expect([await get('http://a'), await get('http://a'), await get('http://b')]).toEqual([
      'a1',
      'a2',
      'b1',
    ]);
    await expect(get('http://a/exit')).rejects.toThrow('fetch failed');
    expect([a.exitCode, world.isRunning('a')]).toEqual([7, false]);
    world.restart('a');
    expect([await get('http://a'), await get('http://b')]).toEqual(['a1', 'b2']);
    world.crash('a', { type: 'process' });
    expect(a.exitCode).toBeUndefined();
  });

  it('has its own globals and its own copies of built-in modules', async () => {
    const key = Symbol.for('programs.test');
    Object.assign(globalThis, { [key]: 10, ofTheTest: 10 });
    onTestFinished(() => {
      for (const name of [key, 'ofTheTest']) Reflect.deleteProperty(globalThis, name);
    });
    const file = writeProgram({
      'main.js': `const key = Symbol.for('programs.test'), http = require('http');
        console.log(globalThis[key], global.named, typeof undeclared, typeof ofTheTest, http.mark);
        globalThis[key] = global.named = undeclared = http.mark = 1;
        globalThis.performance = 2;
        console.log(named, globalThis.undeclared, performance);`,
    });
    const world = emptyWorld();
    for (const name of ['a', 'b'])
      expect(world.addProgram(name, file).stdout).toBe(
        `${'undefined '.repeat(4)}undefined\n1 1 2\n`,
      );
    expect(['named' in globalThis, 'undeclared' in globalThis, 'mark' in http]).not.toContain(true);
    expect(performance.now).toBeTypeOf('function');
  });

  it('does not hear the BroadcastChannel of another node', async () => {
    const file = writeProgram({
      'main.mjs': `import threads from 'node:worker_threads';
        for (const channel of [new BroadcastChannel('x'), new threads.BroadcastChannel('x')]) {
          channel.onmessage = ({ data }) => console.log(data);
          setTimeout(() => channel.postMessage(process.argv[2]), 5);
        }`,
    });
    const world = emptyWorld();
    const programs = ['a', 'b'].map((name) => world.addProgram(name, file, { args: [name] }));
    await world.runAsync(100);
    expect(programs.map(({ stdout }) => stdout)).toEqual(['a\na\n', 'b\nb\n']);
  });

  it('observes only itself, until the world closes', async () => {
    const file = writeProgram({
      'main.js': `const diagnostics = require('diagnostics_channel'), hooks = require('async_hooks');
        const name = process.argv[2], storage = new hooks.AsyncLocalStorage();
        diagnostics.subscribe('programs.test', (message) => console.log(message, storage.getStore()));
        const tracing = diagnostics.tracingChannel('programs.test');
        tracing.subscribe({ end: ({ result }) => console.log(result) });
        hooks.createHook({ init: (_, type) => type.startsWith('of ') && console.log(type) }).enable();
        storage.run(1, () => setTimeout(() => {
          diagnostics.channel('programs.test').publish(name);
          tracing.traceSync(() => name, {});
          new hooks.AsyncResource('of ' + name);
        }, 5));`,
    });
    const world = emptyWorld();
    const programs = ['a', 'b'].map((name) => world.addProgram(name, file, { args: [name] }));
    await world.runAsync(100);
    expect(programs.map(({ stdout }) => stdout)).toEqual(['a 1\na\nof a\n', 'b 1\nb\nof b\n']);
    await world.close();
    expect(diagnostics.hasSubscribers('programs.test')).toBe(false);
  });

  it('gets signals, and keeps its listeners out of the process of the test', async () => {
    const world = emptyWorld();
    const counts = () => ['SIGTERM', 'exit'].map((name) => process.listenerCount(name));
    const before = counts();
    const file = writeProgram({
      'main.js': `setInterval(() => {}, 1000);
        process.on('exit', () => console.error('exit'));
        process.on('SIGTERM', () => setTimeout(() => process.exit(), 50));`,
    });
    const program = world.addProgram('a', file);
    expect(counts()).toEqual(before);
    program.kill();
    await world.runAsync(100);
    expect([program.exitCode, program.stderr]).toEqual([0, 'exit\n']);
    expect(world.trace.lines().join('\n')).toContain('50.000 a: stderr exit\n50.000 a: exit 0');
    world.restart('a');
    program.kill('SIGINT');
    expect([program.exitCode, program.stderr]).toEqual([130, 'exit\n']);
    expect(() => program.kill('TERM')).toThrow('signal must be a signal such as SIGTERM');
  });

  it.each([1, 2, 3, 4])(
    'delivers the bytes that it writes before its exit, seed %i',
    async (seed) => {
      const world = emptyWorld({ seed });
      const server = `require('net').createServer((socket) => {
      socket.on('data', (bytes) => console.log(String(bytes))).on('end', () => console.log('end'));
    }).listen(80);`;
      const client = `const socket = require('net').connect(80, 'a', () => {
      socket.write('last words');
      process.exit();
    });`;
      const a = world.addProgram('a', writeProgram({ 'main.js': server }));
      world.addProgram('b', writeProgram({ 'main.js': client }));
      await world.runAsync(1000);
      expect([a.stdout, a.exitCode]).toEqual(['last words\nend\n', undefined]);
    },
  );

  it('does not end while it is paused', async () => {
    const world = emptyWorld();
    const file = writeProgram({ 'main.js': 'setImmediate(() => setTimeout(console.log, 5, 1))' });
    const program = world.addProgram('a', file);
    world.pause('a');
    await world.runAsync(100);
    world.resume('a');
    await world.runAsync(200);
    expect([program.stdout, program.exitCode]).toEqual(['1\n', 0]);
  });

  it('does not run if it crashes before its modules do', async () => {
    const world = emptyWorld();
    const marked = writeProgram({ 'main.mjs': 'Object.prototype.marked = true' });
    world.addProgram('a', marked);
    world.crash('a');
    await world.runAsync(1);
    expect('marked' in {}).toBe(false);
  });

  it('runs the new text of a file that has changed', () => {
    const world = emptyWorld();
    const file = writeProgram({ 'main.js': 'console.log(1)' });
    world.addProgram('a', file);
    writeFileSync(file, 'console.log(22)');
    expect(world.addProgram('b', file).stdout).toBe('22\n');
  });

  it('reads the wall clock that the world sets', () => {
    const world = emptyWorld({ wallStartMs: Date.UTC(2031, 4, 6) });
    const file = writeProgram({ 'main.js': 'console.log(new Date())' });
    expect(world.addProgram('a', file).stdout).toBe('2031-05-06T00:00:00.000Z\n');
  });

  it.each(['module', 'commonjs'])('is TypeScript in a package of type %s', async (type) => {
    const output = await outputOf({
      'main.ts': `import { Color, type Shape } from './color.js';
        import { Box } from './box';
        interface Unused {
          a: string;
        }
        const shape: Shape = { text: \`a
b\` };

        console.log(Color.Red, new Box(shape).shape.text, typeof __dirname);
        console.log(/main.ts:\\d+/.exec(new Error().stack!)![0]);`,
      'color.ts': 'export enum Color { Red = 3 } export interface Shape { text: string }',
      'box/index.ts': 'export class Box<T> { constructor(readonly shape: T) {} }',
      'package.json': JSON.stringify({ type }),
    });
    expect(output).toBe(`3 a\nb ${type === 'module' ? 'undefined' : 'string'}\nmain.ts:10\n`);
  });

  it('requires an ES module', async () => {
    const output = await outputOf({
      'main.cjs': `console.log(require('./a.js').default, require('./a.js').__esModule);
        try { require('./b.mjs') } catch (error) { console.log(error.code) }`,
      'a.js': 'export default 1',
      'b.mjs': 'await 1',
    });
    expect(output).toBe('1 true\nERR_REQUIRE_ASYNC_MODULE\n');
  });
});

describe('the run fails', () => {
  it.each([
    ["require('dns').lookup = () => {}", 'replacing lookup of node:dns is not simulated'],
    ["process.env.TZ = 'Pacific/Chatham'", 'process.env.TZ is not simulated for a single program'],
    ["require('dns').setServers([])", 'dns.setServers is not simulated in a program file'],
    ["require('stream').setDefaultHighWaterMark(true, 16)", 'setDefaultHighWaterMark is not'],
    ['process.umask(process.umask())', 'process.umask is not simulated'],
    ["require('child_process').exec('true')", 'exec is not simulated in a program file'],
    ['process.kill(process.pid + 1)', 'process.kill of another process'],
    ["require('module').register('x')", 'Module.register is not simulated'],
    ["require('module')._findPath = 1", 'Module._findPath is not simulated'],
    ["import('data:text/javascript,').catch(() => {})", 'the import of a data: URL'],
  ])('at %s, even if the program catches the error', async (code, message) => {
    const files = { 'main.js': `try { ${code} } catch {}` };
    await expect(outputOf(files)).rejects.toThrow(message);
  });

  it.each([
    ["import { b } from './a.mjs'", "module './a.mjs' does not provide an export named 'b'"],
    ["import a from './package.json'", 'needs an import attribute'],
    ['let = = 1', /main\.mjs: .*\(1:\d\)/],
    ["await 1; throw new Error('late')", 'node a threw: late'],
  ])('at %s', async (code, message) => {
    await expect(outputOf({ 'main.mjs': code, 'a.mjs': '' })).rejects.toThrow(message);
  });
});

it('addProgram names a wrong call, and adds no node', () => {
  const file = writeProgram({ 'main.js': '' });
  expect(() => new World({ seed: 1 }).addProgram('a', file)).toThrow('interceptsNodeApis: true');
  const world = emptyWorld();
  const add = (options: object) => () => world.addProgram('a', file, options);
  expect(() => world.addProgram('a', `${file}x`)).toThrow(`there is no file ${file}x`);
  expect(add({ args: [80] })).toThrow('args must be a list of strings');
  expect(add({ env: { PORT: 80 } })).toThrow('env.PORT must be a string');
  expect(add({ env: { NODE_OPTIONS: '-r x' } })).toThrow('env.NODE_OPTIONS is not simulated');
  expect(add({ argv: [] })).toThrow('argv');
  expect(world.nodeNames()).toEqual([]);
});
