// Records the public surface of a release. `packages/agent/test/surface` compares it with the sources.
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { ownCheckout } from '../../support/processes/agent-process.mjs';
import { writeFixture } from './fixture-files.mjs';

const SURFACE = 'packages/agent/test/surface';

/** Imports a file of that folder as if it were in a checkout, with the sources and libraries there. */
async function importIn(checkout, name) {
  const contents = await readFile(join(ownCheckout, SURFACE, `${name}.ts`), 'utf8');
  const outfile = join(checkout, 'packages/agent', `${name}.tmp.mjs`);
  // A release may lack the folder itself, so imports are resolved from one beside it.
  const stdin = { contents, loader: 'ts', resolveDir: join(checkout, SURFACE, '../reference') };
  await build({
    stdin,
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
  });
  try {
    return await import(pathToFileURL(outfile).href);
  } finally {
    await rm(outfile);
  }
}

export async function recordSurface({ checkout, name }) {
  const { declarationsIn } = await importIn(ownCheckout, 'declarations');
  const { shownNamesIn } = await importIn(ownCheckout, 'shown-names');
  const { programSurface } = await importIn(ownCheckout, 'program-surface');
  const tables = await importIn(checkout, 'program-tables');
  const folder = `agent/test/fixtures/${name}/surface`;
  await writeFixture(`${folder}/declarations.json.gz`, declarationsIn(checkout));
  await writeFixture(`${folder}/shown-names.json.gz`, shownNamesIn(checkout));
  await writeFixture(`${folder}/programs.json.gz`, await programSurface(tables));
}
