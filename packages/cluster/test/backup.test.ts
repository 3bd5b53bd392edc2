import { expect, test } from 'vitest';
import { saveBackup } from '../src/node/backup/backup-file.js';
import { simulatedCluster } from './simulated-cluster.js';
import { expectRestored, FILE, restoringCluster, takeBackup } from './simulated-restore.js';

test('a backup of a follower founds a group that goes on above it', async () => {
  const backup = await takeBackup();
  const sim = await restoringCluster({ files: { n3: backup.bytes }, optionAt: ['n3'] });
  await expectRestored(sim, backup);
});

test('a backup that fails leaves the older file, and nothing else', async () => {
  const sim = await simulatedCluster().settle();
  const { group } = sim.at('n1');
  const disk = sim.world.disk('n1');
  const info = await sim.run(() => group.backup(FILE));
  sim.world.partition([['n1'], ['n2', 'n3']]);
  const failure = (path, options) => sim.run(() => group.backup(path, options).catch((e) => e));
  expect(await failure(FILE, { timeoutMs: 3_000 })).toMatchObject({ code: 'TIMEOUT' });
  expect(await failure(FILE, { signal: AbortSignal.abort() })).toMatchObject({ code: 'ABORTED' });
  expect(await failure('/missing/backup')).toMatchObject({ code: 'BACKUP_FAILED' });
  const bytes = await disk.readFile(FILE);
  async function* cut() {
    yield bytes.subarray(0, -1);
  }
  const saving = () => saveBackup(disk, FILE, cut()).catch((error) => error.message);
  expect(await sim.run(saving)).toContain('it is cut off');
  expect((await disk.list('/data')).filter((name) => name.includes('backup'))).toEqual(['backup']);
  expect(await disk.readFile(FILE)).toHaveLength(info.bytes);
});
