import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  packageNames,
  publishedPackageNames,
  readManifest,
  rootDirectory,
} from '../support/checkout.js';

const YARN = '@yarnpkg/cli-dist';
const scratch = mkdtempSync(join(tmpdir(), 'konsul-whole-'));
const tarball = join(scratch, `konsul-${readManifest('.').version}.tgz`);
const quiet = ['--prefer-offline', '--no-audit', '--no-fund'];

/** Konsul can use none of these versions, and a program that has them need not ask it to. */
const OLD_PEERS = [
  'keyv@4',
  'express-rate-limit@6',
  '@fastify/session@9',
  'socket.io-adapter@1',
  '@opentelemetry/api@1.4',
  '@opentelemetry/resources@1.15',
  'fast-check@2',
];

const PROGRAM = `import { createSerf } from 'konsul/serf';
import { createRequire } from 'node:module';
const testing = createRequire(import.meta.url)('konsul/raft/testing');
const { startAgent } = await import('konsul/agent');
const { startPrivateCluster } = await import('konsul/cluster');
const { keyvStore } = await import('konsul/cluster/keyv');
const cluster = await startPrivateCluster();
const store = await cluster.openStore({ directory: 'data', expect: 1 });
store.schedule('daily', '0 0 * * *', () => undefined);
const isStored = await keyvStore(store, { bytesMax: 2 ** 20 }).set('key', 'value');
await cluster.close();
console.log(typeof createSerf, typeof startAgent, Object.keys(testing).length > 0, isStored);
`;

function run(command: string, args: readonly string[], cwd: string): string {
  return execFileSync(command, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

/** An empty project with a program that uses import and require. */
function project(name: string): string {
  const folder = join(scratch, name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{ "private": true, "type": "module" }');
  writeFileSync(join(folder, 'program.js'), PROGRAM);
  return folder;
}

beforeAll(() => {
  run('npm', ['pack', '--pack-destination', scratch], rootDirectory);
  run('npm', ['install', ...quiet, `${YARN}@4.19.0`], project('yarn'));
});

afterAll(() => rmSync(scratch, { recursive: true, force: true }));

test('has the dependencies of all packages, and no others', () => {
  const needed = packageNames().flatMap((name) =>
    Object.entries(readManifest(`packages/${name}`).dependencies ?? {}),
  );
  const foreign = needed.filter(([name]) => !name.startsWith('@konsul/'));
  expect(readManifest('.').dependencies).toEqual(Object.fromEntries(foreign));
});

test('can be installed by npm', () => {
  const folder = project('npm');
  run('npm', ['install', ...quiet, tarball], folder);
  expect(run(process.execPath, ['program.js'], folder)).toBe('function function true true\n');
  expect(run('npx', ['--no-install', 'konsul', 'version'], folder)).toMatch(/^Konsul v\d/);
  expect(run('npx', ['--no-install', 'konsul-cluster', 'help'], folder)).toContain('backup');
});

test('can be installed by npm beside old versions of its optional peers', () => {
  const folder = project('old-peers');
  run('npm', ['install', ...quiet, '--ignore-scripts', ...OLD_PEERS], folder);
  run('npm', ['install', ...quiet, tarball], folder);
  expect(run(process.execPath, ['program.js'], folder)).toBe('function function true true\n');
});

test('the single packages can be installed beside those versions, too', () => {
  const folder = project('old-peers-of-packages');
  run('npm', ['install', ...quiet, '--ignore-scripts', ...OLD_PEERS], folder);
  run('npm', ['run', 'install-into', '--', folder, ...publishedPackageNames()], rootDirectory);
  const program = `const { startPrivateCluster } = await import('@konsul/cluster');
    await (await startPrivateCluster()).close();`;
  run(process.execPath, ['--input-type=module', '-e', program], folder);
  expect(run('npm', ['ls', 'keyv'], folder)).toContain('keyv@4.');
});

test.each(['pnp', 'node-modules'])('can be installed by Yarn 4 with %s', (linker) => {
  const folder = project(linker);
  const registry = run('npm', ['config', 'get', 'registry'], folder).trim();
  const settings = { nodeLinker: linker, npmRegistryServer: registry, enableGlobalCache: false };
  writeFileSync(join(folder, '.yarnrc.yml'), JSON.stringify(settings));
  // Without its own lock file, yarn would treat the folder as part of a project in a parent folder.
  writeFileSync(join(folder, 'yarn.lock'), '');
  const yarn = join(scratch, 'yarn/node_modules', YARN, 'bin/yarn.js');
  run(process.execPath, [yarn, 'add', tarball], folder);
  const said = run(process.execPath, [yarn, 'node', 'program.js'], folder);
  expect(said).toBe('function function true true\n');
  expect(run(process.execPath, [yarn, 'konsul', 'version'], folder)).toMatch(/^Konsul v\d/);
});

test.each(['cjs', 'mjs'])('reports if it was installed without being built: %s', (extension) => {
  const folder = project(`unbuilt-${extension}`);
  run('git', ['clone', '--quiet', rootDirectory, 'konsul'], folder);
  const program = join(folder, `konsul/bin/konsul.${extension}`);
  const { status, stderr } = spawnSync(process.execPath, [program, 'version'], {
    encoding: 'utf8',
  });
  expect(status).toBe(1);
  expect(stderr).toMatch(/^Konsul was not built, because npm was told to ignore scripts/);
});
