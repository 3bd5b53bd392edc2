import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { build } from 'esbuild';
import type { RaftCore } from '../../src/core/index.js';
import { type Patch, type PlantedBug, plantedBugs } from './planted-bug.js';

const core = fileURLToPath(new URL('../../src/core/', import.meta.url));

const classes = new Map(
  await Promise.all(
    Object.entries(plantedBugs).map(
      async ([bug, patches]) => [bug, await buildCore(patches)] as const,
    ),
  ),
);

/** The released core with one bug added. */
export function brokenCore(bug: PlantedBug): typeof RaftCore {
  const found = classes.get(bug);
  if (found === undefined) throw new Error(`no such bug: ${bug}`);
  return found;
}

/**
 * Builds the core from patched sources.
 *
 * @throws when a patch no longer fits the source.
 */
async function buildCore(patches: readonly Patch[]): Promise<typeof RaftCore> {
  const { outputFiles } = await build({
    entryPoints: [`${core}index.ts`],
    bundle: true,
    write: false,
    format: 'iife',
    globalName: 'core',
    target: 'node26',
    logLevel: 'silent',
    plugins: [
      {
        name: 'planted-bug',
        setup: ({ onLoad }) => {
          onLoad({ filter: /[\\/]core[\\/].*\.ts$/ }, async ({ path }) => {
            const own = patches.filter(({ file }) => path === core + file);
            if (own.length === 0) return undefined;
            return { contents: own.reduce(applyPatch, await readFile(path, 'utf8')), loader: 'ts' };
          });
        },
      },
    ],
  });
  const program = outputFiles[0]?.text ?? '';
  return runInThisContext(`(() => { ${program}; return core.RaftCore; })()`) as typeof RaftCore;
}

function applyPatch(source: string, { file, from, to }: Patch): string {
  const [before = '', after, ...more] = source.split(from);
  if (after === undefined || more.length > 0) {
    throw new Error(`${file} must hold once what a planted bug replaces: ${from}`);
  }
  return before + to + after;
}
