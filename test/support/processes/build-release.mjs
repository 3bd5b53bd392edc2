// Builds the checkout of a release from the repository's history, and keeps it for later runs.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ownCheckout } from './agent-process.mjs';

/**
 * The folder for built releases. Git ignores it, and it is deleted when packages are installed from
 * scratch.
 */
const cache = join(ownCheckout, 'node_modules/.cache/releases');

/** The commit of the last release, which the tests of upgrades start from. */
export const LAST_RELEASE = '1163f5f9e';

/** The newest log format that a checkout reads. The first release did not name its format. */
export function logFormatOf(checkout) {
  const source = ['version.ts', 'features/log-format.ts']
    .map((name) => join(checkout, 'packages/agent/src', name))
    .map((path) => (existsSync(path) ? readFileSync(path, 'utf8') : ''))
    .join('');
  return Number(/LOG_FORMAT = (\d+)/.exec(source)?.[1] ?? 1);
}

function git(...words) {
  const stdio = ['ignore', 'pipe', 'ignore'];
  return execFileSync('git', words, { cwd: ownCheckout, encoding: 'utf8', stdio }).trim();
}

/**
 * Finds a commit.
 *
 * @returns its full name.
 * @throws an Error that says what the clone lacks.
 */
function findCommit(revision) {
  try {
    return git('rev-parse', '--verify', `${revision}^{commit}`);
  } catch (cause) {
    let remedy = 'this folder is no git clone; clone the repository';
    try {
      const isShallow = git('rev-parse', '--is-shallow-repository') === 'true';
      remedy = isShallow
        ? 'this clone is shallow; "git fetch --unshallow" brings the rest'
        : 'fetch the branch that holds it';
    } catch {
      // Keep the default advice: this folder is not a repository, or the machine has no git.
    }
    throw new Error(`Release ${revision} is not in the history here: ${remedy}`, { cause });
  }
}

async function run(what, program, words, cwd) {
  const child = spawn(program, words, { cwd, stdio: ['ignore', 'pipe', 'pipe'] });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
  }
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`${what} failed:\n${output}`);
}

async function unpack(commit, directory) {
  const archive = spawn('git', ['archive', commit], { cwd: ownCheckout });
  const tar = spawn('tar', ['-x'], { cwd: directory, stdio: ['pipe', 'ignore', 'inherit'] });
  archive.stdout.pipe(tar.stdin);
  const [code] = await once(tar, 'close');
  if (code !== 0) throw new Error(`the files of ${commit} could not be unpacked`);
}

/** Builds only what is needed for running; declarations would take most of the time. */
async function build(directory) {
  const npm = process.platform === 'win32' ? 'npm.cmd' : 'npm';
  const quietly = ['--no-audit', '--no-fund', '--ignore-scripts'];
  await run('installing its packages', npm, ['install', ...quietly], directory);
  const ownBuild = join(directory, 'tools/build-programs.mjs');
  // Only this script builds the bundle of the command line, in releases that have one.
  if (existsSync(join(directory, 'tools/bundle-command-line.mjs'))) {
    return await run('building it', process.execPath, [ownBuild], directory);
  }
  const tsup = join(directory, 'node_modules/tsup/dist/cli-default.js');
  for (const name of await readdir(join(directory, 'packages'))) {
    const folder = join(directory, 'packages', name);
    if (!existsSync(join(folder, 'tsup.config.ts'))) continue;
    await run(`building ${name}`, process.execPath, [tsup, '--no-dts'], folder);
  }
}

/**
 * Returns the checkout of a release, and builds it the first time.
 *
 * @returns its folder.
 */
export async function builtRelease(revision, log) {
  const commit = findCommit(revision);
  const directory = join(cache, commit);
  if (existsSync(directory)) return directory;
  log(`building ${revision}, which is done once and takes a minute or two`);
  // Vite reads no tsconfig.json below a folder `node_modules`, so build elsewhere.
  const unfinished = join(ownCheckout, 'tmp', commit);
  await rm(unfinished, { recursive: true, force: true });
  await mkdir(unfinished, { recursive: true });
  await unpack(commit, unfinished);
  await build(unfinished);
  await mkdir(cache, { recursive: true });
  await rename(unfinished, directory);
  return directory;
}
