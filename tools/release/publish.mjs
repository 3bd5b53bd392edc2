// Publishes the built `@konsul/*` packages, each after those that it needs.
//   NPM_TOKEN=... node tools/release/publish.mjs --registry URL [--provenance]
// It skips versions that the registry has, so a run that failed halfway can be repeated.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { packPackages, repositoryOf } from './pack.mjs';

const folder = mkdtempSync(join(tmpdir(), 'konsul-publish-'));
try {
  const options = { registry: { type: 'string' }, provenance: { type: 'boolean', default: false } };
  publish(parseArgs({ options }).values);
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}

function publish({ registry = '', provenance }) {
  if (!/^https?:\/\/./.test(registry)) {
    throw new Error('Name the registry with --registry URL. There is no default.');
  }
  const repository = repositoryOf(process.env);
  const npm = npmFor(registry.replace(/\/?$/, '/'));
  for (const { name, version, tarball } of packPackages(repository, folder)) {
    if (npm('view', `${name}@${version}`, 'version').stdout.trim() === version) {
      process.stdout.write(`${name}@${version} is in the registry already\n`);
      continue;
    }
    const tag = version.includes('-') ? 'next' : 'latest';
    const { status, stderr } = npm(
      'publish',
      tarball,
      `--tag=${tag}`,
      `--provenance=${provenance}`,
    );
    if (status !== 0) throw new Error(`${name}@${version} was not published:\n${stderr}`);
    process.stdout.write(`${name}@${version} is published\n`);
  }
}

/** Runs npm without the machine's settings, so that it knows no other registry and no other token. */
function npmFor(registry) {
  const [userconfig, globalconfig] = [join(folder, 'npmrc'), join(folder, 'empty-npmrc')];
  // npm fills in the variable, so the token is written to no file.
  writeFileSync(userconfig, `${registry.replace(/^https?:/, '')}:_authToken=\${NPM_TOKEN}\n`);
  writeFileSync(globalconfig, '');
  // npm looks for a project's settings in the nearest folder that has a package.json.
  writeFileSync(join(folder, 'package.json'), '{ "private": true }\n');
  const settings = Object.entries({
    userconfig,
    globalconfig,
    registry,
    '@konsul:registry': registry,
    cache: join(folder, 'cache'),
    loglevel: 'warn',
    'update-notifier': false,
  }).map(([name, value]) => `--${name}=${value}`);
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_config_/i.test(name)),
  );
  return (...words) => {
    const result = spawnSync('npm', [...words, ...settings], {
      cwd: folder,
      env,
      encoding: 'utf8',
    });
    if (result.error !== undefined) throw result.error;
    return result;
  };
}
