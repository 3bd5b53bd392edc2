import { defineConfig } from 'tsup';

/** Bundles this workspace and the packages' sources, for use on this machine only. */
export default defineConfig({
  entry: { main: 'src/main.ts', worker: 'src/worker.ts' },
  format: ['esm'],
  target: 'node26',
  platform: 'node',
  clean: true,
  tsconfig: '../../tsconfig.json',
  noExternal: [/^@konsul\//],
});
