import { expect, test } from 'vitest';
import { numbers, publishFor, withTopic } from './simulated-topic.js';

test('every member gets the messages in order, the sender too', async () => {
  const sim = await withTopic();
  for (const value of numbers(0, 50_000)) sim.at('n1').topic.publish(value);
  await sim.sleep(1_000);
  for (const { heard } of sim.running()) expect(heard).toEqual(numbers(0, 50_000));
});

test('a cut of 3 s loses nothing', async () => {
  const sim = await withTopic();
  const heal = sim.world.partition([['n1', 'n2'], ['n3']]);
  await publishFor(sim, 'n1', numbers(0, 30), 100);
  heal();
  await sim.sleep(20_000);
  expect(sim.at('n3').heard).toEqual(numbers(0, 30));
});

test('a long cut is reported as a gap before the next message', async () => {
  const sim = await withTopic();
  const heal = sim.world.partition([['n1', 'n2'], ['n3']]);
  await publishFor(sim, 'n1', numbers(0, 60), 1_000);
  heal();
  await sim.settle();
  await publishFor(sim, 'n1', [60], 10_000);
  const { heard } = sim.at('n3');
  expect(heard[0]).toBe('gap');
  expect(heard.filter((value) => value !== 'gap').at(-1)).toBe(60);
});

test('messages go round one broken link', async () => {
  const sim = await withTopic();
  sim.world.block(['n1'], ['n3']);
  sim.world.block(['n3'], ['n1']);
  await publishFor(sim, 'n1', numbers(0, 100), 1_000);
  await sim.sleep(10_000);
  expect(sim.at('n3').heard).toEqual(numbers(0, 100));
});

test('a frozen member slows nobody, and learns that the buffer has overflowed', async () => {
  const sim = await withTopic();
  sim.world.pause('n3');
  const large = 'x'.repeat(1_000_000);
  for (let count = 1; count <= 80; count += 1) {
    sim.at('n1').topic.publish(large);
    await sim.world.runUntilAsync(() => sim.at('n2').heard.length === count, 100);
    expect(sim.at('n2').heard.length).toBe(count);
  }
  sim.world.resume('n3');
  await sim.sleep(10_000);
  expect(sim.at('n2').heard.includes('gap')).toBe(false);
  expect(sim.at('n3').heard.filter((value) => value === 'gap')).toHaveLength(1);
  expect(sim.at('n3').heard.length).toBeGreaterThan(60);
});

test('a member that closes leaves no gap, and one that is killed or restarted does', async () => {
  const sim = await withTopic(4);
  sim.at('n1').topic.publish(1);
  await sim.close('n1');
  await sim.sleep(60_000);
  expect(sim.at('n4').heard).toEqual([1]);
  sim.world.crash('n2');
  await sim.settle();
  await sim.sleep(10);
  expect(sim.at('n4').heard).toEqual([1, 'gap']);
  sim.world.crash('n3');
  sim.world.restart('n3');
  await sim.sleep(5_000);
  expect(sim.at('n4').heard).toEqual([1, 'gap', 'gap']);
});

test('a sender that was frozen for hours does not deliver its last batch twice', async () => {
  const sim = await withTopic(2);
  await publishFor(sim, 'n1', [0], 100);
  sim.world.pause('n2');
  await publishFor(sim, 'n1', [1], 100);
  sim.world.pause('n1');
  // The batch is delivered, and its answer is lost.
  const heal = sim.world.partition([['n1'], ['n2']]);
  sim.world.resume('n2');
  await sim.sleep(30_000);
  sim.world.pause('n2');
  await sim.sleep(2 * 3_600_000);
  sim.world.resume('n2');
  heal();
  await sim.sleep(1_000);
  sim.world.resume('n1');
  await sim.sleep(10_000);
  expect(sim.at('n2').heard.filter((value) => value !== 'gap')).toEqual([0, 1]);
});

test.each([1, 2, 3, 4, 5])(
  'a stream that breaks loses and repeats nothing, seed %i',
  async (seed) => {
    const sim = await withTopic(3, seed);
    await publishFor(sim, 'n1', numbers(0, 40 + seed), 20);
    const heal = sim.world.partition([['n1', 'n2'], ['n3']]);
    await publishFor(sim, 'n1', numbers(40 + seed, 100), 10 * seed);
    heal();
    await publishFor(sim, 'n1', numbers(100, 300), 100);
    // The streams have ended after this pause, and the next ones carry messages while the sender closes.
    await sim.sleep(30_000);
    await publishFor(sim, 'n1', numbers(300, 400), 5);
    await sim.close('n1');
    await sim.sleep(20_000);
    for (const { heard } of sim.running()) expect(heard).toEqual(numbers(0, 400));
  },
);
