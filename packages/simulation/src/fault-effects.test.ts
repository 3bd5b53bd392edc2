import { expect, test } from 'vitest';
import { applyFaultPlan } from './fault-plan.js';
import { parseFaultPlan } from './fault-plan-text.js';
import type { SimulatedNode } from './simulated-node.js';
import { World } from './world.js';

/** Observes the node `a` at 0, 100 and 200 ms, while the fault holds from 50 to 150 ms. */
async function beforeDuringAfter(
  fault: string,
  observe: (a: SimulatedNode, world: World) => unknown,
): Promise<unknown[]> {
  const world = new World({ seed: 1 });
  let a!: SimulatedNode;
  world.addNode('a', (node) => {
    a = node;
  });
  world.addNode('b', async (node) => {
    const socket = node.datagram(7);
    await socket.listen((from, bytes) => socket.send(from, bytes));
  });
  applyFaultPlan(world, parseFaultPlan(`at 50ms for 100ms ${fault}`));
  const seen: unknown[] = [];
  for (const atMs of [0, 100, 200]) {
    await world.runAsync(atMs);
    seen.push(await observe(a, world));
  }
  return seen;
}

test('a cut stops the messages of a pair while it lasts', async () => {
  const echoes = await beforeDuringAfter('cut a/b', async (a, world) => {
    let isAnswered = false;
    const socket = a.datagram(1000 + a.clock.nowMs());
    await socket.listen(() => (isAnswered = true));
    socket.send({ host: world.addressOf('b'), port: 7 }, new Uint8Array(1));
    world.run(world.clock.nowMs() + 20);
    return isAnswered;
  });
  expect(echoes).toEqual([true, false, true]);
});

test('the wall clock jumps, and jumps back', async () => {
  const offsets = await beforeDuringAfter(
    'wall-jump a 5000',
    ({ clock }, world) => clock.wallMs() - world.clock.wallMs(),
  );
  expect(offsets).toEqual([0, 5000, 0]);
});

test('a disk fails with the planned code while the fault lasts', async () => {
  const codes = await beforeDuringAfter('disk-error a open EIO', ({ disk }, world) =>
    world.complete(
      disk.open('log', { create: true }).then(
        () => 'ok',
        ({ code }) => code,
      ),
    ),
  );
  expect(codes).toEqual(['ok', 'EIO', 'ok']);
});

test.each([
  [-1, { type: 'pause', node: 'a' }, 'times must be at least 0 ms'],
  [0, { type: 'links', link: {} }, 'links needs a setting'],
  [0, { type: 'reuse-address', node: 'a', by: 'a' }, 'reuse-address needs two nodes'],
] as const)('a plan in code is refused for a fault at %i ms like %j', (atMs, fault, message) => {
  const world = new World({ seed: 1 });
  world.addNode('a', () => undefined);
  expect(() => applyFaultPlan(world, [{ atMs, durationMs: 1, fault }])).toThrow(message);
});
