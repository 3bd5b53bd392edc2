import { expect, test } from 'vitest';
import { SerfCluster } from '../support/serf-cluster.js';

/** Sends 400 events a second from n0. */
async function send(cluster: SerfCluster, count: number, prefix: string): Promise<void> {
  for (let index = 0; index < count; index += 1) {
    void cluster.serf('n0').userEvent(`${prefix}${index}`);
    await cluster.run(2.5);
  }
}

test('a member that was cut off learns how many events it has missed', async () => {
  const cluster = new SerfCluster({ seed: 1 });
  await cluster.grow(3);
  let reportedCount = 0;
  cluster.serf('n2').on('events-missed', (count) => {
    reportedCount += count;
  });
  const [n0 = '', n1 = '', n2 = ''] = [...cluster.nodes.values()].map(({ host }) => host);
  const heal = cluster.network.partition([[n0, n1], [n2]]);
  await send(cluster, 1_200, 'during');
  heal();
  await send(cluster, 200, 'after');
  await cluster.run(70_000);
  const lostCount = 1_400 - cluster.countSeen('n2', 'user-event');
  expect(lostCount).toBeGreaterThan(100);
  expect(reportedCount).toBe(lostCount);
  expect(cluster.serf('n2').stats().missedEventCount).toBe(lostCount);
  expect(cluster.node('n2').counts.get('serf.events.missed')).toBe(lostCount);
  expect(cluster.serf('n1').stats().missedEventCount).toBe(0);
});

test('a burst that loses nothing counts nothing, and neither does a later join', async () => {
  const cluster = new SerfCluster({ seed: 1 });
  await cluster.grow(4);
  const burst = Array.from({ length: 1_500 }, (_, at) => cluster.serf('n0').userEvent(`e${at}`));
  await cluster.settle(Promise.all(burst));
  await cluster.run(10_000);
  for (const { name, counts } of cluster.nodes.values()) {
    expect(cluster.countSeen(name, 'user-event')).toBe(1_500);
    expect([counts.get('serf.reject'), counts.get('serf.events.missed')]).toEqual([
      undefined,
      undefined,
    ]);
  }
  await cluster.add('late');
  await cluster.settle(cluster.join('late', 'late'));
  await cluster.settle(cluster.join('late', 'n0'));
  await send(cluster, 600, 'more');
  await cluster.run(5_000);
  expect(cluster.serf('late').stats().missedEventCount).toBe(0);
});
