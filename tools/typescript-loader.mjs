// Lets Node import a .ts file: removes its types without checking them. The hooks await nothing, so
// that they serve both `register` and `registerHooks`.
import { existsSync, readFileSync } from 'node:fs';
import { transformSync } from 'esbuild';

/** TypeScript sources import each other by the names of their compiled files. */
export function resolve(specifier, context, nextResolve) {
  const isSource =
    context.parentURL?.endsWith('.ts') &&
    /^\..*\.js$/.test(specifier) &&
    !existsSync(new URL(specifier, context.parentURL));
  return nextResolve(isSource ? specifier.replace(/\.js$/, '.ts') : specifier, context);
}

export function load(url, context, nextLoad) {
  if (!url.endsWith('.ts')) return nextLoad(url, context);
  const source = readFileSync(new URL(url), 'utf8');
  const supported = { 'import-attributes': true };
  const { code } = transformSync(source, { loader: 'ts', target: 'node26', supported });
  return { format: 'module', source: code, shortCircuit: true };
}
