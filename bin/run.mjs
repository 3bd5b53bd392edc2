import { existsSync } from 'node:fs';

/**
 * Runs a program in lib/. npm builds that folder when it installs this package from a repository.
 */
export async function run(path) {
  const program = new URL(`../lib/packages/${path}`, import.meta.url);
  if (existsSync(program)) {
    await import(program.href);
    return;
  }
  process.stderr.write(
    'Konsul was not built, because npm was told to ignore scripts. Install it without --ignore-scripts, or from a tarball.\n',
  );
  process.exitCode = 1;
}
