// Sessions of express-session and @fastify/session in the store.

import { EventEmitter } from 'node:events';
import { type OptionRules, option, realTimers } from '@konsul/runtime/internal';
import { reasonOf, refuseOption } from '../errors.js';
import { checked } from '../options.js';
import { type AdapterTimeout, limitsOf, logOf, timeoutRule } from '../store/adapter-parts.js';
import { checkStore } from '../store/api/limits.js';
import type { StoreCalls } from '../store/api/store.js';
import { Sessions } from './sessions.js';

const DAY_MS = 86_400_000;

/** The options of {@link sessionStore}. */
export interface SessionStoreOptions<Base = object> extends AdapterTimeout {
  /** For express-session: its class `Store`. @fastify/session needs none. */
  readonly Store?: (abstract new () => Base) | undefined;
  /** The name of the map. Default `sessions`. */
  readonly name?: string | undefined;
  /** The life of a session whose cookie has no expiry, from its last request on. Default a day. */
  readonly ttlMs?: number | undefined;
}

/** Gets an error, or the result. */
// biome-ignore lint/suspicious/noExplicitAny: each framework has a type of its own for sessions.
export type SessionCallback = (error: any, result?: any) => void;

/** The methods that express-session and @fastify/session call. */
export interface SessionStore {
  get(id: string, done: SessionCallback): void;
  set(id: string, session: object, done?: SessionCallback): void;
  destroy(id: string, done?: SessionCallback): void;
  /** Renews the expiry, mostly in the background. It brings no destroyed session back. */
  touch(id: string, session: object, done?: SessionCallback): void;
  /** Replaces a session only if it still has this generation; otherwise fails with the code `ENOENT`. */
  compareAndSet(id: string, generation: string, session: object, done: SessionCallback): void;
  /** Destroys all sessions. */
  clear(done?: SessionCallback): void;
  /** Gives a list of all sessions, each with its `id`. */
  all(done: SessionCallback): void;
  /** Gives a list of the ids of all sessions. */
  ids(done: SessionCallback): void;
  /** Gives the number of sessions. */
  length(done: SessionCallback): void;
}

const RULES: OptionRules<SessionStoreOptions> = {
  required: {},
  optional: {
    Store: option.rule(
      'the class session.Store',
      (value) => typeof Object(value).prototype?.on === 'function',
    ),
    name: option.text,
    ttlMs: option.number(1, 3_650 * DAY_MS),
    timeoutMs: timeoutRule,
  },
};

/** express-session sets `generate` at its start, so the missing option shows there, not at a request. */
class WithoutBase extends EventEmitter {
  set generate(_: unknown) {
    refuseOption('express-session needs its class: sessionStore(store, { Store: session.Store })');
  }
}

/**
 * Makes the `store` option of express-session or @fastify/session.
 *
 * @example
 * ```ts
 * app.use(session({ secret, store: sessionStore(store, { Store: session.Store }) }));
 * ```
 */
export function sessionStore<Base extends object = object>(
  store: StoreCalls,
  options?: SessionStoreOptions<Base>,
): Base & SessionStore {
  checkStore(store);
  const given = checked<SessionStoreOptions>(options, RULES);
  const { Store: Base = WithoutBase, name = 'sessions', ttlMs = DAY_MS } = given;
  const limits = limitsOf(given);
  const log = logOf(store);
  const warn = (action: string, error: unknown): void =>
    log.warn(action, `a session could not be ${action}`, { map: name, reason: reasonOf(error) });
  const onFailure = (error: unknown): void => warn('renewed', error);
  const sessions = new Sessions(store, { name, ttlMs, limits, onFailure });
  // express-session saves a session after it has sent the status, so its user sees no error.
  const logged = (action: string, write: Promise<unknown>): Promise<unknown> =>
    write.catch((error: unknown) => {
      if (!isReplaced(error)) warn(action, error);
      throw error;
    });
  const methods: SessionStore = {
    get: (id, done) => reply(sessions.get(id), done),
    set: (id, session, done) => reply(logged('saved', sessions.set(id, session)), done),
    destroy: (id, done) => reply(logged('destroyed', sessions.destroy(id)), done),
    touch: (id, session, done) => reply(logged('renewed', sessions.touch(id, session)), done),
    compareAndSet: (id, generation, session, done) =>
      reply(logged('saved', sessions.compareAndSet(id, generation, session)), done),
    clear: (done) => reply(sessions.map.clear(limits), done),
    all: (done) =>
      reply(
        sessions.list((id, session) => ({ ...session, id })),
        done,
      ),
    ids: (done) =>
      reply(
        sessions.list((id) => id),
        done,
      ),
    length: (done) =>
      reply(
        sessions.list(() => 0).then(({ length }) => length),
        done,
      ),
  };
  return Object.assign(new (Base as new () => Base)(), methods);
}

function isReplaced(error: unknown): boolean {
  return Reflect.get(Object(error), 'code') === 'ENOENT';
}

function reply(work: Promise<unknown>, done: SessionCallback | undefined): void {
  work
    .then(
      (result) => void done?.(null, result),
      (error: unknown) => void done?.(error),
    )
    .catch(throwUncaught);
}

/** A callback's own error is an uncaught exception, as with any other callback of Node. */
function throwUncaught(error: unknown): void {
  realTimers.queueMicrotask(() => {
    throw error;
  });
}
