import type { EventEmitter } from 'node:events';
import { realProcess } from './internals.js';
import {
  currentProcess,
  leaveAfterThrow,
  type NodeProcess,
  perProcess,
  type UncaughtOrigin,
} from './node-process.js';
import type { Patches } from './patches.js';

/** Holds the node that created a promise. A rejection has only the context of the code that rejects. */
const CREATOR: unique symbol = Symbol('simulated node');
type Tagged = { [CREATOR]?: NodeProcess };

/** The listeners that a node which is a function has added to the real process. */
const listenersOf = perProcess(() => new WeakSet<object>());

export function notePromise(node: NodeProcess, promise: Tagged): void {
  promise[CREATOR] = node;
}

/** Gives the uncaught errors and unhandled rejections of a node to that node. No listener of the test sees them. */
export function patchUncaught(patches: Patches): void {
  const emit = realProcess.emit as (this: unknown, ...values: unknown[]) => boolean;
  // Only a real throw is announced to monitors first. A program that emits the event itself goes on.
  let hasThrown = false;
  patches.set(realProcess, 'emit', function (this: unknown, ...values: unknown[]): boolean {
    const [event, error, detail] = values;
    const node = findCulprit(event, detail);
    if (node === undefined) return emit.apply(this, values);
    const wasThrown = hasThrown;
    hasThrown = event === 'uncaughtExceptionMonitor';
    if (!hasThrown) node.uncaught(error, event as UncaughtOrigin);
    if (wasThrown) leaveAfterThrow();
    return true;
  });
  patches.listen(realProcess, 'newListener', (node, event: string, listener: object) => {
    if (event !== 'uncaughtException' && event !== 'unhandledRejection') return;
    listenersOf(node).add(listener);
    node.onUncaught ??= (error, origin) =>
      (origin === 'unhandledRejection' && callOwn(node, origin, error, rejected(error))) ||
      callOwn(node, 'uncaughtException', error, origin);
  });
  // A microtask has left its context when Node reports its error.
  patches.inNodes(globalThis, 'queueMicrotask', ({ node, real }, callback: () => void) =>
    real(typeof callback === 'function' ? node.bind(callback) : callback),
  );
}

/** Returns whether the node has a listener of its own for this event. */
function callOwn(node: NodeProcess, event: string, ...values: unknown[]): boolean {
  const all = (realProcess as EventEmitter).rawListeners(event);
  const own = all.filter((raw) => listenersOf(node).has(Reflect.get(raw, 'listener') ?? raw));
  for (const listener of own) listener.apply(realProcess, values);
  return own.length > 0;
}

/** The second argument of a listener of `unhandledRejection`. */
export function rejected(reason: unknown): Promise<never> {
  const promise = Promise.reject(reason);
  promise.catch(() => undefined);
  return promise;
}

function findCulprit(event: unknown, promise: unknown): NodeProcess | undefined {
  if (event === 'unhandledRejection' && promise) return (promise as Tagged)[CREATOR];
  const isUncaught = event === 'uncaughtException' || event === 'uncaughtExceptionMonitor';
  return isUncaught ? currentProcess() : undefined;
}
