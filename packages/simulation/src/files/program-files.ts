import { currentProcess, type NodeProcess } from '../node-apis/node-process.js';
import { asProgramCall } from './interruption.js';

/**
 * Ties the functions in a program's copy of `node:fs` or `node:fs/promises` to its node. A finalizer, or a listener
 * that the test calls, runs outside of the node, and would reach the real disk.
 */
export function tieToNode(node: NodeProcess, copy: object, promises?: () => object): void {
  const tie = (name: string, value: () => unknown): unknown =>
    new Proxy(value, {
      apply(real, self, values) {
        const call = (): unknown => Reflect.apply(real, self, values);
        if (currentProcess() !== node) return node.run(call);
        return name.endsWith('Sync') ? asProgramCall(node, name, call) : call();
      },
    });
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(copy))) {
    if (typeof value === 'function' && /^[a-z]/.test(name))
      Object.defineProperty(copy, name, { value: tie(name, value) });
  }
  if (promises !== undefined) Object.defineProperty(copy, 'promises', { get: promises });
}
