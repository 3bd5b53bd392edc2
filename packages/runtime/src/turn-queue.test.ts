import { expect, onTestFinished, test, vi } from 'vitest';
import { TurnQueue, turnsOf } from './turn-queue.js';

/** A clock whose event loop the test turns. */
function steppedClock() {
  const deferred: (() => void)[] = [];
  return {
    defer: (callback: () => void) => void deferred.push(callback),
    isIdle: () => deferred.length === 0,
    async turn() {
      for (const callback of deferred.splice(0)) callback();
      await new Promise(setImmediate);
    },
  };
}

test('waiting tasks get one turn of the event loop each, in their order', async () => {
  const turns = new TurnQueue();
  const log: string[] = [];
  const work = async (name: string): Promise<void> => {
    for (let part = 1; part <= 3; part += 1) {
      await turns.next();
      log.push(`${name}${part}`);
    }
  };
  let isDone = false;
  const all = Promise.all([work('a'), work('b'), work('c')]).then(() => {
    isDone = true;
  });
  while (!isDone) {
    const before = log.length;
    await new Promise((resolve) => setImmediate(resolve));
    expect(log.length - before).toBeLessThanOrEqual(1);
  }
  await all;
  expect(log).toEqual(['a1', 'b1', 'c1', 'a2', 'b2', 'c2', 'a3', 'b3', 'c3']);
  expect(turns.count).toBe(9);
});

test('a group gets every second slice, however many of another group wait', async () => {
  const turns = new TurnQueue();
  const log: string[] = [];
  const answers = Array.from({ length: 100 }, () => turns.next().then(() => log.push('answer')));
  for (let slice = 0; slice < 3; slice += 1) {
    await turns.next('log');
    log.push('log');
  }
  await Promise.all(answers);
  expect(log.slice(0, 7)).toEqual(['answer', 'log', 'answer', 'log', 'answer', 'log', 'answer']);
});

test('16 small steps of each group run in each turn, in their order and beside a slice', async () => {
  const clock = steppedClock();
  const turns = new TurnQueue(clock);
  const ran: number[] = [];
  for (let step = 0; step < 40; step += 1) {
    const wait = turns.admit('many');
    if (wait === undefined) ran.push(step);
    else void wait.then(() => ran.push(step));
  }
  expect(turns.admit('few')).toBeUndefined();
  void turns.next();
  expect(ran).toHaveLength(16);
  await clock.turn();
  expect([ran.length, turns.count]).toEqual([32, 1]);
  await clock.turn();
  expect(ran).toEqual([...Array(40).keys()]);
  const waits = Array.from({ length: 9 }, () => turns.admit('many'));
  expect(waits.map((wait) => wait === undefined)).toEqual([...Array(8).fill(true), false]);
  await clock.turn();
  await clock.turn();
  expect(clock.isIdle()).toBe(true);
});

test('a clock that stands still holds up only its own queue', async () => {
  const [paused, running] = [steppedClock(), steppedClock()];
  const log: string[] = [];
  void turnsOf(paused)
    .next()
    .then(() => log.push('paused'));
  void turnsOf(running)
    .next()
    .then(() => log.push('running'));
  await running.turn();
  expect(log).toEqual(['running']);
});

test('a slice that throws does not stop the queue', async () => {
  const clock = steppedClock();
  const turns = new TurnQueue(clock);
  turns.defer(() => {
    throw new Error('broken');
  });
  const next = turns.next();
  await expect(clock.turn()).rejects.toThrow('broken');
  await clock.turn();
  await expect(next).resolves.toBeUndefined();
});

test('the queue goes on after fake timers have dropped its callbacks', async () => {
  const turns = turnsOf({ defer: (callback) => void setImmediate(callback) });
  onTestFinished(() => void vi.useRealTimers());
  vi.useFakeTimers({ toFake: ['setImmediate'] });
  const earlier = [turns.next(), ...Array.from({ length: 20 }, () => turns.admit())];
  vi.useRealTimers();
  await new Promise(setImmediate);
  const later = [turns.next(), turns.admit()];
  await expect(Promise.all([...earlier, ...later])).resolves.toHaveLength(23);
});

test('a clock may run deferred callbacks at once', async () => {
  const turns = new TurnQueue({ defer: (callback) => callback() });
  await turns.next();
  await Promise.all(Array.from({ length: 40 }, () => turns.admit()));
  expect(turns.count).toBe(1);
});

test('a burst of small steps asks the clock once', () => {
  const defer = vi.fn();
  const turns = new TurnQueue({ defer });
  for (let step = 0; step < 2000; step += 1) void turns.admit();
  expect(defer).toHaveBeenCalledTimes(1);
});
