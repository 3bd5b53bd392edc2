// Turns files into functions, once for the whole process. Each start of a program calls them anew.
import { statSync } from 'node:fs';
import { extname } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { realGlobal, realProcess } from '../node-apis/internals.js';
import { outsideNodes } from '../node-apis/node-process.js';
import { type Position, scriptSources } from '../node-apis/stack-traces.js';
import {
  HOOKS,
  type ModuleHooks,
  type ModuleLinks,
  rewriteCommonJs,
  rewriteEsModule,
} from './module-syntax.js';
import { attempt } from './node-error.js';
import { ownText, refuseOwn } from './own-modules.js';
import { packageOf, readText } from './package-files.js';
import type { PositionMap } from './position-map.js';
import { compileTypeScript, isTypeScript, type TypeScriptFacts } from './typescript.js';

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
  readonly typeScript: TypeScriptFacts | undefined;
  readonly instantiate: Instantiate<(...values: unknown[]) => unknown>;
}

export interface EsModuleFile {
  readonly format: 'module';
  readonly links: ModuleLinks;
  readonly typeScript: TypeScriptFacts | undefined;
  readonly instantiate: Instantiate<() => Generator | AsyncGenerator>;
}

export type CompiledFile =
  CommonJsFile | EsModuleFile | { readonly format: 'json'; readonly source: string };

interface Source {
  readonly code: string;
  readonly positions?: PositionMap;
  readonly facts?: TypeScriptFacts;
}

interface Script {
  readonly path: string;
  /** The path, or the URL of an ES module, as Node names the file in a stack trace. */
  readonly filename: string;
  /** Opens the function whose body is `code`. */
  readonly head: string;
  readonly code: string;
  /** They lead from `code` back to the file, in this order. */
  readonly maps: readonly (PositionMap | undefined)[];
}

/** A lookup through `with` is slow, so the most used globals that no program replaces are variables. */
const CONSTANTS =
  'undefined,Object,Array,String,Number,Symbol,Math,JSON,Map,Set,Reflect,Uint8Array';

const files = new Map<string, { readonly version: string; readonly file: CompiledFile }>();
const sources = new Map<string, { readonly code: string; readonly file: CommonJsFile }>();

/** Compiles a file again if it has changed, unless it is part of an installed package. */
export function compileFile(path: string): CompiledFile {
  const own = ownText(path);
  if (own !== undefined && isTypeScript(path)) refuseOwn(`the TypeScript file ${path}`);
  const version = own === undefined ? realVersion(path) : `own ${own}`;
  const known = files.get(path);
  if (known?.version === version) return known.file;
  const file = outsideNodes(() => compile(path, own ?? readText(path)));
  files.set(path, { version, file });
  return file;
}

/** The text of a file as the running node sees it. */
export function currentText(path: string): string {
  return ownText(path) ?? readText(path);
}

/** Compiles the JavaScript that a hook of `require` gives for a file. Returns undefined for an ES module. */
export function compileSource(path: string, code: string): CommonJsFile | undefined {
  const known = sources.get(path);
  if (known?.code === code) return known.file;
  const source = plainSource(code);
  try {
    const file = outsideNodes(() => compileCommonJs(path, source));
    sources.set(path, { code, file });
    return file;
  } catch (error) {
    if (attempt(() => rewriteEsModule(source.code)) === undefined) throw error;
    return undefined;
  }
}

function realVersion(path: string): string {
  const stats = path.includes('node_modules') ? undefined : outsideNodes(() => statSync(path));
  return `${stats?.mtimeMs} ${stats?.size}`;
}

/** The format that a file's extension or its package prescribes. */
export function declaredFormat(path: string): 'commonjs' | 'module' | undefined {
  if (/\.c[jt]s$/.test(path)) return 'commonjs';
  const type = /\.m[jt]s$/.test(path) ? 'module' : packageOf(path)?.type;
  return type === 'commonjs' || type === 'module' ? type : undefined;
}

function compile(path: string, text: string): CompiledFile {
  if (extname(path) === '.json') return { format: 'json', source: text };
  const format = declaredFormat(path);
  if (format === 'module') return compileEsModule(path, text);
  try {
    return compileCommonJs(path, sourceOf(path, text, 'cjs'));
  } catch (error) {
    // As in Node, the syntax decides if neither the extension nor the package does.
    if (format === 'commonjs') throw error;
    return compileEsModule(path, text);
  }
}

function compileCommonJs(path: string, source: Source): CommonJsFile {
  const head = 'return function(exports,require,module,__filename,__dirname){';
  return naming(path, () => {
    const { code, positions } = rewriteCommonJs(source.code);
    const script = { path, filename: path, head, code, maps: [positions, source.positions] };
    const typeScript = source.facts;
    return { format: 'commonjs', source: source.code, typeScript, instantiate: evaluate(script) };
  });
}

export function compileEsModule(path: string, text: string): EsModuleFile {
  const source = sourceOf(path, text, 'esm');
  return naming(path, () => {
    const { prologue, code, positions, links } = rewriteEsModule(source.code);
    const head = `with(this.imports)return ${links.hasAwait ? 'async ' : ''}function*(){${prologue}`;
    const filename = pathToFileURL(path).href;
    const script = { path, filename, head, code, maps: [positions, source.positions] };
    return { format: 'module', links, typeScript: source.facts, instantiate: evaluate(script) };
  });
}

function sourceOf(path: string, text: string, format: 'esm' | 'cjs'): Source {
  return isTypeScript(path) ? compileTypeScript(path, format) : plainSource(text);
}

function plainSource(text: string): Source {
  return { code: text.replace(/^#!/, '//') };
}

function naming<File>(path: string, compileIt: () => File): File {
  try {
    return compileIt();
  } catch (cause) {
    throw new SyntaxError(`${path}: ${(cause as Error).message}`, { cause });
  }
}

function evaluate<Body>({ path, filename, head, code, maps }: Script): Instantiate<Body> {
  const scopes = 'with(this.undeclared)with(this.global)';
  const before = `(function(${HOOKS}){${scopes}return((${CONSTANTS})=>{${head}`;
  const name = scriptName(path);
  const locate = ([line, column]: Position): Position =>
    maps.reduce<Position>(
      (position, map) => map?.locate(position) ?? position,
      [line, line === 1 ? Math.max(1, column - before.length) : column],
    );
  // Node prints the name of the script, and Vitest that of the file.
  for (const printed of [name, filename]) scriptSources.set(printed, { filename, locate });
  const script = `${before}${code}\n}})(${CONSTANTS})})\n//# sourceURL=${name}`;
  if (realGlobal === globalThis) return runInThisContext(script, { filename });
  // Jest runs a test in a context of its own, and the world has replaced the globals of that one.
  // biome-ignore lint/security/noGlobalEval: only `eval` compiles in a context without a handle to it
  return globalThis.eval(script);
}

/**
 * The name under which debuggers and coverage tools see a script. The offsets of a script are not those
 * of its file, so its coverage would name wrong lines. Vitest, Jest and Node count only `file:` URLs. c8
 * also counts paths, and sets this variable.
 */
function scriptName(path: string): string {
  const scheme = realProcess.env['NODE_V8_COVERAGE'] ? 'simulated:' : '';
  return (
    scheme +
    path.replace(/[\s'"]/g, (character) => encodeURIComponent(character).replace("'", '%27'))
  );
}
