import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { publishedPackageNames, readText, rootDirectory } from '../checkout.js';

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
/** The registry offers Node itself as a package, one for each platform. */
const NEWER_NODE = `node-${process.platform}-${process.arch}`;

const folder = mkdtempSync(join(tmpdir(), 'konsul-first-use-'));

function run(command: string, args: readonly string[], cwd = folder): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

beforeAll(() => {
  const installing = ['run', 'install-into', '--', folder, ...publishedPackageNames()];
  run('npm', installing, rootDirectory);
  run('npm', ['install', '--no-audit', '--no-fund', '--ignore-scripts', `${NEWER_NODE}@24.21.0`]);
  for (const name of EXAMPLES) {
    const { code } = transformSync(readText(`examples/${name}.ts`), { loader: 'ts' });
    writeFileSync(join(folder, `${name}.mjs`), code);
  }
});

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test.each([
  ['this Node', process.execPath],
  ['Node 24', join(folder, 'node_modules', NEWER_NODE, 'bin', 'node')],
])('from an empty folder, every package does what its example shows on %s', (_, node) => {
  for (const name of EXAMPLES) run(node, [`${name}.mjs`]);
  const program = join(folder, 'node_modules', '@konsul', 'agent', 'bin', 'konsul.mjs');
  expect(run(node, [program, 'version'])).toMatch(/^Konsul v\d/);
});
