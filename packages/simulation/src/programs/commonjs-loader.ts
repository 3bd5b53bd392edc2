import { isBuiltin } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { initSync, parse } from 'cjs-module-lexer';
import { type CommonJsFile, type CompiledFile, compileSource, currentText } from './compile.js';
import {
  type CommonJsModule,
  createModuleClass,
  type ModuleClass,
  type ModuleClassHost,
  type ModuleMethods,
  type Parent,
  type ResolveOptions,
} from './module-class.js';
import { moduleFile } from './module-format.js';
import type { ModuleHooks } from './module-syntax.js';
import { attempt } from './node-error.js';
import { undeclaredVariables } from './program-global.js';
import { realModule } from './real-node.js';
import { type Extensions, extensionOf, resolveWithExtensions } from './require-extensions.js';
import { nodeModulePaths, requireFilename } from './require-filename.js';
import { resolveRequire } from './resolve.js';

/** The parts of one start of a program that its modules use. */
export interface ModuleHost extends ModuleClassHost {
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
  syncBuiltinExports(): void;
}

const lexed = new WeakMap<CommonJsFile, Set<string>>();

/** `require` for one start of a program. It calls the members of `Module` in the order of Node's loader. */
export class CommonJsLoader {
  main: CommonJsModule | undefined;
  readonly Module: ModuleClass;
  readonly #host: ModuleHost;
  readonly #esModules: EsModules;
  readonly #methods: ModuleMethods;
  /** The file that a specifier has named in a folder. Node does not resolve it again while it is cached. */
  readonly #filenames = new Map<string, string>();

  constructor(host: ModuleHost, esModules: EsModules) {
    this.#host = host;
    this.#esModules = esModules;
    this.#methods = this.#createMethods();
    this.Module = createModuleClass(host, {
      methods: this.#methods,
      hooks: {
        _cache: Object.create(null),
        _extensions: this.#createExtensions(),
        _load: (specifier, parent, isMain) => this.#load(specifier, parent, isMain),
        _nodeModulePaths: nodeModulePaths,
        _resolveFilename: (specifier, parent, _isMain, options) =>
          resolveWithExtensions(specifier, this.Module._extensions, (tried) =>
            requireFilename(tried, parent, options),
          ),
      },
      functions: {
        createRequire: (from: string | URL) => this.#createRequire(from),
        syncBuiltinESMExports: () => esModules.syncBuiltinExports(),
      },
    });
  }

  runMain(path: string): void {
    this.#loadFile(path, null, true);
  }

  /** Loads a file for an ES module. As in Node, only the import of code passes `Module._load`. */
  import(path: string): unknown {
    if (path.endsWith('.json')) return this.#loadFile(path, null);
    return this.Module._load(path, undefined, false);
  }

  #load(specifier: string, parent: Parent, isMain = false): unknown {
    const { Module } = this;
    if (isBuiltin(specifier) && specifier.startsWith('node:')) return this.#host.builtin(specifier);
    const key = `${parent?.path}\0${specifier}`;
    const known = this.#filenames.get(key);
    if (known !== undefined && Module._cache[known]) return this.#loadFile(known, parent);
    const filename = Module._resolveFilename(specifier, parent, isMain);
    if (isBuiltin(filename) && !Module._cache[filename])
      return this.#host.builtin(filename.replace(/^(node:)?/, 'node:'));
    if (parent?.path !== undefined) this.#filenames.set(key, filename);
    return this.#loadFile(filename, parent, isMain);
  }

  #loadFile(filename: string, parent: Parent, isMain = false): unknown {
    const { Module } = this;
    const siblings = parent?.children ?? [];
    const known = Module._cache[filename];
    if (known !== undefined) {
      if (!siblings.includes(known)) siblings.push(known);
      return known.exports;
    }
    const module = new Module(filename, parent);
    if (isMain) this.main = Object.assign(module, { id: '.' });
    Module._cache[filename] = module;
    let hasFailed = true;
    try {
      module.load(filename);
      hasFailed = false;
    } finally {
      if (hasFailed) delete Module._cache[filename];
      if (hasFailed && siblings.includes(module)) siblings.splice(siblings.indexOf(module), 1);
    }
    return module.exports;
  }

  #createMethods(): ModuleMethods {
    const loader = this;
    return {
      require(this: CommonJsModule, specifier) {
        return loader.Module._load(specifier, this, false);
      },
      load(this: CommonJsModule, filename) {
        const { Module } = loader;
        this.filename = filename;
        Reflect.set(this, 'paths', Module._nodeModulePaths(dirname(filename)));
        const extension = extensionOf(filename, Module._extensions);
        (Module._extensions[extension] as Extensions<CommonJsModule>[string])(this, filename);
        this.loaded = true;
      },
      _compile(this: CommonJsModule, source, filename = '') {
        return loader.#run(this, loader.#compile(source, filename), filename);
      },
    };
  }

  #createExtensions(): Extensions<CommonJsModule> {
    const host = this.#host;
    return Object.assign(Object.create(null), {
      '.js': (module: CommonJsModule, filename: string) => {
        // Only a hook needs the text; the compiled file is cached.
        if (module._compile !== this.#methods._compile)
          module._compile(currentText(filename), filename);
        else this.#run(module, host.compile(filename), filename);
      },
      '.json': (module: CommonJsModule, filename: string) => {
        const file = filename.endsWith('.json') ? host.compile(filename) : undefined;
        module.exports = JSON.parse(file?.format === 'json' ? file.source : currentText(filename));
      },
      '.node': (_: CommonJsModule, filename: string) => host.loadAddon(filename),
    });
  }

  #compile(source: string, filename: string): CompiledFile {
    if (source === attempt(() => currentText(filename))) return this.#host.compile(filename);
    return (
      compileSource(filename, source) ??
      this.#host.refuse(`module._compile of an ES module for ${filename}`)
    );
  }

  #run(module: CommonJsModule, file: CompiledFile, filename: string): unknown {
    if (file.format === 'json') module.exports = JSON.parse(file.source);
    else if (file.format === 'module') module.exports = this.#esModules.require(filename);
    else {
      const { global } = this.#host;
      const { exports } = module;
      const scope = { global, undeclared: undeclaredVariables(global, file.source) };
      const body = file.instantiate.call(scope, { import: this.#esModules.importFrom(filename) });
      const require = this.#requireOf(module);
      return body.call(exports, exports, require, module, filename, dirname(filename));
    }
    return undefined;
  }

  #createRequire(from: string | URL): unknown {
    // Node checks the argument.
    realModule().createRequire(from);
    const path = String(from).startsWith('file:') ? fileURLToPath(String(from)) : String(from);
    const filename = /[\\/]$/.test(path) ? `${path}noop.js` : path;
    const module = Object.assign(new this.Module(filename, null), { filename });
    Reflect.set(module, 'paths', this.Module._nodeModulePaths(module.path));
    return this.#requireOf(module);
  }

  #requireOf(module: CommonJsModule): unknown {
    const { Module } = this;
    const resolve = (specifier: string, options?: ResolveOptions): string =>
      Module._resolveFilename(specifier, module, false, options);
    resolve.paths = (specifier: string): unknown =>
      Reflect.get(Module, '_resolveLookupPaths')(specifier, module);
    return Object.assign((specifier: string) => module.require(specifier), {
      resolve,
      main: this.main,
      cache: Module._cache,
      extensions: Module._extensions,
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
