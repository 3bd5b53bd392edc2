import { createRequire } from 'node:module';
import process from 'node:process';

/** A function of Node, with its name for messages. */
export interface NodeFunction {
  readonly owner: object;
  readonly name: string;
  readonly call: string;
}

/** Finds an object by a path such as `net.Socket.prototype`, and loads its module only then. */
export function builtin(path: string): object {
  const [module, ...keys] = path.split('.');
  const loaded: object = createRequire(process.execPath)(`node:${module}`);
  return keys.reduce((owner, key) => Reflect.get(owner, key), loaded);
}

/** The functions of a built-in object whose names match. */
export function functionsOf(path: string, names: RegExp): NodeFunction[] {
  const owner = builtin(path);
  return Object.getOwnPropertyNames(owner)
    .filter((name) => name !== 'constructor' && names.test(name))
    .filter((name) => typeof Reflect.get(owner, name) === 'function')
    .map((name) => ({
      owner,
      name,
      call: `${path.replace(/(\.constructor)?\.prototype/, '')}.${name}`,
    }));
}
