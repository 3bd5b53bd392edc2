import { currentProcess, type NodeProcess } from '../node-apis/node-process.js';
import type { Call, Patches } from '../node-apis/patches.js';
import { filesOf, type ProcessFiles } from './process-files.js';

/** Replaces a function for callers inside a node, and passes it the node's files. */
export function withFiles(
  patches: Patches,
  owner: object,
  name: PropertyKey,
  simulated: (call: Call & { readonly files: ProcessFiles }, ...values: never[]) => unknown,
): void {
  patches.inNodes(owner, name, (call, ...values) =>
    simulated({ ...call, files: filesOf(call.node) }, ...values),
  );
}

/** Replaces a class for callers inside a node. If `simulated` returns nothing, the class is called. */
export function constructInNodes(
  patches: Patches,
  owner: object,
  name: string,
  simulated: (node: NodeProcess, ...values: never[]) => object | undefined,
): void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return;
  const construct = (_: unknown, values: never[], target: typeof original): object => {
    const node = currentProcess();
    return (node && simulated(node, ...values)) ?? Reflect.construct(original, values, target);
  };
  patches.set(owner, name, new Proxy(original, { construct }));
}

/** Passes the outcome of a promise to a callback. */
export function toCallback<Value>(
  result: Promise<Value>,
  callback: (error: unknown, value?: Value) => void,
): void {
  // An error of the callback must be an uncaught exception, and no rejection.
  result.then(
    (value) => process.nextTick(callback, null, value),
    (error) => process.nextTick(callback, error),
  );
}
