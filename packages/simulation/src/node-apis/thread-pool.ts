import { binding, ownerOf } from './internals.js';
import { type NodeProcess, outsideNodes } from './node-process.js';
import type { Call, Patches } from './patches.js';
import { builtin } from './real-io.js';

type Callback = (...values: unknown[]) => void;

interface Compressor {
  writeSync(...values: unknown[]): void;
}

/** The function that each compression stream has given its native handle. */
const callbacks = new WeakMap<object, Callback>();

/** Work in Node's thread pool takes no virtual time, and its results arrive in the order of the calls. */
export function patchThreadPool(patches: Patches): void {
  for (const { prototype } of Object.values(
    binding<Record<string, { prototype?: object }>>('zlib'),
  ))
    if (prototype && 'writeSync' in prototype) patchCompressor(patches, prototype as Compressor);
  const subtle: object = Object.getPrototypeOf(builtin('crypto.subtle'));
  for (const name of Object.keys(subtle)) patches.inNodes(subtle, name, awaitRealPromise);
  for (const name of ['compile', 'instantiate'])
    patches.inNodes(Object(Reflect.get(globalThis, 'WebAssembly')), name, awaitRealPromise);
}

function patchCompressor(patches: Patches, prototype: Compressor): void {
  const init = Reflect.get(prototype, 'init') as Callback;
  patches.set(prototype, 'init', function (this: object, ...values: unknown[]) {
    callbacks.set(this, values.find((value) => typeof value === 'function') as Callback);
    return init.apply(this, values);
  });
  patches.inNodes(prototype, 'write', ({ node, self }, ...values: unknown[]) => {
    const callback = callbacks.get(self) ?? node.refuse('a zlib stream older than the world');
    node.defer(() => {
      if (!isOpen(self)) return callback.call(self);
      self.writeSync(...values);
      // After an error, the handle has destroyed its stream.
      if (isOpen(self)) callback.call(self);
    });
  });
}

function isOpen(handle: object): boolean {
  return ownerOf<{ _handle: unknown }>(handle)._handle === handle;
}

function awaitRealPromise({ node, real }: Call, ...values: unknown[]): Promise<unknown> {
  const result = outsideNodes(() => real(...values) as Promise<unknown>);
  result.catch(() => undefined);
  return node.host.offload(() => result);
}

/** Makes the world wait for a job of `node:crypto`. A job is asynchronous if Node gives it a callback. */
export function adoptCryptoJob(node: NodeProcess, job: object): void {
  const set = (callback: Callback): void => {
    const finish = node.bind((values: unknown[]) => callback.apply(job, values));
    const result = new Promise<unknown[]>((resolve) => {
      Object.defineProperty(job, 'ondone', { value: (...values: unknown[]) => resolve(values) });
    });
    void node.host.offload(() => result).then(finish);
  };
  Object.defineProperty(job, 'ondone', { configurable: true, set });
}
