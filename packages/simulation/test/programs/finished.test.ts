import { dirname } from 'node:path';
import { expect, it } from 'vitest';
import { type AnyFault, applyFaultPlan } from '../../src/index.js';
import { emptyWorld, writeProgram } from './program-files.js';

const CRASH: AnyFault = { type: 'crash', node: 'client', how: 'process' };

/** The client ends 100 ms after its start. Each span is the beginning and the duration of a fault. */
async function startCount(
  fault: AnyFault,
  spans: [number, number][],
  { code = 0 } = {},
): Promise<number> {
  const world = emptyWorld();
  const source = `console.log('start'); setTimeout(() => process.exit(${code}), 100)`;
  const client = world.addProgram('client', writeProgram({ 'main.js': source }));
  world.addNode('other', () => undefined);
  const plan = spans.map(([atMs, durationMs]) => ({ atMs, durationMs, fault }));
  await world.runAsync(applyFaultPlan(world, plan) + 1000);
  return client.stdout.split('\n').length - 1;
}

it.each<AnyFault>([
  CRASH,
  { type: 'crash', node: 'client', how: 'power' },
  { type: 'move', node: 'client' },
  { type: 'lose-disk', node: 'client' },
  { type: 'reuse-address', node: 'client', by: 'other' },
  { type: 'reuse-address', node: 'other', by: 'client' },
])('%j restarts a running program, but not one that has exited with 0', async (fault) => {
  expect(await startCount(fault, [[50, 10]])).toBe(2);
  expect(await startCount(fault, [[200, 10]])).toBe(1);
});

it('a long crash does not restart a program that has finished after a short one', async () => {
  const spans: [number, number][] = [
    [10, 500],
    [20, 10],
  ];
  expect(await startCount(CRASH, spans)).toBe(2);
});

it('a crash restarts a program that has failed', async () => {
  expect(await startCount(CRASH, [[200, 10]], { code: 1 })).toBe(2);
});

it('a power failure after an exit can lose the files that the program has not synced', async () => {
  const file = writeProgram({ 'main.js': "require('fs').writeFileSync('note', 'saved')" });
  const outcomes = new Set<boolean>();
  for (let seed = 1; seed <= 20; seed += 1) {
    const world = emptyWorld({ seed });
    world.addProgram('client', file, { cwd: dirname(file), files: { note: 'old' } });
    await world.runAsync(10);
    const isSaved = (): boolean => world.disk('client').readFile('note', 'utf8') === 'saved';
    expect([world.hasFinished('client'), isSaved()]).toEqual([true, true]);
    world.crash('client');
    outcomes.add(isSaved());
    await world.close();
  }
  expect([...outcomes].sort()).toEqual([false, true]);
});
