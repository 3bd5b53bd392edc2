import fs from 'node:fs';
import net from 'node:net';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkProperty } from '../../../../test/support/check-property.js';
import {
  type AnyFaultPlan,
  applyFaultPlan,
  faultPlans,
  parseFaultPlan,
  World,
} from '../../src/index.js';
import { emptyWorld, writeProgram } from './program-files.js';

const SEEDS = Array.from({ length: 24 }, (_, seed) => seed);
const OPTIONS = { cwd: '/app', files: { db: '0' } };
const crash = (how: string, atMs = 50) =>
  parseFaultPlan(`at ${atMs}ms for ${450 - atMs}ms crash a ${how}`);

/** Counts in the file `db`, and prints each number that it has saved. */
const counter = (save: string): string =>
  writeProgram({
    'main.mjs': `import fs from 'node:fs'; import net from 'node:net'; import dgram from 'node:dgram';
      let count = fs.readFileSync('db', 'utf8');
      console.log('found', JSON.stringify(count));
      setInterval(() => { count = String(Number(count) + 1); ${save}; console.log('saved', count); }, 100);`,
  });

async function run(main: string, seed: number, plan: AnyFaultPlan, forMs = 460) {
  await using world = new World({ seed, interceptsNodeApis: true });
  const program = world.addProgram('a', main, OPTIONS);
  applyFaultPlan(world, plan);
  await world.runForAsync(forMs);
  const lines = world.trace.lines().map((line) => line.replace(/^\S+ a: /, ''));
  const found = [...program.stdout.matchAll(/found "(.*)"/g)].map(([, text]) => text);
  return { lines, found, stdout: program.stdout, hash: world.traceHash() };
}

it('generated plans find that writeFileSync can leave a file empty, and shrink to one crash', async () => {
  const main = counter(`fs.writeFileSync('db', count)`);
  const plans = faultPlans(fc, { nodes: ['a'], durationMs: 2000 }).map((plan) =>
    plan.map((one) =>
      one.fault.type === 'crash'
        ? { ...one, fault: { ...one.fault, how: 'process' as const } }
        : one,
    ),
  );
  const holds = fc.property(
    plans,
    async (plan) => !(await run(main, 1, plan, 2000)).found.includes(''),
  );
  const [plan = []] = (await checkProperty(holds, { seed: 1, numRuns: 36 })).counterexample ?? [];
  expect(plan).toHaveLength(1);
  const { lines, hash } = await run(main, 1, plan, 2000);
  const at = lines.indexOf('crash process in writeFileSync');
  expect(lines[at - 1]).toBe('file truncate db 0 bytes');
  expect((await run(main, 1, plan, 2000)).hash).toBe(hash);
});

it.each([
  ['process', ''],
  ['power', `fs.fsyncSync(fs.openSync('.', 'r'))`],
])('a careful save survives every crash of the %s', async (how, syncDirectory) => {
  const main =
    counter(`const fd = fs.openSync('tmp', 'w'); fs.writeSync(fd, count); fs.fsyncSync(fd);
    fs.closeSync(fd); fs.renameSync('tmp', 'db'); ${syncDirectory}`);
  const calls = new Set<string | undefined>();
  for (const seed of [...SEEDS, ...SEEDS.map((seed) => seed + 100)]) {
    const { lines, found, stdout } = await run(main, seed, crash(how, 150));
    const saved = stdout.match(/saved/g)?.length ?? 0;
    expect([`${saved}`, `${saved + 1}`]).toContain(found[1]);
    calls.add(lines.find((line) => line.startsWith('crash'))?.split(' in ')[1]);
  }
  expect(calls).toEqual(new Set([undefined, 'openSync', 'writeSync', 'fsyncSync', 'renameSync']));
});

it('an interrupted program leaves its loops, and changes, sends and prints nothing more', async () => {
  const main = counter(`
    for (;;) try { fs.writeFileSync('lock', 'x', { flag: 'wx' }); break; } catch {}
    try { while (!fs.existsSync('copy')) fs.copyFileSync('lock', 'copy'); }
    finally { fs.rmSync('copy'); fs.unlinkSync('lock'); fs.writeSync(1, 'finally\\n'); }
    net.createServer().listen(80 + Number(count)); net.connect(80, 'b').on('error', () => {}).end('x');
    dgram.createSocket('udp4').send('x', 80, 'b'); fs.promises.writeFile('late', 'x');
    setImmediate(() => console.log('later')); Promise.resolve().then(() => fs.writeFileSync('after', 'x'))`);
  let interruptedCount = 0;
  for (const seed of SEEDS) {
    await using world = emptyWorld({ seed });
    world.addNode('b', () => undefined);
    world.addProgram('a', main, OPTIONS);
    applyFaultPlan(world, crash('process'));
    await world.runAsync(440);
    const lines = world.trace.lines();
    const at = lines.findIndex((line) => / crash process in /.test(line));
    if (at < 0 || lines.slice(0, at).some((line) => line.includes('finally'))) continue;
    interruptedCount += 1;
    expect(lines.slice(at + 1)).toEqual([]);
    const exists = (name: string) =>
      lines
        .filter((line) => line.endsWith(` ${name}`))
        .at(-1)
        ?.includes('file create');
    expect(world.disk('a').readdir()).toEqual(
      ['copy', 'db', 'lock'].filter((name) => name === 'db' || exists(name)),
    );
    world.restart('a');
    world.runIn('a', () => net.createServer().listen(81));
    await world.runForAsync(5);
  }
  expect(interruptedCount).toBeGreaterThan(8);
});

it('a peer gets the bytes that a program wrote before the kill, and no later ones', async () => {
  const main = counter(
    `socket.write('before'); fs.appendFileSync('db', '1'); socket.write('after')`,
  );
  fs.appendFileSync(main, `const socket = net.connect(80, 'b');`);
  for (const seed of SEEDS.slice(0, 8)) {
    await using world = emptyWorld({ seed });
    let received = '';
    const read = (socket: net.Socket) =>
      socket.on('error', () => {}).on('data', (bytes) => (received += bytes));
    world.addNode('b', () => void net.createServer(read).listen(80));
    world.addProgram('a', main, OPTIONS);
    applyFaultPlan(world, crash('process'));
    await world.runAsync(440);
    const isInterrupted = world.trace.lines().some((line) => line.endsWith(' in appendFileSync'));
    expect(received).toMatch(isInterrupted ? /^(beforeafter)*before$/ : /^(beforeafter)*$/);
  }
});

it('a crash without a call to wait for still happens, and the node starts at its end', async () => {
  const main = counter('');
  for (const seed of SEEDS.slice(0, 6)) {
    for (const plan of [crash('power'), parseFaultPlan('at 50ms for 0ms crash a power')])
      expect((await run(main, seed, plan)).found).toEqual(['0', '0']);
  }
});

it('no crash waits by hand or for a function, and none falls into a call of the test', async () => {
  const main = counter('');
  for (const seed of SEEDS.slice(0, 6)) {
    await using world = emptyWorld({ seed });
    world.addProgram('a', main, OPTIONS);
    world.addNode('b', () => undefined);
    applyFaultPlan(world, [
      ...crash('power'),
      ...parseFaultPlan('at 50ms for 400ms crash b power'),
    ]);
    await world.runAsync(50);
    expect(world.isRunning('b')).toBe(false);
    world.restart('a');
    world.runIn('a', () => fs.writeFileSync('db', 'test'));
    expect([world.isRunning('a'), world.disk('a').readFile('db', 'utf8')]).toEqual([true, 'test']);
    world.crash('a');
    expect(world.isRunning('a')).toBe(false);
  }
});
