import { uniqueMap } from './unique-map.js';

/**
 * A point at which a feature runs code of features that it must not import, as a trigger does in a
 * database. The lower feature declares the hook, and the higher ones list their handlers. Reducers
 * call hooks, so handlers are pure, and a new handler changes the results of old log entries unless
 * it checks the log's format.
 */
export interface Hook<Handler> {
  readonly name: string;
  /** @param place - orders the handlers of this hook. No two of them may have the same. */
  handle(handler: Handler, place?: number): HookHandler;
}

/** A handler with its hook. Only {@link Hook.handle} makes one, so their types match. */
export interface HookHandler {
  readonly hook: Hook<unknown>;
  readonly handler: unknown;
  readonly place: number;
}

/** Declares a hook. */
export function defineHook<Handler>(name: string): Hook<Handler> {
  const hook: Hook<Handler> = { name, handle: (handler, place = 0) => ({ hook, handler, place }) };
  return hook;
}

/** The handlers of all hooks of a schema. They never change. */
export class Hooks {
  readonly #byHook: Map<Hook<unknown>, readonly unknown[]> = new Map();

  /** @throws Error if two handlers have the same hook and place, since servers could then differ. */
  constructor(handlers: readonly HookHandler[]) {
    uniqueMap(handlers, ({ hook, place }) => `${hook.name} at place ${place}`);
    for (const { hook, handler } of [...handlers].sort((one, other) => one.place - other.place)) {
      this.#byHook.set(hook, [...this.of(hook), handler]);
    }
  }

  /** The handlers of a hook, in the order of their places. */
  of<Handler>(hook: Hook<Handler>): readonly Handler[] {
    return (this.#byHook.get(hook) ?? []) as readonly Handler[];
  }

  /** The handler of a hook that has at most one. */
  only<Handler>(hook: Hook<Handler>): Handler | undefined {
    return this.of(hook)[0];
  }
}

/** A schema, a state or a transaction: each knows the handlers of the schema's hooks. */
export interface HasHooks {
  readonly hooks: Hooks;
}
