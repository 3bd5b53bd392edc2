// Reads from a package's manifest which entry points and programs to build.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const packages = fileURLToPath(new URL('../packages/', import.meta.url));
/** The main file of a package's command line. `bundle-command-line.mjs` builds that of the agent. */
const COMMAND_LINE = 'src/cli/main.ts';

/**
 * Finds the sources to build. For example, the export `./core` is built from `src/core/index.ts`
 * into `dist/core.js`.
 *
 * @param {string} directory of the package.
 * @returns {{ libraries: Record<string, string>, programs: Record<string, string> }} sources by the
 * name of their output. Programs are never required by other code, so they need no CommonJS.
 */
export function packageEntries(directory) {
  const manifest = JSON.parse(readFileSync(`${directory}/package.json`, 'utf8'));
  /** @type {Record<string, string>} */
  const libraries = {};
  for (const entry of Object.keys(manifest.exports ?? {})) {
    if (entry === './package.json') continue;
    libraries[entry.slice(2) || 'index'] = sourceOf(entry);
  }
  const hasProgram =
    manifest.name !== '@konsul/agent' && existsSync(`${directory}/${COMMAND_LINE}`);
  return { libraries, programs: hasProgram ? { cli: COMMAND_LINE } : {} };
}

/**
 * The source of an entry point, within its package.
 *
 * @param {string} entry a key of `exports`, such as `.` or `./core/internal`.
 */
export function sourceOf(entry) {
  return `src${entry.slice(1)}${isInternal(entry) ? '' : '/index'}.ts`;
}

/**
 * Whether an entry point serves only Konsul's own packages.
 *
 * @param {string} entry a key of `exports`, or an import specifier.
 */
export function isInternal(entry) {
  return entry.endsWith('/internal');
}

/** The directories of all packages with something to build. */
export function builtPackages() {
  return readdirSync(packages)
    .map((name) => packages + name)
    .filter((directory) => existsSync(`${directory}/src/index.ts`));
}
