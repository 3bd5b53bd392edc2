import { currentProcess, type NodeProcess } from '../node-apis/node-process.js';
import { hasOwnFiles } from './process-files.js';

/**
 * Ties the functions in a program's copy of `node:fs` or `node:fs/promises` to its node. A finalizer, or a listener
 * that the test calls, runs outside of the node, and would reach the real disk.
 */
export function tieToNode(node: NodeProcess, copy: object, promises?: () => object): void {
  if (!hasOwnFiles(node)) return;
  const apply = (real: () => unknown, self: unknown, values: unknown[]): unknown =>
    currentProcess() === node
      ? Reflect.apply(real, self, values)
      : node.run(() => Reflect.apply(real, self, values));
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(copy))) {
    if (typeof value === 'function' && /^[a-z]/.test(name))
      Object.defineProperty(copy, name, { value: new Proxy(value, { apply }) });
  }
  if (promises !== undefined) Object.defineProperty(copy, 'promises', { get: promises });
}
