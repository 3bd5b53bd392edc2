// Projects without a "type" compile their TypeScript to CommonJS, while Node runs the same files as ES
// modules. So such a file is CommonJS, unless it or one of its imports works only as an ES module.
import { fileURLToPath } from 'node:url';
import { outsideNodes } from '../node-apis/node-process.js';
import { type CompiledFile, compileEsModule, compileFile, declaredFormat } from './compile.js';
import { attempt } from './node-error.js';
import { readText } from './package-files.js';
import { resolveImport, resolveRequire } from './resolve.js';

const settled = new WeakMap<CompiledFile, CompiledFile>();

/** A compiled file, in the format in which it runs. */
export function moduleFile(path: string): CompiledFile {
  const file = compileFile(path);
  if (file.format !== 'commonjs' || file.typeScript === undefined) return file;
  const result = settled.get(file) ?? outsideNodes(() => settle(path, file));
  settled.set(file, result);
  return result;
}

function settle(path: string, file: CompiledFile): CompiledFile {
  return cannotRequire(path, new Set()) ? compileEsModule(path, readText(path)) : file;
}

function cannotRequire(path: string, seen: Set<string>): boolean {
  if (seen.has(path) || !/\.[cm]?[jt]sx?$/.test(path)) return false;
  seen.add(path);
  const file = attempt(() => compileFile(path));
  if (file?.format === 'module') {
    if (file.links.hasAwait) return true;
    return [...file.links.requests.keys()].some((specifier) => {
      const target = attempt(() => fileURLToPath(resolveImport(specifier, path)));
      return target !== undefined && cannotRequire(target, seen);
    });
  }
  if (file?.format !== 'commonjs' || declaredFormat(path) !== undefined) return false;
  return (file.typeScript?.imports ?? []).some((specifier) => {
    const target = attempt(() => resolveRequire(specifier, path));
    if (target !== undefined) return cannotRequire(target, seen);
    return attempt(() => resolveImport(specifier, path)) !== undefined;
  });
}
