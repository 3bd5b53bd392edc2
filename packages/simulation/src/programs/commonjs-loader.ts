import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { initSync, parse } from 'cjs-module-lexer';
import { outsideNodes } from '../node-apis/node-process.js';
import type { CommonJsFile, CompiledFile } from './compile.js';
import { moduleFile } from './module-format.js';
import type { ModuleHooks } from './module-syntax.js';
import { attempt } from './node-error.js';
import { foldersFrom } from './package-files.js';
import { undeclaredVariables } from './program-global.js';
import { realModule } from './real-node.js';
import { type ExtensionsHost, RequireExtensions } from './require-extensions.js';
import { resolveRequire } from './resolve.js';

/** The parts of one start of a program that its modules use. */
export interface ModuleHost extends ExtensionsHost {
  readonly global: object;
  builtin(name: string): object;
  loadAddon(path: string): never;
  /** Compiles a file that is about to run. */
  compile(path: string): CompiledFile;
}

/** The way from CommonJS to ES modules. */
export interface EsModules {
  require(path: string): unknown;
  importFrom(parent: string): ModuleHooks['import'];
}

/** The variable `module`. */
export interface CommonJsModule {
  readonly id: string;
  readonly filename: string;
  readonly path: string;
  readonly paths: string[];
  readonly parent: CommonJsModule | null;
  readonly children: CommonJsModule[];
  exports: unknown;
  loaded: boolean;
  require(specifier: string): unknown;
}

const lexed = new WeakMap<CommonJsFile, Set<string>>();

/** `require` for one start of a program. */
export class CommonJsLoader {
  main: CommonJsModule | undefined;
  readonly extensions: RequireExtensions;
  readonly #host: ModuleHost;
  readonly #esModules: EsModules;
  readonly #cache: Record<string, CommonJsModule> = Object.create(null);

  constructor(host: ModuleHost, esModules: EsModules) {
    this.#host = host;
    this.#esModules = esModules;
    this.extensions = new RequireExtensions(host);
  }

  runMain(path: string): void {
    this.main = this.#create(path, null, '.');
    this.#evaluate(this.main);
  }

  /** Takes a result of `resolveRequire`, and returns its exports. */
  load(path: string, parent: CommonJsModule | null = null): unknown {
    if (path.startsWith('node:')) return this.#host.builtin(path);
    const known = this.#cache[path];
    if (known !== undefined) return known.exports;
    this.extensions.check(path);
    if (path.endsWith('.node')) this.#host.loadAddon(path);
    const module = this.#create(path, parent);
    parent?.children.push(module);
    this.#evaluate(module);
    return module.exports;
  }

  createRequire(from: string | URL): unknown {
    // Node checks the argument.
    realModule().createRequire(from);
    const path = String(from).startsWith('file:') ? fileURLToPath(String(from)) : String(from);
    return this.#requireOf(this.#create(/[\\/]$/.test(path) ? `${path}noop.js` : path, null));
  }

  #create(filename: string, parent: CommonJsModule | null, id = filename): CommonJsModule {
    const path = dirname(filename);
    const module: CommonJsModule = {
      id,
      filename,
      path,
      get paths() {
        return [...foldersFrom(path)].map((folder) => join(folder, 'node_modules'));
      },
      parent,
      children: [],
      exports: {},
      loaded: false,
      require: (specifier) => this.load(this.extensions.resolve(specifier, filename), module),
    };
    return module;
  }

  #evaluate(module: CommonJsModule): void {
    this.#cache[module.filename] = module;
    try {
      this.#run(module, this.#host.compile(module.filename));
      module.loaded = true;
    } finally {
      if (!module.loaded) delete this.#cache[module.filename];
    }
  }

  #run(module: CommonJsModule, file: CompiledFile): void {
    const { filename, path, exports } = module;
    if (file.format === 'json') module.exports = JSON.parse(file.source);
    else if (file.format === 'module') module.exports = this.#esModules.require(filename);
    else {
      const { global } = this.#host;
      const scope = { global, undeclared: undeclaredVariables(global, file.source) };
      const body = file.instantiate.call(scope, { import: this.#esModules.importFrom(filename) });
      body.call(exports, exports, this.#requireOf(module), module, filename, path);
    }
  }

  #requireOf(module: CommonJsModule): unknown {
    const real = (): NodeJS.RequireResolve => realModule().createRequire(module.filename).resolve;
    const resolve = (specifier: string, options?: { paths?: string[] }): string => {
      if (options !== undefined) return outsideNodes(() => real()(specifier, options));
      const path = this.extensions.resolve(specifier, module.filename);
      return path.startsWith('node:') ? specifier : path;
    };
    resolve.paths = (specifier: string) => real().paths(specifier);
    return Object.assign((specifier: string) => module.require(specifier), {
      resolve,
      main: this.main,
      cache: this.#cache,
      extensions: this.extensions.handlers,
    });
  }
}

/** The names that an ES module can import from a CommonJS file. Node finds them with the same lexer. */
export function exportNames(path: string): ReadonlySet<string> {
  const file = /\.[cm]?[jt]sx?$/.test(path) ? moduleFile(path) : undefined;
  if (file?.format !== 'commonjs') return new Set();
  const known = lexed.get(file);
  if (known !== undefined) return known;
  initSync();
  const names = new Set<string>();
  lexed.set(file, names);
  const { exports = [], reexports = [] } = attempt(() => parse(file.source)) ?? {};
  for (const name of exports) names.add(name);
  for (const specifier of reexports) {
    for (const name of attempt(() => exportNames(resolveRequire(specifier, path))) ?? [])
      names.add(name);
  }
  return names;
}
