import { dirname, join } from 'node:path';
import { foldersFrom, isFile, readText } from './package-files.js';
import { realModule } from './real-node.js';

interface Tsconfig {
  readonly extends?: string | string[];
  readonly compilerOptions?: Record<string, unknown>;
}

/** The `tsconfig.json` that esbuild follows for a file. */
export function tsconfigOf(file: string): string | undefined {
  return [...foldersFrom(dirname(file))]
    .map((folder) => join(folder, 'tsconfig.json'))
    .find(isFile);
}

/** Reads an option without TypeScript, which the project may lack. */
export function compilerOption(tsconfig: string, name: string, seen: string[] = []): unknown {
  if (seen.includes(tsconfig)) return undefined;
  const config = parseWithComments(readText(tsconfig));
  let value = config.compilerOptions?.[name];
  for (const specifier of [config.extends ?? []].flat().reverse()) {
    const base = findBase(specifier, tsconfig);
    if (base !== undefined) value ??= compilerOption(base, name, [...seen, tsconfig]);
  }
  return value;
}

function findBase(specifier: string, tsconfig: string): string | undefined {
  const { resolve } = realModule().createRequire(tsconfig);
  for (const ending of ['', '.json', '/tsconfig.json']) {
    try {
      const path = resolve(specifier + ending);
      if (path.endsWith('.json')) return path;
    } catch {
      // The next ending may fit.
    }
  }
  return undefined;
}

function parseWithComments(text: string): Tsconfig {
  const json = text
    .replace(/("(?:\\.|[^"\\])*")|\/\/.*|\/\*[\s\S]*?\*\//g, '$1')
    .replace(/("(?:\\.|[^"\\])*")|,(?=\s*[}\]])/g, '$1');
  return JSON.parse(json.trim() || '{}');
}
