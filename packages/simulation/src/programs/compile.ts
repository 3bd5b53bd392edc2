// Turns files into functions, once for the whole process. Each start of a program calls them anew.
import { statSync } from 'node:fs';
import { extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { realGlobal } from '../node-apis/internals.js';
import { outsideNodes } from '../node-apis/node-process.js';
import {
  HOOKS,
  type ModuleHooks,
  type ModuleLinks,
  rewriteCommonJs,
  rewriteEsModule,
} from './module-syntax.js';
import { packageOf, readText } from './package-files.js';
import { compileTypeScript, isTypeScript } from './typescript.js';

/** The objects in which a file's free variables are looked up, the last one first. */
export interface Scope {
  readonly undeclared: object;
  readonly global: object;
  readonly imports?: object;
}

type Instantiate<Body> = (this: Scope, hooks: ModuleHooks) => Body;

export interface CommonJsFile {
  readonly format: 'commonjs';
  readonly source: string;
  readonly instantiate: Instantiate<(...values: unknown[]) => void>;
}

export interface EsModuleFile {
  readonly format: 'module';
  readonly links: ModuleLinks;
  readonly instantiate: Instantiate<() => Generator | AsyncGenerator>;
}

export type CompiledFile =
  | CommonJsFile
  | EsModuleFile
  | { readonly format: 'json'; readonly source: string };

/** A lookup through `with` is slow, so the most used globals that no program replaces are variables. */
const CONSTANTS =
  'undefined,Object,Array,String,Number,Symbol,Math,JSON,Map,Set,Reflect,Uint8Array';

const files = new Map<string, { readonly version: string; readonly file: CompiledFile }>();

/** Compiles a file again if it has changed, unless it is part of an installed package. */
export function compileFile(path: string): CompiledFile {
  const stats = path.includes('node_modules') ? undefined : statSync(path);
  const version = `${stats?.mtimeMs} ${stats?.size}`;
  const known = files.get(path);
  if (known?.version === version) return known.file;
  const file = outsideNodes(() => compile(path));
  files.set(path, { version, file });
  return file;
}

function compile(path: string): CompiledFile {
  const extension = extname(path);
  if (extension === '.json') return { format: 'json', source: readText(path) };
  const type = /^\.c[jt]s$/.test(extension) ? 'commonjs' : packageOf(path)?.type;
  if (type === 'module' || /^\.m[jt]s$/.test(extension)) return compileEsModule(path);
  try {
    return compileCommonJs(path);
  } catch (error) {
    // As in Node, the syntax decides if neither the extension nor the package does.
    if (type === 'commonjs') throw error;
    return compileEsModule(path);
  }
}

function compileCommonJs(path: string): CommonJsFile {
  const source = sourceOf(path, 'cjs');
  const head = 'function(exports,require,module,__filename,__dirname)';
  return naming(path, () => ({
    format: 'commonjs',
    source,
    instantiate: evaluate(`return ${head}{${rewriteCommonJs(source)}\n}`, path),
  }));
}

function compileEsModule(path: string): EsModuleFile {
  const source = sourceOf(path, 'esm');
  return naming(path, () => {
    const { body, links } = rewriteEsModule(source);
    const code = `with(this.imports)return ${links.hasAwait ? 'async ' : ''}function*(){${body}\n}`;
    return { format: 'module', links, instantiate: evaluate(code, pathToFileURL(path).href) };
  });
}

function sourceOf(path: string, format: 'esm' | 'cjs'): string {
  return isTypeScript(path) ? compileTypeScript(path, format) : readText(path).replace(/^#!/, '//');
}

function naming<File>(path: string, compileIt: () => File): File {
  try {
    return compileIt();
  } catch (cause) {
    throw new SyntaxError(`${path}: ${(cause as Error).message}`, { cause });
  }
}

function evaluate<Body>(code: string, filename: string): Instantiate<Body> {
  const scopes = 'with(this.undeclared)with(this.global)';
  const head = `(function(${HOOKS}){${scopes}return((${CONSTANTS})=>{`;
  const script = `${head}${code}})(${CONSTANTS})})`;
  if (realGlobal === globalThis) return runInThisContext(script, { filename });
  // Jest runs a test in a context of its own, and the world has replaced the globals of that one.
  // biome-ignore lint/security/noGlobalEval: only `eval` compiles in a context without a handle to it
  return globalThis.eval(`${script}\n//# sourceURL=${filename.replaceAll(' ', '%20')}`);
}
