// Runs an application with the packed libraries on each runtime, and follows the install guide with
// npm 11 and 12.
//   npm run e2e -- runtimes [--only libraries,store-client,npm12,npm11]
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { packPackages } from '../../tools/release/pack.mjs';
import { useTemporaryFolder } from '../../tools/temporary-folder.mjs';
import { step } from './peers/peer-test.mjs';
import { installPackages, run } from './publish/programs.mjs';
import { followInstallGuide } from './runtimes/install-guide.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const RUNTIMES = ['bun@1.5.0', 'deno@2.9.10', 'jest@30.5.2'];
const PARTS = {
  libraries: () => runApp('libraries'),
  'store-client': () => runApp('store-client'),
  npm12: () => followInstallGuide('12.2.3', folder),
  npm11: () => followInstallGuide('11.21.3', folder),
};

const { values } = parseArgs({ options: { only: { type: 'string' } } });
const parts = values.only?.split(',') ?? Object.keys(PARTS);
for (const name of parts) assert(name in PARTS, `${name} is none of ${Object.keys(PARTS)}`);

useTemporaryFolder();
const folder = mkdtempSync(join(tmpdir(), 'runtimes-'));
for (const name of parts) await PARTS[name]();

async function runApp(part) {
  const project = join(folder, 'app');
  if (!existsSync(project)) {
    const build = async () => void (await run(['npm', 'run', 'build'], root));
    await step('The packages are built', build);
    await step('A project installs their tarballs', () => install(project));
  }
  const settings = JSON.stringify({ part, project, modules: installPackages(RUNTIMES) });
  const program = `${root}test/interop/runtimes/run-app.mjs`;
  const { status } = spawnSync(process.execPath, [program, settings], { stdio: 'inherit' });
  if (status !== 0) process.exitCode = 1;
}

async function install(project) {
  const tarballs = packPackages({ url: 'https://git.example.org/konsul', commit: 'abc' }, folder)
    .filter(({ name }) =>
      /\/(area-transport|client|cluster|discovery|raft|rpc|runtime|serf|swim)$/.test(name),
    )
    .map(({ tarball }) => tarball);
  const manifest = JSON.parse(readFileSync(`${root}packages/discovery/package.json`, 'utf8'));
  const clients = ['axios', 'got', '@grpc/grpc-js'].map(
    (name) => `${name}@${manifest.devDependencies[name]}`,
  );
  cpSync(`${root}test/interop/runtimes/app`, project, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "private": true }\n');
  await run(['npm', 'install', '--no-audit', '--ignore-scripts', ...tarballs, ...clients], project);
}
