import { chmodSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger, sqliteMachine, startCluster } from '../src/index.js';
import { listMachine } from './simulated-cluster.js';
import { DRIVERS } from './sqlite-drivers.js';

test('a backup of SQLite founds a group with its rows, and higher indexes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'sqlite-backup-'));
  const file = join(folder, 'backup');
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const database = (columns = 'name TEXT', more = '') =>
    sqliteMachine({
      open: DRIVERS[0].open,
      schema: `CREATE TABLE IF NOT EXISTS users (${columns}); ${more}`,
      apply(writer, name, { index }) {
        writer.prepare('INSERT INTO users VALUES (?)').run(name);
        return index;
      },
    });
  async function replicate(name, machine, restoreFrom?) {
    const options = { name, port: 0, secret: 's'.repeat(32), logger: silentLogger };
    const cluster = await startCluster({ host: '127.0.0.1', ...options });
    onTestFinished(() => cluster.close());
    const directory = join(folder, name);
    return {
      cluster,
      ...(await cluster.replicate({ directory, expect: 1, machine, restoreFrom })),
    };
  }
  const lost = await replicate('production', database());
  const annIndex = await lost.submit('ann', { id: 'ann' });
  const info = await lost.backup(file);
  expect(info).toMatchObject({ cluster: 'production', machine: 'disk' });
  expect(statSync(file)).toMatchObject({ size: info.bytes, mode: 0o100600 });
  chmodSync(file, 0o400);
  await expect(replicate('other', listMachine(), file)).rejects.toThrow('holds a state on disk');

  const unfit = database(
    'name TEXT, plan TEXT',
    'CREATE INDEX IF NOT EXISTS plans ON users (plan)',
  );
  const { cluster } = await replicate('staging', unfit, file);
  await expect(cluster.ready()).rejects.toThrow('no such column');
  await cluster.close();

  const machine = database();
  const group = await replicate('staging', machine, file);
  expect(await group.submit('ann', { id: 'ann' })).toBe(annIndex);
  expect(await group.submit('bob')).toBeGreaterThan(info.index);
  const rows = await group.read(() => machine.database.prepare('SELECT name FROM users').all());
  expect(rows.map(({ name }) => name)).toEqual(['ann', 'bob']);
});
