// Bundles the command line into one CommonJS file, the only form that Node's single executables run.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { licencesOf } from '../bundle-licences.mjs';

const root = fileURLToPath(new URL('../../', import.meta.url));

/**
 * Replaces `library-parts.ts`, which finds modules by their paths at run time, with a module that
 * requires each of them by name. So they are bundled, and still load one at a time.
 */
const libraryParts = {
  name: 'library-parts',
  load: {
    filter: { id: /certificates[\\/]library-parts\.ts$/ },
    handler(path) {
      const list = /const PARTS = \[([^\]]+)\]/.exec(readFileSync(path, 'utf8'))?.[1];
      if (list === undefined) throw new Error(`${path} has no list PARTS`);
      const names = ["'reflect-metadata'", ...list.match(/'[^']+'/g)];
      return `const parts = [${names.map((name) => `() => require(${name})`)}];
        let isLoaded = false;
        export const unloadedParts = () => (isLoaded ? [] : [...parts, () => { isLoaded = true; }]);`;
    },
  },
};

/**
 * Writes the bundle.
 *
 * @param {string} file
 * @returns {Promise<string>} the licences of the npm packages in the bundle.
 */
export async function writeBundle(file) {
  // The agent contains the pages of the web interface.
  await import('../../ui/build.mjs');
  const { output } = await build({
    input: `${root}tools/executable/entry.mjs`,
    platform: 'node',
    tsconfig: `${root}tsconfig.base.json`,
    plugins: [libraryParts],
    // An import that is not found would be left in the bundle, and fail on the user's machine.
    onLog(level, log, report) {
      report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log);
    },
    output: {
      file,
      format: 'cjs',
      codeSplitting: false,
      // Node cannot run import() in an executable that has a code cache.
      dynamicImportInCjs: false,
      comments: false,
    },
  });
  return licencesOf(output[0].moduleIds);
}
