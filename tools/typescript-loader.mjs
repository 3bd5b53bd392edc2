// Lets Node 20 import a .ts file: removes its types without checking them.
import { readFile } from 'node:fs/promises';
import { transform } from 'esbuild';

/** TypeScript sources import each other by the names of their compiled files. */
export async function resolve(specifier, context, nextResolve) {
  const isSource = context.parentURL?.endsWith('.ts') && /^\..*\.js$/.test(specifier);
  try {
    return await nextResolve(specifier, context);
  } catch (error) {
    if (!isSource) throw error;
    return await nextResolve(specifier.replace(/\.js$/, '.ts'), context);
  }
}

export async function load(url, context, nextLoad) {
  if (!url.endsWith('.ts')) return nextLoad(url, context);
  const source = await readFile(new URL(url), 'utf8');
  const supported = { 'import-attributes': true };
  const { code } = await transform(source, { loader: 'ts', target: 'node20', supported });
  return { format: 'module', source: code, shortCircuit: true };
}
