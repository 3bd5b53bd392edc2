// Adapts Vitest's provider for V8 to the files of `compiled-sources.ts`.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import v8 from '@vitest/coverage-v8';
import type { V8CoverageProvider } from '@vitest/coverage-v8/dist/provider.js';
import type { CoverageProviderModule } from 'vitest/node';

interface FileCoverage {
  readonly result: readonly { readonly url: string }[];
}

async function getProvider(): Promise<V8CoverageProvider> {
  // Workers load this file too, and need no compiler.
  const { sourceOf } = await import('./compiled-sources.js');
  const provider = (await v8.getProvider()) as V8CoverageProvider;
  const read = provider.readCoverageFiles.bind(provider);
  const transform = provider.transformFile.bind(provider);
  const compiledPaths = new Map<string, string>();

  const withSourceUrls = ({ result }: FileCoverage): FileCoverage['result'] =>
    result.flatMap((script) => {
      const path = fileURLToPath(script.url);
      const source = sourceOf(path);
      if (source === undefined) return [];
      compiledPaths.set(source, path);
      return { ...script, url: pathToFileURL(source).href };
    });

  provider.readCoverageFiles = async ({ onFileRead, onFinished, onDebug }) => {
    const merge = onFileRead as (coverage: FileCoverage) => void;
    await read<FileCoverage>({
      onDebug,
      onFileRead: (coverage) => merge({ result: withSourceUrls(coverage) }),
      onFinished: async () => undefined,
    });
    // All projects run the same compiled files, so their results are converted together.
    await onFinished(provider.ctx.getRootProject(), 'ssr');
  };

  provider.transformFile = async (source, ...rest) => {
    const path = compiledPaths.get(resolve(source));
    if (path === undefined) return await transform(source, ...rest);
    const map = JSON.parse(readFileSync(`${path}.map`, 'utf8'));
    const sources = [pathToFileURL(source).href];
    return { code: readFileSync(path, 'utf8'), map: { ...map, sources } };
  };
  return provider;
}

const adapted: CoverageProviderModule = { ...v8, getProvider };

export default adapted;
