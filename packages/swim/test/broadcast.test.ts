import { describe, expect, test } from 'vitest';
import { SimCluster, type SimClusterOptions } from './support/sim-cluster.js';

const COUNT = 24;
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

interface Arrival {
  readonly name: string;
  readonly text: string;
  readonly atMs: number;
}

interface Options extends Pick<SimClusterOptions, 'tuning'> {
  /** By default too many members for gossip to reach everybody. */
  readonly count?: number;
  readonly onArrival?: (cluster: SimCluster, arrival: Arrival) => void;
}

async function startCluster({ count = COUNT, tuning = {}, onArrival }: Options = {}) {
  const arrivals: Arrival[] = [];
  const sentAtMs: number[] = [];
  const cluster: SimCluster = new SimCluster({
    seed: 1,
    tuning,
    observe(name, atMs, effect) {
      if (effect.type === 'send' && name === 'n0') sentAtMs.push(atMs);
      if (effect.type !== 'notify' || effect.event.type !== 'user-message') return;
      const arrival = { name, text: new TextDecoder().decode(effect.event.payload), atMs };
      arrivals.push(arrival);
      onArrival?.(cluster, arrival);
    },
  });
  await cluster.grow(count);
  const broadcast = (from: string, text: string, name?: string): void =>
    cluster.node(from).give({ type: 'broadcast', payload: bytesOf(text), ...(name && { name }) });
  const reached = (text: string): number =>
    new Set(arrivals.filter((one) => one.text === text).map(({ name }) => name)).size;
  return { cluster, arrivals, sentAtMs, broadcast, reached };
}

describe('above 17 members, a broadcast', () => {
  test('reaches every member, also if another member has sent the same payload before', async () => {
    const { cluster, arrivals, broadcast, reached } = await startCluster();
    for (const from of ['n0', 'n1']) {
      arrivals.length = 0;
      broadcast(from, 'reload');
      await cluster.run(3_000);
      expect(reached('reload')).toBe(COUNT - 1);
    }
  });

  test('that each receiver passes on goes to all only once', async () => {
    const relays = new Set(['n0']);
    const { cluster, arrivals, broadcast } = await startCluster({
      onArrival(running, { name, text }) {
        if (relays.has(name)) return;
        relays.add(name);
        running.node(name).give({ type: 'broadcast', payload: bytesOf(text) });
      },
    });
    broadcast('n0', 'news');
    await cluster.run(3_000);
    expect(relays.size).toBe(COUNT);
    // Gossip sends each payload eight times at this size.
    expect(arrivals.length).toBeLessThanOrEqual(COUNT * 8 + COUNT);
  });

  test('is paced in a burst, shares packets, and is replaced by one with its name', async () => {
    const { cluster, sentAtMs, broadcast, reached } = await startCluster();
    const texts = Array.from({ length: 30 }, (_, number) => String(number).padEnd(400));
    sentAtMs.length = 0;
    broadcast('n0', 'old', 'state');
    for (const text of texts) broadcast('n0', text);
    broadcast('n0', 'new', 'state');
    await cluster.run(100);
    expect([...texts, 'new', 'old'].map(reached)).toEqual([...Array(31).fill(COUNT - 1), 0]);
    const bursts = Map.groupBy(sentAtMs, (atMs) => atMs).values();
    expect(Math.max(...bursts.map((burst) => burst.length))).toBeLessThan(80);
    expect(sentAtMs.length).toBeLessThan((texts.length * COUNT) / 2);
  });

  test('goes to all just after another payload of its length has arrived', async () => {
    const { cluster, broadcast, reached } = await startCluster();
    broadcast('n0', 'ping');
    await cluster.run(100);
    broadcast('n1', 'pong');
    await cluster.run(100);
    expect(reached('pong')).toBe(COUNT - 1);
  });

  test('is replaced by one with its name while it is being sent', async () => {
    const { cluster, broadcast, reached } = await startCluster();
    // Each of these fills a packet, so that the first batch ends in the middle of the third.
    const texts = ['first', 'second', 'old'].map((text) => text.padEnd(1_000));
    for (const text of texts) broadcast('n0', text, text.trim());
    await cluster.run(5);
    broadcast('n0', 'new', 'old');
    await cluster.run(100);
    expect(reached('new')).toBe(COUNT - 1);
    expect(reached('old'.padEnd(1_000))).toBeLessThan(COUNT - 1);
  });

  test('displaces the oldest one when broadcastCountMax of them wait', async () => {
    const { cluster, broadcast, reached } = await startCluster({
      tuning: { broadcastCountMax: 2 },
    });
    const texts = ['a', 'b', 'c'];
    cluster.node('n0').give({ type: 'datagrams-blocked' });
    for (const text of texts) broadcast('n0', text);
    cluster.node('n0').give({ type: 'datagrams-writable' });
    await cluster.run(100);
    expect(texts.map((text) => reached(text) === COUNT - 1)).toEqual([false, true, true]);
  });

  test('waits while datagrams are blocked', async () => {
    const { cluster, broadcast, reached } = await startCluster();
    cluster.node('n0').give({ type: 'datagrams-blocked' });
    broadcast('n0', 'late');
    await cluster.run(50);
    expect(reached('late')).toBeLessThan(3);
    cluster.node('n0').give({ type: 'datagrams-writable' });
    await cluster.run(100);
    expect(reached('late')).toBe(COUNT - 1);
  });
});

test('in a small cluster, only gossip sends a broadcast', async () => {
  const { cluster, arrivals, broadcast, reached } = await startCluster({ count: 3 });
  broadcast('n0', 'news');
  await cluster.run(5_000);
  // Gossip sends each payload four times at this size.
  expect([reached('news'), arrivals.length]).toEqual([2, 4]);
});
