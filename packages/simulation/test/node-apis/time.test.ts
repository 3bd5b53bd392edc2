// biome-ignore-all lint/nursery/noJsRestrictedProperties: the simulated Math.random is under test

import { AsyncLocalStorage } from 'node:async_hooks';
import { randomBytes, randomFillSync, randomInt, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import net from 'node:net';
import { setInterval as every, scheduler, setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { systemClock, timeoutSignal } from '@konsul/runtime/internal';
import { expect, it } from 'vitest';
import { World } from '../../src/index.js';
import { inNode, openWorld } from './open-world.js';

it.each<[string, () => Promise<unknown>]>([
  ['timers/promises', () => sleep(5000)],
  ['promisify', () => promisify(setTimeout)(5000)],
  ['scheduler', () => scheduler.yield().then(() => scheduler.wait(5000))],
  ['an iterated interval', () => every(5000)[Symbol.asyncIterator]().next()],
  [
    'AbortSignal.timeout',
    () => sleep(9000, 0, { signal: AbortSignal.timeout(5000) }).catch(String),
  ],
  ['systemClock', () => once(timeoutSignal(systemClock, 5000), 'abort')],
])('%s waits on the clock of its node', async (_, wait) => {
  const world = openWorld();
  world.setClockRate('a', 2);
  world.jumpWall('a', 60_000);
  const times = await inNode(world, 'a', async () => {
    await wait();
    return [performance.now(), process.hrtime([1, 0]), Date.now(), new Date().toISOString()];
  });
  expect(times).toEqual([5000, [4, 0], 1_577_836_865_000, '2020-01-01T00:01:05.000Z']);
  expect(world.clock.nowMs()).toBe(2500);
});

it('timers keep the order of Node, also over a pause', async () => {
  for (let seed = 1; seed <= 10; seed += 1) {
    const world = openWorld(seed);
    const fired: string[] = [];
    const note = (name: string): void => void fired.push(name);
    const outer = world.runIn('a', () => {
      setTimeout(note, 20, 'd');
      for (const name of 'abc') setTimeout(note, 10, name).unref();
      clearTimeout(Number(setTimeout(note, 5, 'cleared by number')));
      clearImmediate(setImmediate(note, 'cleared'));
      return setTimeout(note, 5, 'cleared outside');
    });
    clearTimeout(outer);
    world.pause('a');
    await world.runAsync(50);
    expect(fired).toEqual([]);
    world.resume('a');
    await world.runAsync(60);
    expect(fired.join('')).toBe('abcd');
  }
});

it('a timer keeps the context of the program, and ends with a crash', async () => {
  const world = openWorld();
  const storage = new AsyncLocalStorage<string>();
  const seen: unknown[] = [];
  world.runIn('a', () =>
    storage.run('mine', () => setInterval(() => seen.push(storage.getStore()), 10)),
  );
  await world.runAsync(25);
  world.crash('a');
  world.restart('a');
  await world.runAsync(100);
  storage.disable();
  expect(seen).toEqual(['mine', 'mine']);
});

it('the seed determines random values', async () => {
  const draw = (seed: number): Promise<unknown[]> =>
    inNode(openWorld(seed), 'a', async () => [
      randomUUID(),
      crypto.randomUUID(),
      Math.random(),
      randomInt(1e9),
      await promisify(randomBytes)(8),
      randomFillSync(Buffer.alloc(8), 2, 4),
      crypto.getRandomValues(new Uint32Array(2)),
    ]);
  const [first, other] = [await draw(1), await draw(2)];
  expect(await draw(1)).toEqual(first);
  for (const [at, value] of first.entries()) expect(value).not.toEqual(other[at]);
  expect(first[0]).toMatch(/^\w{8}-\w{4}-4\w{3}-[89ab]\w{3}-\w{12}$/);
});

it('the callbacks of the node’s own clock and transports run inside it', async () => {
  const world = openWorld();
  const years: number[] = [];
  const note = (): void => void years.push(new Date().getUTCFullYear());
  world.addNode('c', async (node) => {
    node.clock.schedule(5, note);
    await node.datagram(1).listen(note);
    node.openDatagrams(2, note)(node.endpoint(1), Uint8Array.of(1));
    await node.stream(3).listen((stream) => stream.setHandlers({ data: note }));
    (await node.stream(0).connect(node.endpoint(3), { timeoutMs: 100 })).write(Uint8Array.of(1));
  });
  await world.runAsync(100);
  expect(years).toEqual([2020, 2020, 2020]);
});

it('code outside of nodes is untouched, and the last close restores the globals', async () => {
  const globals = (): unknown[] => [
    Date,
    Date.now,
    setTimeout,
    clearTimeout,
    sleep,
    fetch,
    Math.random,
    randomUUID,
    net.Socket.prototype.connect,
  ];
  const before = globals();
  const [one, other] = [openWorld(), openWorld()];
  await sleep(1);
  expect(new Date().getUTCFullYear()).toBeGreaterThan(2020);
  expect(new Date().constructor).toBe(Date);
  await one.close();
  expect(other.runIn('a', () => performance.now())).toBe(0);
  await other.close();
  for (const [at, value] of globals().entries()) expect(value).toBe(before[at]);
});

it('the locks of the whole process are refused', async () => {
  const { locks } = navigator;
  const world = openWorld();
  void world.runIn('a', async () => locks.request('job', String)).catch(String);
  await expect(world.runAsync(1)).rejects.toThrow('navigator.locks.request is not');
  expect(await locks.request('job', () => 'outside')).toBe('outside');
});

it('calls that would test nothing are refused', async () => {
  const world = openWorld();
  expect(() => world.run(1)).toThrow('await runAsync');
  expect(() => new World({ seed: 1, interceptsNodeApis: true, trapsAmbient: true })).toThrow(
    'no effect',
  );
  await world.close();
  expect(() => world.runIn('a', Date.now)).toThrow('a running node');
  world.restart('a');
  await expect(world.runAsync(1)).rejects.toThrow('the world is closed');
});
