import { expect, test } from 'vitest';
import { z } from 'zod';
import { numbers, publishFor, withTopic } from './simulated-topic.js';

test('a busy sender keeps its order through a cut and its close, and a killed one leaves a gap', async () => {
  const sim = await withTopic();
  await publishFor(sim, 'n1', numbers(0, 50), 20);
  const heal = sim.world.partition([['n1', 'n2'], ['n3']]);
  await publishFor(sim, 'n1', numbers(50, 80), 100);
  heal();
  await publishFor(sim, 'n1', numbers(80, 150), 50);
  await sim.close('n1');
  await sim.sleep(1_000);
  for (const { heard } of sim.running()) expect(heard).toEqual(numbers(0, 150));
  sim.world.crash('n2');
  await sim.until(() => sim.at('n3').heard.length > 150);
  expect(sim.at('n3').heard.slice(150)).toEqual(['gap']);
});

test('messages from before a member started are no gap to it', async () => {
  const sim = await withTopic(2);
  await publishFor(sim, 'n1', [1], 1_000);
  sim.add('n3');
  await sim.settle();
  await publishFor(sim, 'n1', [2], 1_000);
  expect(sim.at('n3').heard).toEqual([2]);
});

test('wrong values are refused at the sender, and are a gap to a stricter receiver', async () => {
  const sim = await withTopic(2);
  const { topic, cluster } = sim.at('n1');
  expect(() => topic.publish(true)).toThrow(/INVALID_VALUE.*topic "news" does not fit/);
  expect(() => topic.publish('x'.repeat(2 ** 20))).toThrow(/TOO_LARGE/);
  expect(() => cluster.topic('dates', z.date()).publish(new Date(0))).toThrow(/as JSON/);
  expect(() => cluster.topic('any').publish({ count: Promise.resolve(1) })).toThrow(
    /holds a Promise/,
  );
  sim.at('n2').topic.subscribe(() => Promise.reject(new Error('a fault of the program')));
  cluster.topic('news').publish(true);
  await publishFor(sim, 'n1', [1], 1_000);
  expect(sim.at('n2').heard).toEqual(['gap', 1]);
  expect(sim.log.some(({ message }) => message === 'a subscriber threw')).toBe(true);
});

test('a subscription that a listener makes begins with the next message', async () => {
  const sim = await withTopic(1);
  const { topic } = sim.at('n1');
  const heard = [];
  const subscribeOnce = () => {
    const end = topic.subscribe((value) => {
      end();
      if (heard.push(value) < 10) subscribeOnce();
    });
  };
  subscribeOnce();
  await publishFor(sim, 'n1', [1, 2], 100);
  expect(heard).toEqual([1, 2]);
});
