import { expect, test } from 'vitest';
import { SerfCluster } from '../support/serf-cluster.js';

const NO_BYTES = new Uint8Array(0);

/**
 * Sends events at a steady rate, then waits 5 s.
 * @returns for each member, how many events it has received and how many it still has queued.
 */
async function flood(
  memberCount: number,
  { eventCount, everyMs }: { readonly eventCount: number; readonly everyMs: number },
): Promise<{ readonly heardCounts: readonly number[]; readonly queuedCounts: readonly number[] }> {
  const cluster = new SerfCluster({ seed: 1 });
  await cluster.grow(memberCount);
  await cluster.run(20_000);
  const names = Array.from({ length: memberCount }, (_, index) => `n${index}`);
  const heard = new Map(names.map((name) => [name, 0]));
  cluster.onSeen = (name, { type }) => {
    if (type === 'user-event') heard.set(name, (heard.get(name) ?? 0) + 1);
  };
  for (let index = 0; index < eventCount; index += 1) {
    await cluster.settle(cluster.serf('n0').userEvent(`e${index}`, NO_BYTES));
    await cluster.run(everyMs);
  }
  await cluster.run(5_000);
  return {
    heardCounts: [...heard.values()],
    queuedCounts: names.map((name) => cluster.serf(name).stats().eventQueueCount),
  };
}

test.each([
  { memberCount: 3, eventCount: 3_000, everyMs: 1 },
  { memberCount: 10, eventCount: 1_500, everyMs: 2 },
])('$eventCount events, one every $everyMs ms, reach all of $memberCount members', async (pool) => {
  const { heardCounts, queuedCounts } = await flood(pool.memberCount, pool);
  expect(heardCounts).toEqual(heardCounts.map(() => pool.eventCount));
  expect(queuedCounts).toEqual(queuedCounts.map(() => 0));
});

test.each([2, 10])(
  'all events that are sent in one turn reach all of %i members',
  async (memberCount) => {
    const eventCount = 2_000;
    const cluster = new SerfCluster({ seed: 1 });
    await cluster.grow(memberCount);
    await cluster.run(20_000);
    const sending = Array.from({ length: eventCount }, (_, index) =>
      cluster.serf('n0').userEvent(`e${index}`, NO_BYTES),
    );
    await cluster.settle(Promise.all(sending));
    await cluster.run(5_000);
    const heardCounts = [...cluster.nodes.keys()].map((name) =>
      cluster.countSeen(name, 'user-event'),
    );
    expect(heardCounts).toEqual(heardCounts.map(() => eventCount));
  },
);

test('a flood of events from others does not prevent our own events', async () => {
  const cluster = new SerfCluster({ seed: 1 });
  await cluster.grow(3);
  const flood = (): unknown => cluster.serf('n0').userEvent('flood', NO_BYTES).then(flood);
  for (let index = 0; index < 1_000; index += 1) void flood();
  await cluster.run(2_000);
  await cluster.settle(cluster.serf('n1').userEvent('urgent'), 500);
  await cluster.until(() => cluster.countSeen('n2', 'user-event', 'urgent=') === 1, 2_000);
});
