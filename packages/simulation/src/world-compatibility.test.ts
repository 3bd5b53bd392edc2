import { expect, test, vi } from 'vitest';
import { applyFaultPlan, beginFault } from './fault-plan.js';
import { parseAnyFaultPlan } from './fault-plan-text.js';
import { VirtualClock } from './virtual-clock.js';
import { World } from './world.js';

test('faults work on a stand-in for a world that has only the methods they call', () => {
  const calls: string[] = [];
  const clock = new VirtualClock();
  const world = {
    clock,
    addressOf: () => '10.0.0.1',
    hasFinished: () => false,
    crash: () => calls.push('crash'),
    restart: () => calls.push('restart'),
    setClockRate: (_: string, rate: number) => calls.push(`rate ${rate}`),
  } as unknown as World;
  beginFault(world, { type: 'clock-rate', node: 'a', rate: 2 })();
  applyFaultPlan(world, parseAnyFaultPlan('at 1ms for 1ms crash a power'));
  while (clock.nextEventMs() !== undefined) clock.runNext();
  expect(calls).toEqual(['rate 2', 'rate 1', 'crash', 'restart']);
});

test('the methods of a world call each other through its replaced methods', async () => {
  const world = new World({ seed: 1 });
  world.addNode('a', () => undefined);
  const names = ['run', 'runAsync', 'runUntilAsync', 'settle', 'crash'] as const;
  const spies = names.map((name) => vi.spyOn(world, name));
  world.runUntil(() => false, 1);
  await expect(world.complete(new Promise(() => undefined), 1)).rejects.toThrow('PROMISE_STUCK');
  await world.close();
  expect(spies.map((spy) => spy.mock.calls.length)).toEqual([1, 1, 1, 2, 1]);
});
