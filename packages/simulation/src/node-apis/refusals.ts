import { constructInNodes } from '../files/with-files.js';
import { longStack } from './internals.js';
import { loadQuietly } from './load-quietly.js';
import { currentProcess, type NodeProcess } from './node-process.js';
import type { Patches } from './patches.js';
import { isProbe, probeProcess } from './process-probe.js';
import { builtin, functionsOf } from './real-io.js';

const REFUSED: Readonly<Record<string, RegExp>> = {
  child_process: /^(exec|spawn|fork)/,
  'child_process.ChildProcess.prototype': /^spawn$/,
  dns: /^lookupService$/,
  'dns.promises': /^lookupService$/,
  process: /^(exit|abort)$/,
};

/** Makes the calls fail that need the real machine. */
export function patchRefusals(patches: Patches): void {
  const listed = Object.entries(REFUSED).flatMap(([path, names]) => functionsOf(path, names));
  for (const { owner, name, call } of listed)
    patches.inNodes(owner, name, ({ node }) => node.refuse(call));
  patches.inNodes(builtin('process'), 'kill', ({ node }, pid: number, signal: unknown) =>
    isProbe(pid, signal) ? probeProcess(node, pid) : node.refuse('process.kill'),
  );
  patches.inNodes(Atomics, 'waitAsync', ({ node }) => node.refuse('Atomics.waitAsync'));
  const threads = builtin('worker_threads');
  const worker = new Proxy(Reflect.get(threads, 'Worker'), {
    construct: (...values) =>
      currentProcess()?.refuse('new Worker') ?? Reflect.construct(...values),
  });
  patches.set(threads, 'Worker', worker);
  // The locks belong to the whole process, so nodes would wait for each other.
  const locks = Object.getPrototypeOf(builtin('worker_threads.locks'));
  for (const name of ['request', 'query'])
    patches.inNodes(locks, name, ({ node }) => node.refuse(`navigator.locks.${name}`));
  refuseForeignFunctions(patches);
}

/** A function of a native library could do anything on the real machine. */
function refuseForeignFunctions(patches: Patches): void {
  const ffi = loadQuietly('ffi');
  if (ffi === undefined) return;
  const { prototype } = Reflect.get(ffi, 'DynamicLibrary');
  const calls = [
    [ffi, ['dlopen', 'dlsym', 'getCurrentEventLoop']],
    [
      prototype,
      Object.getOwnPropertyNames(prototype).filter((name) => /^(get|to|register)/.test(name)),
    ],
  ] as const;
  for (const [owner, names] of calls)
    for (const name of names)
      patches.inNodes(owner, name, ({ node }) => node.refuse(`${name} of node:ffi`));
  constructInNodes(patches, ffi, 'DynamicLibrary', (node) =>
    node.refuse('DynamicLibrary of node:ffi'),
  );
}

/** Fails a node that has started real work past the patches, through a function that was taken earlier. */
export function refuseResource(
  node: NodeProcess,
  type: string,
  isReal = (): boolean => true,
): void {
  const origin = longStack();
  void Promise.resolve().then(() => isReal() && node.host.fail(describe(type, origin)));
}

function describe(type: string, origin: Error): Error {
  // The patch of the file binding lies between the hook and Node's own frames.
  const stack = String(origin.stack).replace(/(emitInitNative.*)(\n +at (?!.*\bnode:).*)+/, '$1');
  // Of Node's own frames below the hook, the outermost with a name is the function that the program called.
  const frames = /(?:\n +at (?:.*\bnode:|new Promise ).*)+/.exec(stack)?.[0] ?? type;
  const call =
    frames
      .split(' at ')
      .filter((frame) => frame.includes('('))
      .at(-1)
      ?.trim() ?? type;
  const advice = 'if a module took this function earlier, load the module after creating the world';
  return new Error(`${call} uses the real machine; ${advice}`, { cause: origin });
}
