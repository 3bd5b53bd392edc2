import { currentProcess } from '../node-apis/node-process.js';
import type { Call, Patches } from '../node-apis/patches.js';
import { filesOf, hasOwnFiles, type ProcessFiles } from './process-files.js';

/** Replaces a function for the nodes that have files of their own. */
export function withFiles(
  patches: Patches,
  owner: object,
  name: string,
  simulated: (call: Call & { readonly files: ProcessFiles }, ...values: never[]) => unknown,
): void {
  patches.inNodes(owner, name, (call, ...values) =>
    hasOwnFiles(call.node)
      ? simulated({ ...call, files: filesOf(call.node) }, ...values)
      : call.real(...values),
  );
}

/** As `withFiles`, for a class. */
export function constructWithFiles(
  patches: Patches,
  owner: object,
  name: string,
  simulated: (files: ProcessFiles, real: () => object, ...values: never[]) => object,
): void {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return;
  const construct = (_: unknown, values: never[], target: typeof original): object => {
    const node = currentProcess();
    const real = (): object => Reflect.construct(original, values, target);
    return node && hasOwnFiles(node) ? simulated(filesOf(node), real, ...values) : real();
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
