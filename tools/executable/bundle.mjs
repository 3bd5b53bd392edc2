// Bundles the command line, with all its dependencies, for the single executable.
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'rolldown';
import { bundleSmallChunks } from '../bundle-chunks.mjs';

const root = fileURLToPath(new URL('../../', import.meta.url));

/**
 * Writes the program as chunks, of which `entry.cjs` runs first.
 *
 * @param {string} folder
 * @returns {Promise<string[]>} the paths of the modules in the chunks, the web interface's included.
 */
export async function writeChunks(folder) {
  // The agent contains the pages of the web interface.
  await import('../../packages/agent/ui/build.mjs');
  const output = await bundleSmallChunks(
    {
      input: `${root}tools/executable/entry.mjs`,
      platform: 'node',
      tsconfig: `${root}tsconfig.base.json`,
      // An import that is not found would be left in the bundle, and fail on the user's machine.
      onLog(level, log, report) {
        report(log.code === 'UNRESOLVED_IMPORT' ? 'error' : level, log);
      },
    },
    folder,
  );
  return [...output, ...(await chunksOfPages())].flatMap(({ moduleIds = [] }) => moduleIds);
}

/** The agent holds its pages as strings, so only their own bundler knows the packages in them. */
async function chunksOfPages() {
  const folder = `${root}packages/agent/ui/`;
  const vite = await import(pathToFileURL(createRequire(folder).resolve('vite')).href);
  const { output } = await vite.build({ root: folder, logLevel: 'error', build: { write: false } });
  return output;
}

/**
 * Writes the script that loads the chunks. Node's single executables run one file.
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
