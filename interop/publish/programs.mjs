// Installs Verdaccio, pnpm and Yarn outside the checkout, and keeps them for later runs.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** Later releases of Verdaccio need Node 22. */
const PACKAGES = ['verdaccio@6.8.0', 'pnpm@10.34.10', '@yarnpkg/cli-dist@4.19.0'];

/** This process's variables, without the settings that `npm run` passes on for the checkout. */
export const plainEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !name.startsWith('npm_')),
);

/** @returns the path of each program. */
export function installPrograms() {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const folder = join(cache, 'konsul/programs', PACKAGES.join('+').replaceAll('/', '-'));
  // npm writes the lock file last.
  if (!existsSync(join(folder, 'package-lock.json'))) {
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'package.json'), '{ "private": true }\n');
    const words = ['install', '--no-audit', '--no-fund', '--ignore-scripts', ...PACKAGES];
    execFileSync('npm', words, { cwd: folder, env: plainEnv, stdio: 'inherit' });
  }
  const pathOf = (name) => join(folder, 'node_modules/.bin', name);
  return { verdaccio: pathOf('verdaccio'), pnpm: pathOf('pnpm'), yarn: pathOf('yarn') };
}
