// Jest runs a test in a context of its own, with copies of some of Node's objects. These are the originals.
import Module from 'node:module';

type Load = (specifier: string) => typeof Module;

/** The `createRequire` of Jest's copy leads back into Jest. */
export function realModule(): typeof Module {
  return (Reflect.get(Module, '_load') as Load)('node:module');
}
