import { execFileSync, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import {
  publishedPackageNames,
  readManifest,
  readText,
  rootDirectory,
} from '../support/checkout.js';
import { freePort } from '../support/free-port.js';

/** One example for each package. */
const EXAMPLES = [
  'agent-dev',
  'area-transport-gossip',
  'cluster-hello',
  'raft-counter',
  'replicator-two-maps',
  'router-soft-fail',
  'rpc-calls',
  'runtime-ping',
  'serf-events',
  'simulation-gossip',
  'swim-three-members',
];

const folder = mkdtempSync(join(tmpdir(), 'konsul-first-use-'));

function run(command: string, args: readonly string[], cwd = folder): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

beforeAll(() => {
  const installing = ['run', 'install-into', '--', folder, ...publishedPackageNames()];
  run('npm', installing, rootDirectory);
  const peer = `socket.io-adapter@${readManifest('examples').dependencies?.['socket.io-adapter']}`;
  run('npm', ['install', '--no-audit', '--no-fund', '--ignore-scripts', peer]);
  writeFileSync(join(folder, 'store-member.mjs'), readText('test/published/store-member.mjs'));
  for (const name of EXAMPLES) {
    const { code } = transformSync(readText(`examples/${name}.ts`), {
      loader: 'ts',
      target: 'node26',
    });
    writeFileSync(join(folder, `${name}.mjs`), code);
  }
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('from an empty folder, every package does what its example shows', () => {
  for (const name of EXAMPLES) run(process.execPath, [`${name}.mjs`]);
  const program = join(folder, 'node_modules', '@konsul', 'agent', 'bin', 'konsul.mjs');
  expect(run(process.execPath, [program, 'version'])).toMatch(/^Konsul v\d/);
});

test('three processes share the store and its adapters', async () => {
  const ports = [await freePort(), await freePort(), await freePort()];
  const peers = ports.map((port) => `127.0.0.1:${port}`);
  const common = { name: randomUUID(), secret: randomUUID(), peers };
  const members = ['a', 'b', 'c'].map((own, at) => {
    const member = { own, port: ports[at], directory: join(folder, common.name, own), ...common };
    const child = spawn(process.execPath, ['store-member.mjs'], {
      cwd: folder,
      env: { MEMBER: JSON.stringify(member) },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    onTestFinished(() => void child.kill('SIGKILL'));
    return { child, exit: once(child, 'exit') };
  });
  await Promise.all(
    members.map(async ({ child, exit }) => {
      expect(String(await Promise.race([once(child.stdout, 'data'), exit]))).toBe('checked\n');
    }),
  );
  for (const { child } of members) child.kill('SIGTERM');
  for (const { exit } of members) expect(await exit).toEqual([0, null]);
});
