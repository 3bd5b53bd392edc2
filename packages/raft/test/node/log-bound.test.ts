import { expect, test } from 'vitest';
import { command } from './key-value-machine.js';
import { VirtualCluster, type VirtualServer } from './virtual-cluster.js';

/** The segments of a `VirtualCluster` have an eighth of this. */
const logBytesMax = 64 * 1024;

async function logBytesOf({ disk }: VirtualServer): Promise<number> {
  const names = await disk.session().list('/raft/log');
  return names.filter((name) => name.endsWith('.wal')).length * 8192;
}

test('the log stays within logBytesMax while a follower is down, which then catches up', async () => {
  const cluster = new VirtualCluster({ logBytesMax });
  const leader = await cluster.found(['a', 'b', 'c']);
  const followers = [...cluster.servers.values()].filter((server) => server !== leader);
  const [absent, present] = followers as [VirtualServer, VirtualServer];
  await cluster.until(absent.raft.stop());
  await cluster.pass(1000);
  for (let at = 0; at < 100; at += 1) {
    await cluster.until(leader.raft.propose(command('row', String(at).padEnd(1800))));
    for (const server of [leader, present])
      expect(await logBytesOf(server)).toBeLessThanOrEqual(logBytesMax);
  }
  await cluster.restart(absent);
  await cluster.eventually(() => absent.machine.values.get('row')?.trim() === '99');
  await cluster.stop();
});

test('a state far above logBytesMax is not written again for every few commands', async () => {
  const cluster = new VirtualCluster({ logBytesMax });
  const { raft } = await cluster.found(['a']);
  let snapshotCount = 0;
  raft.on('snapshot-taken', () => {
    snapshotCount += 1;
  });
  const countAfter = async (key: string, bytes: number) => {
    await cluster.until(raft.propose(command(key, 'x'.repeat(bytes))));
    await cluster.pass(100);
    return snapshotCount;
  };
  expect(await countAfter('large', 400_000)).toBe(1);
  expect(await countAfter('row', 90_000)).toBe(1);
  expect(await countAfter('row', 20_000)).toBe(2);
  await cluster.stop();
});
