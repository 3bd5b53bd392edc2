import { EventEmitter } from 'eventemitter3';
import { suggestion } from './core/nearest-word.js';
import type { Logger } from './logger.js';
import { callback } from './option-rules.js';

/** Event names, with the arguments that their listeners get. */
export type EventMap = Record<string, readonly unknown[]>;

/** An object with every event name of an event map as a key. The compiler reports a missing one. */
export type EventNames<Events extends EventMap> = Readonly<Record<keyof Events, true>>;

/** A listener of one event. */
export type Listener<Arguments extends readonly unknown[]> = (...values: Arguments) => void;

/**
 * The part of an event source that users of a package see: adding and removing listeners. `once` and
 * `on` of `node:events` work with it. They listen to `error`, which stands for the event `fault` if
 * the source has one, and is never emitted otherwise.
 */
export interface EventSource<Events extends EventMap> {
  on<Name extends keyof Events & string>(name: Name, listener: Listener<Events[Name]>): void;
  once<Name extends keyof Events & string>(name: Name, listener: Listener<Events[Name]>): void;
  /** Removes a listener, even if it was added several times. */
  off<Name extends keyof Events & string>(name: Name, listener: Listener<Events[Name]>): void;
  /** The same as `off`. */
  removeListener<Name extends keyof Events & string>(
    name: Name,
    listener: Listener<Events[Name]>,
  ): void;
}

/** An event source with `emit`. Its owner keeps it private. */
export interface EventHub<Events extends EventMap> extends EventSource<Events> {
  emit<Name extends keyof Events & string>(name: Name, ...values: Events[Name]): void;
}

/** The base of a class whose users listen to the events of its hub. The methods need no `this`. */
export class HubSource<Events extends EventMap> implements EventSource<Events> {
  readonly on: EventSource<Events>['on'];
  readonly once: EventSource<Events>['once'];
  readonly off: EventSource<Events>['off'];
  readonly removeListener: EventSource<Events>['off'];

  constructor(hub: EventSource<Events>) {
    this.on = hub.on;
    this.once = hub.once;
    this.off = hub.off;
    this.removeListener = hub.off;
  }
}

/**
 * Creates an event source that is isolated from errors in its listeners. If a listener throws or
 * rejects, the error is logged and the next listener runs.
 *
 * @param names - the events that exist. Listening to any other name but `error` throws a TypeError.
 * Default: every name is accepted.
 */
export function createEventHub<Events extends EventMap>(
  logger: Logger,
  names?: EventNames<Events>,
): EventHub<Events> {
  type AnyListener = Listener<readonly unknown[]>;
  const emitter = new EventEmitter();
  // For each listener, the wrapped functions that were added to the emitter. `off` removes them.
  const guards = new Map<string, Map<AnyListener, Set<AnyListener>>>();

  const forget = (name: string, listener: AnyListener, guard: AnyListener): void => {
    emitter.off(name, guard);
    const ofName = guards.get(name);
    const ofListener = ofName?.get(listener);
    ofListener?.delete(guard);
    if (ofListener?.size === 0) ofName?.delete(listener);
    if (ofName?.size === 0) guards.delete(name);
  };

  const add = (name: string, listener: AnyListener, isOnce: boolean): void => {
    if (names !== undefined && !Object.hasOwn(names, name) && name !== 'error') {
      const hint = suggestion(String(name), Object.keys(names), String);
      throw new TypeError(`there is no event ${String(name)}${hint}`);
    }
    const problem = callback(listener, `the listener of ${name}`);
    if (problem !== undefined) throw new TypeError(problem);
    const note = (error: unknown): void => {
      logger.error('event listener threw', { event: name, error });
    };
    const guard: AnyListener = (...values) => {
      if (isOnce) forget(name, listener, guard);
      try {
        const outcome: unknown = listener(...values);
        // Handle the rejection here, since an unhandled one would end the process.
        if (outcome instanceof Promise) outcome.catch(note);
      } catch (error) {
        note(error);
      }
    };
    const ofName = guards.get(name) ?? new Map<AnyListener, Set<AnyListener>>();
    guards.set(name, ofName);
    const ofListener = ofName.get(listener) ?? new Set<AnyListener>();
    ofName.set(listener, ofListener.add(guard));
    emitter.on(name, guard);
  };

  const off: EventSource<Events>['off'] = (name, listener) => {
    const known = listener as unknown as AnyListener;
    for (const guard of guards.get(name)?.get(known) ?? []) forget(name, known, guard);
  };

  return {
    on: (name, listener) => add(name, listener as unknown as AnyListener, false),
    once: (name, listener) => add(name, listener as unknown as AnyListener, true),
    off,
    removeListener: off,
    emit(name, ...values) {
      emitter.emit(name, ...values);
      if (name === 'fault') emitter.emit('error', ...values);
    },
  };
}
