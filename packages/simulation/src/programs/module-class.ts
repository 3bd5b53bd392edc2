// `node:module` for one start of a program. Libraries replace its members in order to hook `require`.
import { dirname } from 'node:path';
import { ownCopy, replace } from './own-copy.js';
import { realModule } from './real-node.js';
import type { Extensions } from './require-extensions.js';

/** The variable `module`. */
export interface CommonJsModule {
  id: string;
  filename: string | null;
  path: string;
  paths?: string[];
  parent: Parent;
  readonly children: CommonJsModule[];
  exports: unknown;
  loaded: boolean;
  require(specifier: string): unknown;
  load(filename: string): void;
  _compile(source: string, filename: string): unknown;
}

/** Libraries also pass plain objects, or nothing. */
export type Parent = Partial<CommonJsModule> | null | undefined;

export interface ResolveOptions {
  readonly paths?: string[] | undefined;
}

/** The members of `Module` that the loader looks up at each use, so that a program can replace them. */
export interface LoaderHooks {
  _cache: Record<string, CommonJsModule>;
  _extensions: Extensions<CommonJsModule>;
  _load(specifier: string, parent?: Parent, isMain?: boolean): unknown;
  _nodeModulePaths(folder: string): string[];
  _resolveFilename(
    specifier: string,
    parent?: Parent,
    isMain?: boolean,
    options?: ResolveOptions,
  ): string;
}

export type ModuleMethods = Pick<CommonJsModule, 'require' | 'load' | '_compile'>;

export interface ModuleClass extends LoaderHooks {
  new (id?: string, parent?: Parent): CommonJsModule;
}

export interface ModuleClassHost {
  refuse(call: string): never;
}

export interface ModuleParts {
  readonly hooks: LoaderHooks;
  readonly methods: ModuleMethods;
  /** The public functions that differ from Node's own. */
  readonly functions: object;
}

/** These would load code past the program's own loader. */
const REFUSED_CALLS = ['register', 'registerHooks', 'runMain'];
/** These change Node's own loader, which serves the test. */
const SHARED_CALLS = ['_initPaths', '_preloadModules'];
/** Node's loader would use a replacement of these, but the program's does not. */
const INTERNAL = /^(_.*|wrap|wrapper|prototype)$/;
const OF_EVERY_FUNCTION = /^(length|name|prototype|arguments|caller)$/;

export function createModuleClass(host: ModuleClassHost, parts: ModuleParts): ModuleClass {
  function Module(this: CommonJsModule, id = '', parent?: Parent): void {
    const names = { id, filename: null, path: dirname(id) };
    Object.assign(this, names, { parent, children: [], exports: {}, loaded: false });
    parent?.children?.push(this);
  }
  // The bundler renames the function.
  Object.defineProperty(Module, 'name', { value: 'Module' });
  const real = realModule();
  const names = Object.getOwnPropertyNames(real).filter((name) => !OF_EVERY_FUNCTION.test(name));
  const check = (key: PropertyKey): true => {
    const name = String(key);
    if (INTERNAL.test(name) && name in real && !(name in parts.hooks))
      host.refuse(`replacing Module.${name}`);
    return true;
  };
  const guarded = new Proxy(Module, {
    set: (target, key, value) => check(key) && Reflect.set(target, key, value),
    defineProperty: (target, key, how) => check(key) && Reflect.defineProperty(target, key, how),
  });
  for (const members of [ownCopy(real, names), refusals(host), parts.hooks, parts.functions])
    replace(Module, members);
  Object.assign(Module.prototype, parts.methods, { constructor: guarded });
  Object.defineProperty(Module.prototype, 'constructor', { enumerable: false });
  return Object.assign(Module, { Module: guarded }).Module as unknown as ModuleClass;
}

/** A compiled `import * as` reads every member, so only their use fails the run. */
function refusals(host: ModuleClassHost): object {
  const real = realModule();
  const calls = [...REFUSED_CALLS, ...SHARED_CALLS];
  const members: Record<string, unknown> = {};
  for (const name of calls.filter((call) => call in real))
    members[name] = () => host.refuse(`Module.${name}`);
  const unchangeable = (name: string, value: object): object =>
    new Proxy(value, { defineProperty: () => host.refuse(`changing Module.${name}`) });
  return Object.assign(members, {
    _pathCache: unchangeable('_pathCache', Object.create(null)),
    wrapper: unchangeable('wrapper', [...Reflect.get(real, 'wrapper')]),
    globalPaths: [...Reflect.get(real, 'globalPaths')],
  });
}
