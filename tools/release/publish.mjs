// Publishes the built `@konsul/*` packages, each after those that it needs.
//   node tools/release/publish.mjs --registry URL [--provenance]
//   node tools/release/publish.mjs --pack-into FOLDER   writes the tarballs, and publishes nothing
// npm proves the identity of the workflow (trusted publishing), unless NPM_TOKEN is set.
// It skips versions that the registry has, so a run that failed halfway can be repeated.
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { packagesInOrder, packPackages, repositoryOf } from './pack.mjs';

const folder = mkdtempSync(join(tmpdir(), 'konsul-publish-'));
try {
  const { values } = parseArgs({
    options: {
      registry: { type: 'string' },
      provenance: { type: 'boolean', default: false },
      'pack-into': { type: 'string' },
    },
  });
  if (values['pack-into'] === undefined) publish(values);
  else packInto(values['pack-into']);
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}

function packInto(destination) {
  mkdirSync(destination, { recursive: true });
  for (const { tarball } of packPackages(repositoryOf(process.env), folder)) {
    const path = resolve(destination, basename(tarball));
    copyFileSync(tarball, path);
    process.stdout.write(`${path}\n`);
  }
}

function publish({ registry = '', provenance }) {
  if (!/^https?:\/\/./.test(registry)) {
    throw new Error('Name the registry with --registry URL. There is no default.');
  }
  const repository = repositoryOf(process.env);
  const npm = npmFor(registry.replace(/\/?$/, '/'));
  if (!process.env.NPM_TOKEN) refuseNewPackages(npm);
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

/** Fails before the first package is published, so that no release is left half done. */
function refuseNewPackages(npm) {
  const missing = packagesInOrder()
    .map(({ manifest }) => manifest.name)
    .filter((name) => npm('view', name, 'name').stderr.includes('E404'));
  if (missing.length === 0) return;
  throw new Error(
    `The registry lacks ${missing.join(', ')}, and trusted publishing cannot create a package. ` +
      'Nothing was published. See "The first release of a package" in docs/releasing.md.',
  );
}

/** Runs npm without the machine's settings, so that it knows no other registry and no other token. */
function npmFor(registry) {
  const [userconfig, globalconfig] = [join(folder, 'npmrc'), join(folder, 'empty-npmrc')];
  // npm fills in the variable, so the token is written to no file.
  const login = `${registry.replace(/^https?:/, '')}:_authToken=\${NPM_TOKEN}\n`;
  writeFileSync(userconfig, process.env.NPM_TOKEN ? login : '');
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
