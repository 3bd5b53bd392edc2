import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));

/** Imports a module from a bundle of its sources and the packages', which is faster than Vitest. */
export async function importBundled(url) {
  const cache = pathOf('../../node_modules/.cache');
  await mkdir(cache, { recursive: true });
  const folder = await mkdtemp(`${cache}/bundled-`);
  const outfile = `${folder}/bundle.mjs`;
  try {
    await build({
      entryPoints: [fileURLToPath(url)],
      outfile,
      tsconfig: pathOf('../../tsconfig.json'),
      bundle: true,
      format: 'esm',
      banner: {
        js: "const require = (await import('node:module')).createRequire(import.meta.url);",
      },
      platform: 'node',
      target: 'node26',
      logLevel: 'error',
    });
    return await import(pathToFileURL(outfile).href);
  } finally {
    await rm(folder, { recursive: true });
  }
}
