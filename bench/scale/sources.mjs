import { mkdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const SOURCE = `
  export { stateEndpoints } from './src/features/registry.js';
  export { applyCommand, stateSchema } from './src/features/state-machine.js';
  export { emptyToken } from './src/features/access/acl/built-in.js';
  export { settingOf } from './src/features/mesh/intentions/commands.js';
  export { isList, ListParts } from './src/request/long-answer.js';
  export { PART_WEIGHT_MAX } from './src/request/weight.js';
  export { encodeSnapshot } from './src/store/snapshot.js';
  export { SnapshotReader } from './src/store/snapshot-reader.js';
  export { emptyState } from './src/store/state.js';
  export { ignoredWatches } from './src/store/watch-set.js';
  export * from './test/support/definitions.js';`;

const folder = new URL('../../node_modules/.cache/scale/', import.meta.url);
const bundle = new URL('state-machine.mjs', folder);
mkdirSync(folder, { recursive: true });
await build({
  stdin: {
    contents: SOURCE,
    resolveDir: fileURLToPath(new URL('../../packages/agent', import.meta.url)),
  },
  outfile: fileURLToPath(bundle),
  bundle: true,
  format: 'esm',
  platform: 'node',
  packages: 'external',
  tsconfigRaw: { compilerOptions: { target: 'ES2025' } },
  logLevel: 'error',
});

/** The agent's state machine and endpoints, which the package does not export. */
export const agent = await import(bundle.href);
