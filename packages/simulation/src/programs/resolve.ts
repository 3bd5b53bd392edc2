// Finds the file that a specifier names. Node offers its own resolver for `require`, but none for
// an `import` on behalf of another file, so that one follows the algorithm in Node's documentation.
import { existsSync, realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { outsideNodes } from '../node-apis/node-process.js';
import { hasCode, nodeError } from './node-error.js';
import {
  findOwnFile,
  findOwnRequired,
  isRemoved,
  PATH_SPECIFIER,
  refuseOwnPackage,
} from './own-modules.js';
import { foldersFrom, isFile, type Package, packageAt, packageOf } from './package-files.js';
import { realModule } from './real-node.js';
import { isTypeScript } from './typescript.js';

const CONDITIONS = ['node', 'import', 'module-sync', 'default'];
const found = new Map<string, string>();

/** Returns a path, or a name that begins with `node:`. */
export function resolveRequire(specifier: string, parent: string): string {
  if (isBuiltin(specifier)) return builtinName(specifier);
  const path = findOwnRequired(specifier, parent) ?? findRealRequired(specifier, parent);
  if (isRemoved(path)) throw nodeError('MODULE_NOT_FOUND', `Cannot find module '${specifier}'`);
  return path;
}

function findRealRequired(specifier: string, parent: string): string {
  return remember('require', specifier, parent, () => {
    try {
      return realModule().createRequire(parent).resolve(specifier);
    } catch (error) {
      const mayBeSource = hasCode(error, 'MODULE_NOT_FOUND') && PATH_SPECIFIER.test(specifier);
      const source = mayBeSource && findSource(resolve(dirname(parent), specifier), parent);
      if (!source) throw error;
      return realpathSync(source);
    }
  });
}

/** Returns a URL; that of a file keeps its query. */
export function resolveImport(specifier: string, parent: string): string {
  if (isBuiltin(specifier)) return builtinName(specifier);
  const isPath = PATH_SPECIFIER.test(specifier) || specifier.startsWith('file:');
  const url = isPath ? locate(specifier, parent) : undefined;
  const own = url && findOwnFile(fileURLToPath(url));
  if (url && own) return `${pathToFileURL(own)}${url.search}${url.hash}`;
  const real = findRealImported(specifier, parent);
  if (!real.startsWith('file:') || !isRemoved(fileURLToPath(real))) return real;
  const problem = `Cannot find module '${fileURLToPath(real)}' imported from ${parent}`;
  throw Object.assign(nodeError('ERR_MODULE_NOT_FOUND', problem), { url: real });
}

function findRealImported(specifier: string, parent: string): string {
  return remember('import', specifier, parent, () => {
    const url = locate(specifier, parent);
    if (url.protocol !== 'file:') return url.href;
    const path = fileURLToPath(url);
    const file = isFile(path) ? path : findSource(path, parent);
    if (file !== undefined) return `${pathToFileURL(realpathSync(file))}${url.search}${url.hash}`;
    const [code, problem] = existsSync(path)
      ? ['ERR_UNSUPPORTED_DIR_IMPORT', `Directory import '${path}' is not supported,`]
      : ['ERR_MODULE_NOT_FOUND', `Cannot find module '${path}'`];
    throw Object.assign(nodeError(code, `${problem} imported from ${parent}`), { url: url.href });
  });
}

function builtinName(specifier: string): string {
  return specifier.startsWith('node:') ? specifier : `node:${specifier}`;
}

function remember(kind: string, specifier: string, parent: string, find: () => string): string {
  const key = `${kind}\0${parent}\0${specifier}`;
  try {
    const result = found.get(key) ?? outsideNodes(find);
    found.set(key, result);
    return result;
  } catch (error) {
    refuseOwnPackage(specifier, parent);
    throw error;
  }
}

/** TypeScript names a source by the file that it compiles to, or without an extension. */
function findSource(path: string, parent: string): string | undefined {
  if (!isTypeScript(parent)) return undefined;
  const endings = ['.ts', '.tsx', '.js', '/index.ts', '/index.tsx', '/index.js'];
  const source = path.replace(/\.([cm]?)js$/, '.$1ts');
  return [source, `${source}x`, ...endings.map((ending) => path + ending)].find(isFile);
}

function locate(specifier: string, parent: string): URL {
  if (isBuiltin(specifier)) return new URL(builtinName(specifier));
  if (PATH_SPECIFIER.test(specifier) || URL.canParse(specifier))
    return new URL(specifier, pathToFileURL(parent));
  if (!specifier.startsWith('#')) return locateInPackage(specifier, parent);
  const own = packageOf(parent);
  const target = own && match(own.imports ?? {}, specifier);
  if (own && target) return locate(target, join(own.folder, 'package.json'));
  const problem = `Package import specifier "${specifier}" is not defined, imported from ${parent}`;
  throw nodeError('ERR_PACKAGE_IMPORT_NOT_DEFINED', problem);
}

function locateInPackage(specifier: string, parent: string): URL {
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/');
  const subpath = `.${specifier.slice(name.length)}`;
  const { folder, exports, main = 'index' } = findPackage(name, parent);
  const base = pathToFileURL(join(folder, 'package.json'));
  if (exports === undefined || exports === null) {
    if (subpath !== '.') return new URL(subpath, base);
    const mains = [main, `${main}.js`, `${main}.json`, `${main}.node`, `${main}/index.js`];
    return new URL(mains.find((file) => isFile(join(folder, file))) ?? 'index.js', base);
  }
  const hasSubpaths = typeof exports === 'object' && Object.keys(exports)[0]?.startsWith('.');
  const target = match(hasSubpaths ? exports : { '.': exports }, subpath);
  if (target) return new URL(target, base);
  const problem = `Package subpath '${subpath}' is not defined by "exports" in ${fileURLToPath(base)}`;
  throw nodeError('ERR_PACKAGE_PATH_NOT_EXPORTED', `${problem} imported from ${parent}`);
}

function findPackage(name: string, parent: string): Package {
  const own = packageOf(parent);
  if (own?.name === name && own.exports) return own;
  for (const above of foldersFrom(dirname(parent))) {
    const folder = join(above, 'node_modules', name);
    if (existsSync(folder)) return packageAt(folder) ?? { folder };
  }
  throw nodeError('ERR_MODULE_NOT_FOUND', `Cannot find package '${name}' imported from ${parent}`);
}

/** Looks a key up in `exports` or `imports`. Of the patterns, the longest prefix wins. */
function match(map: object, key: string): string | null | undefined {
  if (Object.hasOwn(map, key)) return choose(Reflect.get(map, key));
  const patterns = Object.keys(map)
    .filter((pattern) => pattern.includes('*'))
    .sort((a, b) => b.indexOf('*') - a.indexOf('*') || b.length - a.length);
  for (const pattern of patterns) {
    const [prefix = '', suffix = ''] = pattern.split('*');
    if (key.length < pattern.length || !key.startsWith(prefix) || !key.endsWith(suffix)) continue;
    const part = key.slice(prefix.length, key.length - suffix.length);
    return choose(Reflect.get(map, pattern))?.replaceAll('*', () => part);
  }
  return undefined;
}

/** Returns null if the package excludes the path, and undefined if no condition applies. */
function choose(target: unknown): string | null | undefined {
  if (typeof target === 'string' || target === null) return target;
  for (const [condition, value] of Object.entries(target ?? {})) {
    const chosen =
      Array.isArray(target) || CONDITIONS.includes(condition) ? choose(value) : undefined;
    if (chosen !== undefined) return chosen;
  }
  return undefined;
}
