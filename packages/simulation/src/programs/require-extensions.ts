import { basename } from 'node:path';
import { attempt } from './node-error.js';
import { resolveRequire } from './resolve.js';

export interface ExtensionsHost {
  refuse(call: string): never;
  /** Refuses a call unless the world has the defaults of 0.9. */
  requireDefaults(call: string): void;
}

/** `require.extensions` of one start. Libraries register handlers that most programs never need. */
export class RequireExtensions {
  readonly handlers: Record<string, unknown>;
  readonly #host: ExtensionsHost;
  readonly #standard = (): never => this.#host.refuse('calling a handler of require.extensions');

  constructor(host: ExtensionsHost) {
    this.#host = host;
    const handlers = { '.js': this.#standard, '.json': this.#standard, '.node': this.#standard };
    this.handlers = new Proxy(handlers, {
      defineProperty(...values) {
        host.requireDefaults('require.extensions');
        return Reflect.defineProperty(...values);
      },
    });
  }

  /** Refuses a file that Node would give to a handler of the program. The longest extension decides. */
  check(path: string): void {
    const parts = basename(path).slice(1).split('.');
    const endings = parts.slice(1).map((_, at) => `.${parts.slice(at + 1).join('.')}`);
    const extension = endings.find((ending) => this.handlers[ending]) ?? '.js';
    if (this.handlers[extension] !== this.#standard)
      this.#host.refuse(`loading ${path} with require.extensions['${extension}']`);
  }

  /** As `resolveRequire`, and also tries the registered extensions. */
  resolve(specifier: string, parent: string): string {
    try {
      return resolveRequire(specifier, parent);
    } catch (error) {
      const added = Object.keys(this.handlers).filter(
        (key) => this.handlers[key] !== this.#standard,
      );
      for (const ending of [...added, ...added.map((extension) => `/index${extension}`)]) {
        const path = attempt(() => resolveRequire(specifier + ending, parent));
        if (path !== undefined) return path;
      }
      throw error;
    }
  }
}
