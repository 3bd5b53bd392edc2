// Installs packages of this checkout, and the other Konsul packages that they need, into a project
// managed by npm:
//   npm run install-into -- ../my-service serf
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtPackages } from './package-entries.mjs';

/**
 * The folder in the project for the tarballs. The project's package.json refers to them, so they
 * must stay.
 */
const TARBALLS = 'konsul-packages';
const root = fileURLToPath(new URL('..', import.meta.url));
const directories = new Map(
  builtPackages().map((directory) => [
    readManifest(directory).name.slice('@konsul/'.length),
    directory,
  ]),
);

const [, , project, ...wanted] = process.argv;
const names = wanted.map((name) => name.replace(/^@?konsul\//, ''));
const unknown = names.find((name) => !directories.has(name));
if (project === undefined || names.length === 0 || unknown !== undefined) {
  const complaint =
    unknown === undefined ? 'which project, and which packages?' : `there is no ${unknown}.`;
  process.stderr.write(`${complaint} Packages: ${[...directories.keys()].join(', ')}\n`);
  process.exit(1);
}

// npm runs scripts in the root folder; INIT_CWD is the folder in which the user called it.
const folder = resolve(process.env['INIT_CWD'] ?? '.', project);
const tarballs = join(folder, TARBALLS);
mkdirSync(tarballs, { recursive: true });
if (!existsSync(join(folder, 'package.json'))) {
  writeFileSync(join(folder, 'package.json'), '{\n  "private": true,\n  "type": "module"\n}\n');
}
const needed = [...withSiblings(names)];
const workspaces = needed.map((name) => `@konsul/${name}`);
// Build only the packages that have changed.
const building = ['run', 'build', '--output-logs=errors-only'];
run('npx', root, [
  '--no-install',
  'turbo',
  ...building,
  ...workspaces.map((name) => `--filter=${name}`),
]);
const packing = ['pack', '--json', '--ignore-scripts'];
const packed = run('npm', root, [...packing, ...workspaces.map((name) => `--workspace=${name}`)], {
  npm_config_pack_destination: tarballs,
});
// npm 11 prints a list, and npm 12 an object.
const files = Object.values(JSON.parse(packed)).map(({ filename }) => filename);
const installing = ['install', '--no-audit', '--no-fund', '--ignore-scripts'];
run('npm', folder, [...installing, ...files.map((file) => `./${TARBALLS}/${file}`)]);
const shown = relative(process.env['INIT_CWD'] ?? '.', folder) || '.';
process.stdout.write(`${shown} has ${workspaces.join(', ')}\n`);

/** @param {readonly string[]} some */
function withSiblings(some) {
  const all = new Set(some);
  // The loop also visits packages that are added meanwhile.
  for (const name of all) {
    for (const dependency of Object.keys(readManifest(directories.get(name)).dependencies ?? {})) {
      if (dependency.startsWith('@konsul/')) all.add(dependency.slice('@konsul/'.length));
    }
  }
  return all;
}

function readManifest(directory) {
  return JSON.parse(readFileSync(`${directory}/package.json`, 'utf8'));
}

/**
 * Runs a program through the shell, since npm is a script on Windows. Nothing is quoted, so a user's
 * path must go into `variables`.
 *
 * @returns its output; ends this process when it fails.
 */
function run(program, cwd, args, variables = {}) {
  const { status, stdout, stderr, error } = spawnSync([program, ...args].join(' '), {
    env: { ...process.env, ...variables },
    cwd,
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    shell: true,
  });
  if (status === 0) return stdout;
  process.stderr.write(`${stdout ?? ''}${stderr ?? ''}${error?.message ?? ''}\n`);
  process.exit(1);
}
