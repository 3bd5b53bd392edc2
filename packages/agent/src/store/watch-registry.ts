import type { DroppedKeys } from '@konsul/runtime/tree';
import type { ByteString } from './byte-string.js';
import { type ChangeCursor, ChangeLog } from './change-log.js';
import {
  type CancelWatch,
  CollectedWatches,
  type TouchedKeys,
  type WaitableWatchSet,
  type WatchCallback,
} from './watch-set.js';

/** A waiting request with the keys and prefixes that it watches, until it is woken or cancelled. */
interface Waiter {
  readonly callback: WatchCallback;
  /** A list, since a server keeps 100,000 waiters, and a map of sets takes several times the memory. */
  readonly positions: readonly Position[];
}

interface Position {
  readonly table: TableWaiters;
  readonly key: ByteString;
  readonly isPrefix: boolean;
}

/** The waiting requests that watch one table. */
class TableWaiters {
  readonly byKey: Map<ByteString, Set<Waiter>> = new Map();
  readonly byPrefix: Map<ByteString, Set<Waiter>> = new Map();
  /**
   * The number of watched prefixes for each prefix length. When a key changes, only its prefixes of
   * these lengths need to be looked up.
   */
  readonly prefixCountByLength: Map<number, number> = new Map();

  addKey(key: ByteString, waiter: Waiter): void {
    const waiters = this.byKey.get(key);
    if (waiters === undefined) this.byKey.set(key, new Set([waiter]));
    else waiters.add(waiter);
  }

  removeKey(key: ByteString, waiter: Waiter): void {
    const waiters = this.byKey.get(key);
    if (waiters?.delete(waiter) && waiters.size === 0) this.byKey.delete(key);
  }

  addPrefix(prefix: ByteString, waiter: Waiter): void {
    const waiters = this.byPrefix.get(prefix);
    if (waiters !== undefined) {
      waiters.add(waiter);
      return;
    }
    this.byPrefix.set(prefix, new Set([waiter]));
    const count = this.prefixCountByLength.get(prefix.length) ?? 0;
    this.prefixCountByLength.set(prefix.length, count + 1);
  }

  removePrefix(prefix: ByteString, waiter: Waiter): void {
    const waiters = this.byPrefix.get(prefix);
    if (!waiters?.delete(waiter) || waiters.size > 0) return;
    this.byPrefix.delete(prefix);
    const count = this.prefixCountByLength.get(prefix.length) ?? 0;
    if (count > 1) this.prefixCountByLength.set(prefix.length, count - 1);
    else this.prefixCountByLength.delete(prefix.length);
  }

  collect(key: ByteString, into: Set<Waiter>): void {
    for (const waiter of this.byKey.get(key) ?? []) into.add(waiter);
    for (const length of this.prefixCountByLength.keys()) {
      if (length > key.length) continue;
      for (const waiter of this.byPrefix.get(key.slice(0, length)) ?? []) into.add(waiter);
    }
  }

  /**
   * Finds the requests that watch a deleted key. It iterates over the deleted keys or over the
   * watches, whichever are fewer.
   */
  collectDropped(dropped: DroppedKeys, into: Set<Waiter>): void {
    if (dropped.size < this.byKey.size + this.byPrefix.size) {
      for (const key of dropped.keys()) this.collect(key, into);
      return;
    }
    for (const [key, waiters] of this.byKey) {
      if (dropped.has(key)) for (const waiter of waiters) into.add(waiter);
    }
    for (const [prefix, waiters] of this.byPrefix) {
      if (dropped.hasPrefix(prefix)) for (const waiter of waiters) into.add(waiter);
    }
  }
}

/** Options of a {@link WatchRegistry}. */
export interface WatchRegistryOptions {
  /**
   * Maximum number of keys and prefixes in one watch set. A larger set watches whole tables
   * instead, which may wake its request unnecessarily, but never misses a change. Default 8192.
   */
  readonly watchCountMax?: number;
}

/**
 * Knows which waiting requests watch which keys of the state. The states themselves are immutable
 * and do not know this.
 */
export class WatchRegistry {
  readonly #tables: Map<string, TableWaiters> = new Map();
  readonly #waiters: Set<Waiter> = new Set();
  readonly #watchCountMax: number;
  readonly #log: ChangeLog = new ChangeLog();
  #version = 0;

  constructor(options: WatchRegistryOptions = {}) {
    this.#watchCountMax = options.watchCountMax ?? 8192;
  }

  /** The number of waiting requests. */
  get waiterCount(): number {
    return this.#waiters.size;
  }

  /** An empty watch set, for a query that is about to run on the current state. */
  createWatchSet(): WaitableWatchSet {
    return new CollectedWatches({
      version: this.#version,
      watchCountMax: this.#watchCountMax,
      wait: this.#wait,
    });
  }

  /**
   * Wakes the requests that watch one of these keys. Call it once the changed state is in place.
   */
  fire(touched: readonly TouchedKeys[]): void {
    if (touched.length === 0) return;
    this.#version += 1;
    const changes = this.#log.append(touched);
    if (this.#waiters.size === 0) return;
    const woken = new Set<Waiter>();
    for (const { table, keys, dropped = [] } of touched) {
      const waiters = this.#tables.get(table);
      if (waiters === undefined) continue;
      for (const key of keys) waiters.collect(key, woken);
      for (const keysOfPrefix of dropped) waiters.collectDropped(keysOfPrefix, woken);
    }
    this.#wake(woken, changes);
  }

  /** Wakes all waiting requests, because the whole state was replaced. */
  fireAll(): void {
    this.#version += 1;
    this.#wake(new Set(this.#waiters), this.#log.cut());
  }

  readonly #wait = (set: CollectedWatches, callback: WatchCallback): CancelWatch => {
    if (set.version !== this.#version) {
      callback();
      return () => {};
    }
    const positions = this.#positionsOf(set.keys, false).concat(
      this.#positionsOf(set.prefixes, true),
    );
    const waiter = { callback, positions };
    this.#waiters.add(waiter);
    for (const { table, key, isPrefix } of positions) {
      if (isPrefix) table.addPrefix(key, waiter);
      else table.addKey(key, waiter);
    }
    return () => this.#remove(waiter);
  };

  #positionsOf(byTable: CollectedWatches['keys'], isPrefix: boolean): Position[] {
    const positions: Position[] = [];
    for (const [name, keys] of byTable) {
      const table = this.#table(name);
      for (const key of keys) positions.push({ table, key, isPrefix });
    }
    return positions;
  }

  /**
   * Wakes these requests. Removes all of them before the first callback runs, since a callback may
   * begin to wait again.
   */
  #wake(waiters: ReadonlySet<Waiter>, changes: ChangeCursor): void {
    for (const waiter of waiters) this.#remove(waiter);
    const failures: unknown[] = [];
    for (const waiter of waiters) {
      try {
        waiter.callback(changes);
      } catch (error) {
        failures.push(error);
      }
    }
    // Throw a callback's error only after all other callbacks have run, so that the error is not
    // lost and no request is left waiting.
    if (failures.length > 0) throw failures[0];
  }

  #remove(waiter: Waiter): void {
    if (!this.#waiters.delete(waiter)) return;
    for (const { table, key, isPrefix } of waiter.positions) {
      if (isPrefix) table.removePrefix(key, waiter);
      else table.removeKey(key, waiter);
    }
  }

  #table(name: string): TableWaiters {
    const known = this.#tables.get(name);
    if (known !== undefined) return known;
    const created = new TableWaiters();
    this.#tables.set(name, created);
    return created;
  }
}
