import { setImmediate } from 'node:timers/promises';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, it, vi } from 'vitest';
import { bytesOf, type Site, startCluster, textOf } from './cluster.js';

it('does not let a long cut lengthen the pause after the next failure', async () => {
  const clock = new VirtualClock();
  const config = { beatIntervalMs: 1000, retryMsMin: 250 };
  const cluster = startCluster(['dc1', 'dc2'], { clock, config, rng: seededRng(1) });
  const [dc1, dc2] = cluster.sites as [Site, Site];
  const pass = async (durationMs: number): Promise<void> => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 250) {
      await setImmediate();
      clock.advanceBy(250);
    }
  };
  await Promise.all([dc1.replicator.found().then(() => dc2.replicator.join('dc1')), pass(3000)]);
  cluster.peers.isolate('dc2', true);
  await pass(200_000);
  await dc1.replicator.write([{ type: 'set', key: 'a', kind: 0, value: bytesOf('new') }]);
  const commit = vi.spyOn(dc2.store, 'commit').mockRejectedValueOnce(new Error('the disk is busy'));
  cluster.peers.isolate('dc2', false);
  await pass(10_000);
  cluster.stop();
  expect(commit.mock.calls.length).toBeGreaterThan(1);
  expect(textOf(dc2.store.get('a'))).toBe('new');
});
