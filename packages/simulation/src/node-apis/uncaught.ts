import { realProcess } from './internals.js';
import { currentProcess, type NodeProcess, type UncaughtOrigin } from './node-process.js';
import type { Patches } from './patches.js';

/** Holds the node that created a promise. Since Node 24, a rejection has only the context of the code that rejects. */
const CREATOR: unique symbol = Symbol('simulated node');
type Tagged = { [CREATOR]?: NodeProcess };

export function notePromise(node: NodeProcess, promise: Tagged): void {
  promise[CREATOR] = node;
}

/** Gives the uncaught errors and unhandled rejections of a node to that node. No listener of the test sees them. */
export function patchUncaught(patches: Patches): void {
  const emit = realProcess.emit as (this: unknown, ...values: unknown[]) => boolean;
  patches.set(realProcess, 'emit', function (this: unknown, ...values: unknown[]): boolean {
    const [event, error, detail] = values;
    const node = findCulprit(event, detail);
    if (node === undefined) return emit.apply(this, values);
    if (event !== 'uncaughtExceptionMonitor') node.uncaught(error, event as UncaughtOrigin);
    return true;
  });
  // A microtask has left its context when Node reports its error.
  patches.inNodes(globalThis, 'queueMicrotask', ({ node, real }, callback: () => void) =>
    real(typeof callback === 'function' ? node.bind(callback) : callback),
  );
}

function findCulprit(event: unknown, promise: unknown): NodeProcess | undefined {
  if (event === 'unhandledRejection' && promise) return (promise as Tagged)[CREATOR];
  const isUncaught = event === 'uncaughtException' || event === 'uncaughtExceptionMonitor';
  return isUncaught ? currentProcess() : undefined;
}
