import { expect, test } from 'vitest';
import type { Serf } from '../../src/index.js';
import { DeployedPools, PORT } from '../support/deployed-pools.js';

test('a dry run tells whether a peer answers, and leaves both pools as they are', async () => {
  const pools = new DeployedPools('serf', 1);
  pools.add(['a', 'b']);
  pools.add(['other'], { wire: { label: 'theirs' } });
  await pools.run(1000);
  const dryRun = (name: string): Promise<number | string> =>
    (pools.member('a') as Serf)
      .join([`${pools.world.addressOf(name)}:${PORT}`], { isDryRun: true })
      .catch((error) => error.code);
  const outcomes = Promise.all([dryRun('b'), dryRun('other')]);
  await pools.run(60_000);
  expect(await outcomes).toEqual([1, 'JOIN_FAILED']);
  expect([pools.alive('a'), pools.alive('b')]).toEqual([['a'], ['b']]);
});

test('a join that succeeds names the peers that have failed', async () => {
  const pools = new DeployedPools('serf', 1);
  pools.add(['a', 'b']);
  await pools.run(1000);
  const host = pools.world.addressOf('b');
  const ports: number[] = [];
  const joining = (pools.member('a') as Serf).join([`${host}:${PORT}`, `${host}:1`], {
    onPeerFailed: ({ peer }) => void ports.push(peer.port),
  });
  await pools.run(60_000);
  expect([await joining, ports]).toEqual([1, [1]]);
});
