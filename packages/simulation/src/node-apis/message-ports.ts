import type { MessagePort } from 'node:worker_threads';
import { longStack } from './internals.js';
import type { NodeProcess, ProcessWorld } from './node-process.js';
import { noteUse } from './sharing.js';

/** The nodes of each world that have opened a `BroadcastChannel` of the real process. */
const broadcasters = new WeakMap<ProcessWorld, Set<NodeProcess>>();

/** A message arrives in the next real turn of the event loop, so the world waits for that turn. */
export function adoptMessagePort(node: NodeProcess, port: MessagePort): void {
  const listeners = broadcasters.get(node.world) ?? new Set();
  const isBroadcast = longStack().stack?.includes('new BroadcastChannel');
  if (isBroadcast) broadcasters.set(node.world, listeners.add(node));
  const value = (...values: unknown[]): unknown => {
    noteUse(node, isBroadcast ? 'a BroadcastChannel' : 'a MessagePort');
    for (const other of isBroadcast ? listeners : [])
      if (other.isAlive()) noteUse(other, 'a BroadcastChannel');
    node.world.turns.expectMessage();
    return Object.getPrototypeOf(port).postMessage.apply(port, values);
  };
  Object.defineProperty(port, 'postMessage', { value, configurable: true, writable: true });
  // An open port would keep the real process alive.
  node.cleanups.add(() => port.close());
}
