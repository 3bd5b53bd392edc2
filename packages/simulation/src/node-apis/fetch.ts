import type { Socket } from 'node:net';
import { dispatch, isSupported } from './dispatch.js';
import type { Dispatch, Handler } from './dispatch-handler.js';
import { realGlobal } from './internals.js';
import { type NodeProcess, perProcess } from './node-process.js';
import type { Patches } from './patches.js';
import { noteUse } from './sharing.js';

/** The garbage collector cancels an unread response, at a time that no seed determines. */
const responsesOf = perProcess(() => new Set<unknown>());

/** The first node that has used another dispatcher. Undici runs all later timeouts on a timer of that node. */
let timerOwner: NodeProcess | undefined;

/**
 * Node's own `fetch` runs, and so does a dispatcher that the program has chosen. Only the default dispatcher
 * is replaced, since it shares its connections and one timer among all callers.
 */
export function patchFetch(patches: Patches): void {
  patches.inNodes(globalThis, 'fetch', async ({ node, real }, ...values: unknown[]) => {
    const response = await real(...values);
    responsesOf(node).add(response);
    return response;
  });
  patches.observe('undici:request:create', (node) => {
    if (node.hasOwnModules) return;
    timerOwner ??= node;
    noteUse(timerOwner, 'a timer');
  });
  patches.observe('undici:client:connected', closeWithWorld);
  // Node creates the dispatcher at the first use of such a class.
  new Headers().has('date');
  const keys = [1, 2].map((version) => Symbol.for(`undici.globalDispatcher.${version}`));
  for (const agent of new Set<object>(keys.map((key) => Object(Reflect.get(realGlobal, key))))) {
    if (!isDefaultAgent(agent)) continue;
    patches.inNodes(agent, 'dispatch', ({ node, real }, wanted: Dispatch, handler: Handler) =>
      isSupported(wanted) ? dispatch(node, wanted, handler) : real(wanted, handler),
    );
  }
}

/**
 * The sockets of a closed world call no listeners. A pool of undici can outlive the world, and would send
 * the next world's requests to such a socket. So its own listeners, which are those of this moment, are called.
 */
function closeWithWorld(node: NodeProcess, { socket }: { readonly socket: Socket }): void {
  if (node.hasOwnModules) return;
  const ofPool = new Set(socket.listeners('close'));
  const cleanup = (): void => {
    // The pool removes its listeners from a socket that it hands over, as to a WebSocket.
    for (const listener of socket.listeners('close'))
      if (ofPool.has(listener)) listener.call(socket, false);
  };
  node.cleanups.add(cleanup);
  socket.once('close', () => node.cleanups.delete(cleanup));
}

/** Whether a dispatcher is undici's `Agent`, without options and interceptors. */
function isDefaultAgent(agent: object): boolean {
  const field = (description: string): unknown => {
    const key = Object.getOwnPropertySymbols(agent).find((one) => one.description === description);
    return key && Reflect.get(agent, key);
  };
  return (
    agent.constructor.name === 'Agent' &&
    Reflect.get(agent, 'dispatch') === Object.getPrototypeOf(agent).dispatch &&
    Object(field('factory')).name === 'defaultFactory' &&
    Object.values(Object(field('options'))).every((value) =>
      [undefined, Infinity].includes(value as number),
    )
  );
}
