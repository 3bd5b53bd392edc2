import Module from 'node:module';

type Load = (specifier: string) => typeof Module;

/** Node's own `node:module`. Jest hands out a copy whose `createRequire` leads back into Jest. */
export function realModule(): typeof Module {
  return (Reflect.get(Module, '_load') as Load)('node:module');
}
