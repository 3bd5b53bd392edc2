import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Libsql from 'libsql';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger, sqliteMachine, startCluster } from '../src/index.js';

const LOG_BYTES_MAX = 2 * 1024 * 1024;

async function overwriteRow(directory, count, logBytesMax) {
  const secret = randomBytes(32).toString('hex');
  const cluster = await startCluster({ name: 'size', secret, port: 0, logger: silentLogger });
  onTestFinished(() => cluster.close());
  const machine = sqliteMachine({
    open: (path) => new Libsql(path),
    schema: 'CREATE TABLE IF NOT EXISTS texts (id PRIMARY KEY, text)',
    apply: (database, text) => void database.prepare('REPLACE INTO texts VALUES (1, ?)').run(text),
  });
  const group = await cluster.replicate({ directory, expect: 1, machine, logBytesMax });
  for (let at = 0; at < count; at += 1) await group.submit(String(at).padEnd(32_768));
  return cluster;
}

test('large commands keep the log within its bound over restarts, in private files', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'cluster-size-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const files = () =>
    readdirSync(directory, { recursive: true })
      .map((path) => Object.assign(statSync(join(directory, path)), { path }))
      .filter((file) => file.isFile());
  const logBytes = () =>
    files().reduce((sum, { path, size }) => sum + (path.endsWith('.wal') ? size : 0), 0);
  await (await overwriteRow(directory, 100, undefined)).close();
  // None of the last three runs writes enough for a snapshot by itself.
  for (const count of [100, 25, 25, 25]) {
    const cluster = await overwriteRow(directory, count, String(LOG_BYTES_MAX));
    await expect.poll(logBytes).toBeLessThanOrEqual(LOG_BYTES_MAX);
    await cluster.close();
    if (process.platform === 'win32') continue;
    expect(files().filter(({ mode }) => (mode & 0o077) !== 0)).toEqual([]);
  }
});
