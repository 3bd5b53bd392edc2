import { realGlobal } from '../node-apis/internals.js';
import { ownCopy, replace } from './own-copy.js';

/** Node's other globals are not enumerable, unlike those that a test or a library assigns. */
const ENUMERABLE =
  /^((set|clear)(Timeout|Interval|Immediate)|queueMicrotask|structuredClone|atob|btoa|performance|fetch|crypto|navigator)$/;

/** The key under which `setGlobalDispatcher` of undici leaves a dispatcher for Node's `fetch`. */
const DISPATCHER = Symbol.for('undici.globalDispatcher.2');

/** Node's globals as they are now, without those that the test and its libraries have added. */
export function standardGlobals(): object {
  const assigned = new Set(Object.keys(realGlobal));
  const names = Object.getOwnPropertyNames(realGlobal).filter(
    (name) => ENUMERABLE.test(name) || !(assigned.has(name) || name.startsWith('__')),
  );
  return ownCopy(globalThis, [...names, Symbol.toStringTag]);
}

/** The `globalThis` of one start of a program. */
export function createGlobal(standard: object, own: object): object {
  const global = Object.setPrototypeOf(ownCopy(standard), Object.prototype);
  for (const [name, { set }] of Object.entries(Object.getOwnPropertyDescriptors(global))) {
    const setOwn = (value: unknown): void => void replace(global, { [name]: value });
    if (set) Object.defineProperty(global, name, { set: setOwn });
  }
  const handler: ProxyHandler<() => unknown> = {
    apply: (...values) => withDispatcher(global[DISPATCHER], () => Reflect.apply(...values)),
    construct: (...values) =>
      withDispatcher(global[DISPATCHER], () => Reflect.construct(...values)),
  };
  for (const name of ['fetch', 'WebSocket'])
    if (name in global) replace(global, { [name]: new Proxy(global[name], handler) });
  // The package reflect-metadata registers each of its copies under a symbol of `Reflect`, for good.
  const reflect = ownCopy(Reflect, [...Object.getOwnPropertyNames(Reflect), Symbol.toStringTag]);
  Object.defineProperty(global, 'Reflect', { value: reflect });
  return replace(replace(global, own), { global, globalThis: global });
}

/** Node reads its global dispatcher from the real `globalThis`, at the start of a request that has no other. */
function withDispatcher<Value>(dispatcher: unknown, start: () => Value): Value {
  const before: unknown = Reflect.get(realGlobal, DISPATCHER);
  Reflect.set(realGlobal, DISPATCHER, dispatcher ?? before);
  try {
    return start();
  } finally {
    Reflect.set(realGlobal, DISPATCHER, before);
  }
}

/**
 * The outermost scope of a file. It hides the test's own globals, and keeps a variable that the
 * source assigns without declaring it, which would otherwise become a global of all nodes.
 */
export function undeclaredVariables(global: object, source = ''): object {
  const isAssigned = (name: string): boolean => {
    const variable = name.replaceAll('$', '\\$');
    const assignment = `(?<![.\\w$]|(var|let|const) )${variable}(\\s*=(?![=>])| (in|of) )`;
    return !/^\s*['"]use strict/m.test(source) && new RegExp(assignment).test(source);
  };
  const answers = new Map<string, boolean>();
  return new Proxy(Object.create(null), {
    has(_, name: string) {
      if (!answers.has(name)) answers.set(name, isAssigned(name));
      return answers.get(name) === true || name in globalThis;
    },
    set: (_, name, value) => Reflect.set(global, name, value),
  });
}
