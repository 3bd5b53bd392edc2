import { isBuiltin } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { CommonJsLoader, type EsModules, exportNames, type ModuleHost } from './commonjs-loader.js';
import type { EsModuleFile } from './compile.js';
import { ModuleRecord } from './module-record.js';
import type { ModuleHooks } from './module-syntax.js';
import { nodeError } from './node-error.js';
import { undeclaredVariables } from './program-global.js';
import { resolveImport } from './resolve.js';
import { isTypeScript } from './typescript.js';

/** All modules of one start of a program. It handles `import`, and leaves `require` to `commonJs`. */
export class ModuleLoader implements EsModules {
  readonly commonJs: CommonJsLoader;
  readonly #host: ModuleHost;
  readonly #isAlive: () => boolean;
  readonly #records = new Map<string, ModuleRecord>();
  /** The exports that have been read from each of Node's modules. */
  readonly #builtinExports: Map<string, unknown>[] = [];
  #mainUrl: string | undefined;

  constructor(host: ModuleHost, isAlive: () => boolean) {
    this.#host = host;
    this.#isAlive = isAlive;
    this.commonJs = new CommonJsLoader(host, this);
  }

  /** As in Node, CommonJS runs at once, and an ES module in a promise callback. */
  async runMain(path: string): Promise<void> {
    if (this.#host.compile(path).format !== 'module') return this.commonJs.runMain(path);
    this.#mainUrl = pathToFileURL(path).href;
    await this.#evaluate(this.#load(this.#mainUrl));
  }

  importFrom(parent: string): ModuleHooks['import'] {
    return async (specifier, options) => {
      const record = this.#load(resolve(String(specifier), options?.with?.type, parent));
      await this.#evaluate(record);
      return record.namespace();
    };
  }

  require(path: string): unknown {
    const record = this.#load(pathToFileURL(path).href);
    if (record.isAsync()) {
      const problem = `require() cannot be used on an ESM graph with top-level await: ${path}`;
      throw nodeError('ERR_REQUIRE_ASYNC_MODULE', problem);
    }
    void record.evaluate();
    const namespace = record.namespace();
    if ('module.exports' in namespace) return namespace['module.exports'];
    if (!('default' in namespace)) return namespace;
    const __esModule = { value: true, enumerable: true };
    return Object.create(null, { __esModule, ...Object.getOwnPropertyDescriptors(namespace) });
  }

  syncBuiltinExports(): void {
    for (const values of this.#builtinExports) values.clear();
  }

  async #evaluate(record: ModuleRecord): Promise<void> {
    // An asynchronous generator reaches its first `yield` only after this.
    await undefined;
    if (this.#isAlive()) await record.evaluate();
    else await new Promise(() => undefined);
  }

  /** Loads and links a module and its dependencies. After an error, none of the new ones remains. */
  #load(url: string): ModuleRecord {
    const added = new Map<string, ModuleRecord>();
    const root = this.#collect(url, added);
    for (const record of added.values()) record.link();
    for (const [key, record] of added) this.#records.set(key, record);
    return root;
  }

  #collect(url: string, added: Map<string, ModuleRecord>): ModuleRecord {
    const known = this.#records.get(url) ?? added.get(url);
    if (known !== undefined) return known;
    if (url.startsWith('node:') && !isBuiltin(url))
      throw nodeError('ERR_UNKNOWN_BUILTIN_MODULE', `No such built-in module: ${url}`);
    if (!/^(file|node):/.test(url)) this.#host.refuse(`the import of a ${url.split(':')[0]}: URL`);
    const path = url.startsWith('node:') ? url : fileURLToPath(url);
    if (path.endsWith('.wasm')) this.#host.refuse(`the import of ${path}`);
    const file = path === url || path.endsWith('.node') ? undefined : this.#host.compile(path);
    const hasEsExports = file?.format === 'commonjs' && file.typeScript?.hasEsExports === true;
    const wrap = (): ModuleRecord => (hasEsExports ? this.#wrapTypeScript(path) : this.#wrap(path));
    const record = file?.format === 'module' ? this.#instantiate(url, file) : wrap();
    added.set(url, record);
    for (const [specifier, type] of file?.format === 'module' ? file.links.requests : [])
      record.dependencies.set(specifier, this.#collect(resolve(specifier, type, path), added));
    return record;
  }

  #instantiate(url: string, { links, instantiate }: EsModuleFile): ModuleRecord {
    const { global } = this.#host;
    const record: ModuleRecord = new ModuleRecord(() => {
      const step = body.next();
      return 'then' in step ? step : undefined;
    }, links);
    const scope = { global, undeclared: undeclaredVariables(global), imports: record.imports };
    const body = instantiate.call(scope, {
      import: this.importFrom(fileURLToPath(url)),
      meta: this.#meta(url),
      callee: (value) => value,
      export: (readers) => {
        for (const [name, read] of readers) record.readers.set(name, read);
      },
    })();
    body.next();
    return record;
  }

  /** The record of a CommonJS file, a JSON file or one of Node's modules. */
  #wrap(path: string): ModuleRecord {
    const isOfNode = isBuiltin(path);
    const names = isOfNode ? Object.keys(this.#host.builtin(path)) : [...exportNames(path)];
    const values = new Map<string, unknown>();
    if (isOfNode) this.#builtinExports.push(values);
    const record = new ModuleRecord(() => {
      if (isOfNode) return undefined;
      const exports = this.commonJs.import(path);
      for (const name of names) values.set(name, readExport(exports, name));
      values.set('default', exports);
      return undefined;
    });
    // The getters of Node's modules load further ones, or warn, so they are called only on demand.
    const read = (name: string): unknown => {
      if (!isOfNode || values.has(name)) return values.get(name);
      const exports = this.#host.builtin(path);
      return values.set(name, name === 'default' ? exports : Reflect.get(exports, name)).get(name);
    };
    for (const name of [...names, 'default']) record.readers.set(name, () => read(name));
    return record;
  }

  /** The record of a TypeScript file that runs as CommonJS. It has the live exports of its source. */
  #wrapTypeScript(path: string): ModuleRecord {
    let exports: unknown;
    const record = new ModuleRecord(() => {
      exports = this.commonJs.import(path);
      return undefined;
    });
    for (const name of exportNames(path)) record.readers.set(name, () => readExport(exports, name));
    record.readers.set('default', () =>
      Object.hasOwn(Object(exports), 'default') ? readExport(exports, 'default') : exports,
    );
    return record;
  }

  #meta(url: string): object {
    const filename = fileURLToPath(url);
    const resolveUrl = (specifier: string): string => {
      try {
        return resolveImport(specifier, filename);
      } catch (error) {
        // The file need not exist.
        if (error instanceof Error && 'url' in error) return String(error.url);
        throw error;
      }
    };
    const main = url === this.#mainUrl;
    return { url, filename, dirname: dirname(filename), main, resolve: resolveUrl };
  }
}

function resolve(specifier: string, type: string | undefined, parent: string): string {
  const url = resolveImport(specifier, parent);
  if (!url.endsWith('.json') || type === 'json' || isTypeScript(parent)) return url;
  const problem = `Module "${url}" needs an import attribute of "type: json"`;
  throw nodeError('ERR_IMPORT_ATTRIBUTE_MISSING', problem);
}

/** As in Node, an export whose getter throws is undefined. */
function readExport(exports: unknown, name: string): unknown {
  try {
    return Object.hasOwn(exports as object, name)
      ? Reflect.get(exports as object, name)
      : undefined;
  } catch {
    return undefined;
  }
}
