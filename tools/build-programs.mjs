// Builds the programs of all packages in about a second, as ES modules only: no declarations and no
// CommonJS. `npm run build` makes everything that is published.
import { build } from 'esbuild';
import { builtPackages, packageEntries } from './package-entries.mjs';

/**
 * Fixed settings, since the paths in tsconfig.json would pull other packages into the bundle. Types
 * are checked separately.
 */
const settings = { compilerOptions: { target: 'ES2025' } };

// The agent contains the pages of the web interface.
await import('../packages/agent/ui/build.mjs');
await Promise.all(
  builtPackages().map((directory) => {
    const { libraries, programs } = packageEntries(directory);
    return build({
      absWorkingDir: directory,
      entryPoints: { ...libraries, ...programs },
      outdir: 'dist',
      bundle: true,
      splitting: true,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      packages: 'external',
      loader: { '.cjs': 'copy' },
      tsconfigRaw: settings,
      logLevel: 'error',
    });
  }),
);
await import('./bundle-command-line.mjs');
