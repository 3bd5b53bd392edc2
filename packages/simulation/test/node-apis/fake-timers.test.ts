import { afterEach, expect, it, vi } from 'vitest';
import { inNode, openWorld } from './open-world.js';

afterEach(() => void vi.useRealTimers());

it('a node keeps its own clock under the fake timers of a test', async () => {
  const real = performance;
  vi.useFakeTimers({
    now: 7,
    toFake: ['setTimeout', 'Date', 'performance', 'hrtime', 'queueMicrotask'],
  });
  const world = openWorld();
  const times = await inNode(world, 'a', async () => {
    await new Promise((resolve) => setTimeout(resolve, 5000));
    await new Promise<void>((resolve) => queueMicrotask(resolve));
    const value = await new Promise((resolve) => process.nextTick(resolve, 'tick'));
    return [performance.now(), process.hrtime(), Date.now(), new Date().toISOString(), value];
  });
  expect(times).toEqual([5000, [5, 0], 1_577_836_805_000, '2020-01-01T00:00:05.000Z', 'tick']);
  expect([performance.now(), Date.now()]).toEqual([0, 7]);
  await world.close();
  vi.useRealTimers();
  expect(performance).toBe(real);
});

it('a run fails by name if fake timers come after the world', async () => {
  const world = openWorld();
  vi.useFakeTimers();
  await expect(world.runAsync(10)).rejects.toThrow('call useFakeTimers before new World');
});

it('a world whose run has failed is not blamed for a later uncaught error', async () => {
  const world = openWorld();
  vi.useFakeTimers();
  await expect(world.runAsync(10)).rejects.toThrow();
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  (process as NodeJS.EventEmitter).emit('uncaughtExceptionMonitor', new Error('later'));
  const written = [...write.mock.calls];
  write.mockRestore();
  expect(written).toEqual([]);
});

it('a run fails by name if fake timers go before the world', async () => {
  const real = [performance, clearImmediate, setTimeout, Date];
  vi.useFakeTimers();
  const world = openWorld();
  vi.useRealTimers();
  await expect(world.runAsync(10)).rejects.toThrow('useRealTimers after world.close');
  await world.close();
  const restored = [performance, clearImmediate, setTimeout, Date];
  for (const [at, value] of restored.entries()) expect(value).toBe(real[at]);
});
