import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build, type Plugin } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { sourceAliases } from '../test/suite/compiled-sources.js';
import { freePort } from '../test/support/free-port.js';

const sources: Plugin = {
  name: 'sources',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^@konsul\// }, ({ path }) => ({
      path: sourceAliases.reduce(
        (to, { find, replacement }) => to.replace(find, replacement),
        path,
      ),
    })),
};

test('three workers of node:cluster share a port only where the program may want that', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'konsul-node-cluster-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const outfile = join(folder, 'workers.cjs');
  const entry = fileURLToPath(new URL('fixtures/node-cluster/workers.mjs', import.meta.url));
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    platform: 'node',
    plugins: [sources],
  });
  const ports = {
    shared: await freePort(),
    exclusive: await freePort(),
    gossip: await freePort(),
    raft: await freePort(),
    raftBesideCalls: await freePort(),
    gossipBesideCalls: await freePort(),
  };
  const { stdout } = await promisify(execFile)(process.execPath, [outfile, JSON.stringify(ports)], {
    timeout: 120_000,
  });
  const { workers, answers } = JSON.parse(stdout);
  const all = (name: string) => workers.map((worker: Record<string, unknown>) => worker[name]);

  expect(answers).toEqual(['1', '1', '1', '2', '2', '2', '3', '3', '3']);
  for (const name of ['anyRpc', 'anyTcp', 'anyUdp', 'anyGossip']) {
    expect(new Set(all(name)).size, name).toBe(3);
  }
  expect(all('shared')).toEqual([ports.shared, ports.shared, ports.shared]);
  const { shared: _, ...unshared } = ports;
  for (const [name, port] of Object.entries(unshared)) {
    expect(all(name), name).toEqual([port, 'EADDRINUSE', 'EADDRINUSE']);
  }
});
