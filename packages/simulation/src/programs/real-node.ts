// Jest runs a test in a context of its own, with copies of some of Node's objects. These are the originals.
import Module from 'node:module';
import { runInThisContext } from 'node:vm';

type Load = (specifier: string) => typeof Module;

/** The `createRequire` of Jest's copy leads back into Jest. */
export function realModule(): typeof Module {
  return (Reflect.get(Module, '_load') as Load)('node:module');
}

export function realGlobal(): typeof globalThis {
  return runInThisContext('globalThis');
}

/** Whether `require` loads ES modules on this version of Node. */
export function requiresEsModules(): boolean {
  return Reflect.get(realGlobal().process.features, 'require_module') === true;
}
