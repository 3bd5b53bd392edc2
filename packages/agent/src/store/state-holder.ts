import type { AppliedCommand } from './apply-entry.js';
import { applyEntry } from './apply-entry.js';
import type { CommandResult } from './command-failure.js';
import { stateIndex } from './index-offset.js';
import { emptyState, type State } from './state.js';
import type { StateSchema } from './state-schema.js';
import { WatchRegistry, type WatchRegistryOptions } from './watch-registry.js';
import type { TouchedKeys, WaitableWatchSet } from './watch-set.js';

/**
 * Called after each change with the changed keys, or with undefined if the whole state was
 * replaced.
 */
export type ChangeListener = (touched: readonly TouchedKeys[] | undefined) => void;

/**
 * Holds the current state of a server. States are immutable; this class is the only place where the
 * current one is replaced by the next.
 */
export class StateHolder {
  readonly #schema: StateSchema;
  readonly #registry: WatchRegistry;
  #state: State;
  #appliedIndex = 0;
  #restoredIndex = 0;
  readonly #listeners: Set<ChangeListener> = new Set();

  constructor(schema: StateSchema, options: WatchRegistryOptions = {}) {
    this.#schema = schema;
    this.#state = emptyState(schema);
    this.#registry = new WatchRegistry(options);
  }

  /** The current state. It is immutable, so keep the object as long as you need it. */
  get state(): State {
    return this.#state;
  }

  /**
   * The index of the last log entry that was applied; 0 before the first. Like every index in the
   * state, it may be ahead of Raft's own: see {@link stateIndex}.
   */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** The log index at which a snapshot last replaced the state, or 0 if that has never happened. */
  get restoredIndex(): number {
    return this.#restoredIndex;
  }

  /** The number of requests that wait for a change of the state. */
  get waiterCount(): number {
    return this.#registry.waiterCount;
  }

  /**
   * Returns a watch set for a query on the current state. To wait for a change, call `onFire` in
   * the same turn of the event loop.
   */
  createWatchSet(): WaitableWatchSet {
    return this.#registry.createWatchSet();
  }

  /**
   * Calls `listener` after each change with the changed keys. @returns a function that stops the
   * calls.
   */
  onChanged(listener: ChangeListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Applies a log entry, then wakes the requests that wait for one of the changed keys. */
  apply(bytes: Uint8Array, raftIndex: number): CommandResult {
    return this.advance(
      applyEntry(this.#schema, { state: this.#state, bytes, raftIndex }),
      raftIndex,
    );
  }

  /**
   * Installs the state that resulted from applying a log entry to the current state. Wakes the
   * waiting requests as {@link apply} does.
   */
  advance({ state, result, touched }: AppliedCommand, raftIndex: number): CommandResult {
    this.#state = state;
    this.#appliedIndex = stateIndex(state, raftIndex);
    this.#registry.fire(touched);
    this.#notify(touched);
    return result;
  }

  /** Wakes the requests that watch these keys, whose meaning has changed outside the state. */
  wake(touched: readonly TouchedKeys[]): void {
    this.#registry.fire(touched);
  }

  /** Like {@link wake}, for all keys. */
  wakeAll(): void {
    this.#registry.fireAll();
  }

  /** Replaces the state by one from a snapshot, and wakes all requests that wait. */
  abandon(state: State, raftIndex: number): void {
    this.#state = state;
    this.#appliedIndex = stateIndex(state, raftIndex);
    this.#restoredIndex = this.#appliedIndex;
    this.#registry.fireAll();
    this.#notify(undefined);
  }

  #notify(touched: readonly TouchedKeys[] | undefined): void {
    for (const listener of [...this.#listeners]) listener(touched);
  }
}
