// Installs programs from npm outside the checkout, keeps them for later runs, and runs them.
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';

const PACKAGES = ['verdaccio@6.10.4', 'pnpm@12.31.0', '@yarnpkg/cli-dist@4.19.0'];
const STEP_MS_MAX = 900_000;

/** This process's variables, without the settings that `npm run` passes on for the checkout. */
export const plainEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')),
);

/** @returns the folder `node_modules` that has the packages. No install script is run. */
export function installPackages(packages) {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const folder = join(cache, 'konsul/programs', packages.join('+').replaceAll('/', '-'));
  // npm writes the lock file last.
  if (!existsSync(join(folder, 'package-lock.json'))) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'package.json'), '{ "private": true }\n');
    const words = ['install', '--no-audit', '--no-fund', '--ignore-scripts', ...packages];
    execFileSync('npm', words, { cwd: folder, env: plainEnv, stdio: 'inherit' });
  }
  return join(folder, 'node_modules');
}

/** @returns the paths of Verdaccio, pnpm and Yarn. */
export function installPrograms() {
  const modules = installPackages(PACKAGES);
  const pathOf = (name) => join(modules, '.bin', name);
  return { verdaccio: pathOf('verdaccio'), pnpm: pathOf('pnpm'), yarn: pathOf('yarn') };
}

/** @returns the standard output. */
export async function run([program, ...words], cwd, variables = {}) {
  const env = { ...plainEnv, TURBO_TELEMETRY_DISABLED: '1', ...variables };
  const options = { cwd, env, timeout: STEP_MS_MAX, maxBuffer: 64 * 1024 * 1024 };
  try {
    return (await promisify(execFile)(program, words, options)).stdout;
  } catch (error) {
    throw new Error(`${error.message}\n${error.stdout}`);
  }
}
