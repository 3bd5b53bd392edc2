import { expect, test } from 'vitest';
import { simulatedCluster } from './simulated-cluster.js';
import { expectRestored, restoringCluster, takeBackup } from './simulated-restore.js';

const pendingAt = (sim) => sim.names.filter((name) => sim.at(name).group.isRestorePending());

test('each server reports a restore until it finishes it, whatever its options at a restart', async () => {
  const backup = await takeBackup();
  const sim = await restoringCluster({ files: { n2: backup.bytes }, optionAt: ['n2'] });
  await expectRestored(sim, backup);
  expect(pendingAt(sim)).toEqual(['n1', 'n2', 'n3']);

  await sim.run(() => sim.at('n2').group.finishRestore());
  for (const name of sim.names) sim.world.crash(name, { type: 'power' });
  for (const name of sim.names) sim.world.restart(name);
  await sim.settle();
  expect(pendingAt(sim)).toEqual(['n1', 'n3']);

  sim.world.loseDisk('n1');
  sim.world.restart('n1');
  await sim.settle();
  expect(pendingAt(sim)).toEqual(['n3']);
});

test('a group that begins empty reports no restore', async () => {
  expect(pendingAt(await simulatedCluster().settle())).toEqual([]);
});
