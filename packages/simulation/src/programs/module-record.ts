import type { Imported, ModuleLinks } from './module-syntax.js';

type Read = () => unknown;

/** A module as `import` sees it, in one start of a program: its exports, and its place in the graph. */
export class ModuleRecord {
  /** The module's own exports. */
  readonly readers: Map<string, Read> = new Map();
  /** By specifier, in the order of evaluation. */
  readonly dependencies: Map<string, ModuleRecord> = new Map();
  /** Has a getter for each imported variable, once the module is linked. */
  readonly imports: object = Object.create(null);
  readonly #links: ModuleLinks | undefined;
  readonly #run: () => Promise<unknown> | undefined;
  readonly #readNamespace: Read = () => this.namespace();
  #namespace: object | undefined;
  #outcome: (() => Promise<unknown> | undefined) | undefined;

  /** @param run - runs the module's code, and returns a promise if that has a top-level `await`. */
  constructor(run: () => Promise<unknown> | undefined, links?: ModuleLinks) {
    this.#run = run;
    this.#links = links;
  }

  /** @throws SyntaxError if a dependency lacks an export. */
  link(): void {
    for (const imported of this.#links?.reexports.values() ?? []) this.#require(imported);
    for (const [variable, imported] of this.#links?.imports ?? [])
      Object.defineProperty(this.imports, variable, { get: this.#require(imported) });
  }

  /** Runs the dependencies and then the module, once. Returns a promise only if one of them awaits. */
  evaluate(): Promise<unknown> | undefined {
    if (this.#outcome !== undefined) return this.#outcome();
    // A cycle that leads back here does not wait.
    this.#outcome = () => undefined;
    try {
      const waits = [...this.dependencies.values()].flatMap((module) => module.evaluate() ?? []);
      const result = waits.length === 0 ? this.#run() : Promise.all(waits).then(this.#run);
      this.#outcome = () => result;
    } catch (error) {
      this.#outcome = () => {
        throw error;
      };
    }
    return this.#outcome();
  }

  /** Whether the module or one of its dependencies has a top-level `await`. */
  isAsync(seen: Set<ModuleRecord> = new Set()): boolean {
    if (seen.has(this)) return false;
    seen.add(this);
    const dependencies = [...this.dependencies.values()];
    return this.#links?.hasAwait === true || dependencies.some((module) => module.isAsync(seen));
  }

  namespace(): object {
    if (this.#namespace !== undefined) return this.#namespace;
    const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
    for (const name of [...new Set(this.#names(new Set()))].sort()) {
      const get = this.#find(name, []);
      if (get !== undefined) Object.defineProperty(namespace, name, { get, enumerable: true });
    }
    this.#namespace = Object.preventExtensions<object>(namespace);
    return this.#namespace;
  }

  #require(imported: Imported): Read {
    const read = this.#follow(imported, []);
    if (read !== undefined) return read;
    const { specifier, name } = imported;
    throw new SyntaxError(
      `The requested module '${specifier}' does not provide an export named '${name}'`,
    );
  }

  #follow({ specifier, name }: Imported, path: [ModuleRecord, string][]): Read | undefined {
    const module = this.dependencies.get(specifier);
    if (module === undefined) return undefined;
    return name === undefined ? module.#readNamespace : module.#find(name, path);
  }

  /** A name that two `export *` give with different meanings is no export. */
  #find(name: string, path: [ModuleRecord, string][]): Read | undefined {
    const own = this.readers.get(name);
    if (own || path.some(([module, asked]) => module === this && asked === name)) return own;
    path.push([this, name]);
    const reexport = this.#links?.reexports.get(name);
    if (reexport !== undefined) return this.#follow(reexport, path);
    const stars = name === 'default' ? [] : (this.#links?.stars ?? []);
    const reads = stars.flatMap((specifier) => this.#follow({ specifier, name }, path) ?? []);
    return new Set(reads).size === 1 ? reads[0] : undefined;
  }

  #names(seen: Set<ModuleRecord>): string[] {
    if (seen.has(this)) return [];
    seen.add(this);
    const stars = (this.#links?.stars ?? []).flatMap((star) => this.dependencies.get(star) ?? []);
    return [
      ...this.readers.keys(),
      ...(this.#links?.reexports.keys() ?? []),
      ...stars.flatMap((module) => module.#names(seen)),
    ];
  }
}
