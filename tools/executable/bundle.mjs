// Bundles the command line, with all its dependencies, for the single executable.
import { isAscii } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { writeSmallChunks } from '../bundle-chunks.mjs';
import { licencesOf } from '../bundle-licences.mjs';

const root = fileURLToPath(new URL('../../', import.meta.url));

/**
 * Replaces `library-parts.ts`, which finds modules by their paths at run time, with a module that
 * imports each of them by name. So they are bundled, and still load one at a time.
 */
const libraryParts = {
  name: 'library-parts',
  load: {
    filter: { id: /certificates[\\/]library-parts\.ts$/ },
    handler(path) {
      const list = /const PARTS = \[([^\]]+)\]/.exec(readFileSync(path, 'utf8'))?.[1];
      if (list === undefined) throw new Error(`${path} has no list PARTS`);
      const names = ["'reflect-metadata'", ...list.match(/'[^']+'/g)];
      return `const parts = [${names.map((name) => `() => import(${name})`)}];
        let isLoaded = false;
        export const unloadedParts = () => (isLoaded ? [] : [...parts, () => { isLoaded = true; }]);`;
    },
  },
};

/**
 * Writes the program as chunks, of which `entry.cjs` runs first.
 *
 * @param {string} folder
 * @returns {Promise<string>} the licences of the npm packages in the chunks.
 */
export async function writeChunks(folder) {
  // The agent contains the pages of the web interface.
  await import('../../packages/agent/ui/build.mjs');
  const output = await writeSmallChunks(
    {
      input: `${root}tools/executable/entry.mjs`,
      platform: 'node',
      tsconfig: `${root}tsconfig.base.json`,
      plugins: [libraryParts],
      // An import that is not found would be left in the bundle, and fail on the user's machine.
      onLog(level, log, report) {
        report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log);
      },
    },
    folder,
  );
  for (const { fileName, code } of output) {
    // The bundler leaves such characters in tagged templates, and the loader would misread them.
    if (!isAscii(Buffer.from(code))) throw new Error(`${fileName} has characters beyond ASCII`);
  }
  return licencesOf(output.flatMap(({ moduleIds }) => moduleIds));
}

/**
 * Writes the script that loads the chunks. Node's single executables run one CommonJS file.
 *
 * @param {string} file
 */
export async function writeLoader(file) {
  await build({
    input: `${root}tools/executable/main.cjs`,
    platform: 'node',
    external: /^node:/,
    output: { file, format: 'cjs', comments: false },
  });
}
