import { EventEmitter } from 'node:events';
import { homedir } from 'node:os';
import { dirname } from 'node:path';
import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { emptyWorld, writeProgram } from './program-files.js';

/** Runs a program in two nodes of one world, closes the world, and returns both outputs. */
async function outputsOf(source: string, env: Record<string, string> = {}): Promise<string[]> {
  const world = emptyWorld();
  const file = writeProgram({ 'main.js': source });
  const programs = ['a', 'b'].map((name) => world.addProgram(name, file, { env, args: [name] }));
  await world.runAsync(1000);
  await world.close();
  return programs.map(({ stdout }) => stdout);
}

it("keeps a program's format of stacks from other nodes and from the test", async () => {
  const before = Error.prepareStackTrace;
  const outputs = await outputsOf(`console.log(new Error('x').stack.split('\\n')[0]);
    Error.prepareStackTrace = () => process.argv[2];
    setTimeout(() => console.log(new Error('x').stack), 10);`);
  expect(outputs).toEqual(['Error: x\na\n', 'Error: x\nb\n']);
  expect(Error.prepareStackTrace).toBe(before);
});

it('puts back the settings that nodes share when their world closes', async () => {
  const read = (): unknown[] => [
    Error.stackTraceLimit,
    EventEmitter.defaultMaxListeners,
    EventEmitter.captureRejections,
    Buffer.poolSize,
    inspect.defaultOptions.depth,
  ];
  const before = read();
  await outputsOf(`Error.stackTraceLimit = 77;
    Object.assign(require('events'), { defaultMaxListeners: 77, captureRejections: true });
    Buffer.poolSize = 7700;
    require('util').inspect.defaultOptions.depth = 77;`);
  expect(read()).toEqual(before);
});

it('gives each node its own performance marks and measures', async () => {
  const outputs = await outputsOf(`const isFirst = process.argv[2] === 'a';
    const names = (entries) => entries.map(({ name }) => name).join();
    setTimeout(() => performance.mark('begin'), isFirst ? 10 : 30);
    setTimeout(() => performance.mark('end'), 50);
    setTimeout(() => {
      const spans = [['begin'], ['begin', 'end'], [{ start: 'begin', end: 'end' }]];
      console.log(spans.map((span) => Math.round(performance.measure('m', ...span).duration)).join());
      console.log(names(performance.getEntriesByType('mark')), performance.getEntriesByName('m').length);
      performance.clearMarks('begin');
      performance.clearMeasures();
      console.log(names(performance.getEntriesByType('mark')), performance.getEntriesByName('m').length);
      try { performance.measure('m', 'begin'); } catch (error) { console.log(error.name); }
    }, 100);`);
  const rest = 'begin,end 3\nend 0\nSyntaxError\n';
  expect(outputs).toEqual([`90,40,40\n${rest}`, `70,20,20\n${rest}`]);
  expect(performance.getEntriesByName('end')).toEqual([]);
});

it("takes the home folder from a program's HOME", async () => {
  const source = "console.log(require('os').homedir())";
  expect(await outputsOf(source, { HOME: '/srv/a' })).toContain('/srv/a\n');
  expect(await outputsOf(source)).toContain(`${homedir()}\n`);
});

it("loads a file of variables from the node's disk into the program alone", async () => {
  const world = emptyWorld();
  const file = writeProgram({
    'main.js': `process.loadEnvFile();
      console.log(process.env.GIVEN, process.env.LOADED);
      try { process.loadEnvFile('absent'); } catch (error) { console.log(error.code); }`,
  });
  const files = { '.env': 'GIVEN=file\nLOADED="a b" # comment\n' };
  const program = world.addProgram('a', file, { cwd: dirname(file), files, env: { GIVEN: 'env' } });
  await world.runAsync(1000);
  expect(program.stdout).toBe('env a b\nENOENT\n');
  expect(process.env['LOADED']).toBeUndefined();
});
