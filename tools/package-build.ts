import { rmSync } from 'node:fs';
import { defineConfig, type Options } from 'tsup';
import { packageEntries } from './package-entries.mjs';
import { writeDeclarations } from './write-declarations.js';

/** The build of every published package: ESM and CommonJS, each with declarations. */
export function packageBuild(): ReturnType<typeof defineConfig> {
  const directory = process.cwd();
  const { libraries, programs } = packageEntries(directory);
  // Both formats are built at the same time, so neither build may clean the folder.
  rmSync(`${directory}/dist`, { recursive: true, force: true });
  const common: Options = {
    target: 'node26',
    platform: 'node',
    // Entry points share modules, so that an error class of one is the same class in the other.
    splitting: true,
    // A CommonJS source stays a file of its own, so that bundlers of users see its `require`.
    loader: { '.cjs': 'copy' },
    tsconfig: '../../tsconfig.build.json',
  };
  return defineConfig([
    {
      ...common,
      format: 'esm',
      entry: { ...libraries, ...programs },
      onSuccess: async () => writeDeclarations(directory, Object.values(libraries)),
    },
    {
      ...common,
      format: 'cjs',
      entry: libraries,
      // The sources use import.meta.url, which CommonJS lacks: add a shim.
      shims: true,
      esbuildOptions(options) {
        // With equal names, both builds would write a copied file at once, and garble it.
        options.assetNames = '[name]-required';
        // tsup converts chunks to CommonJS with Sucrase, which makes a closure of each `?.` and `??`.
        // esbuild makes plain conditions of them first. `treeshake` would avoid Sucrase, but keeps
        // `import()`, which fails in Jest and loads a second copy of a package.
        options.supported = {
          ...options.supported,
          'optional-chain': false,
          'nullish-coalescing': false,
        };
      },
    },
  ]);
}
