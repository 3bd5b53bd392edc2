import type { DroppedKeys } from '@konsul/runtime/tree';
import type { ByteString } from './byte-string.js';
import type { ChangeCursor } from './change-log.js';

/** Cancels a watch. Further calls have no effect. */
export type CancelWatch = () => void;

/**
 * Collects the keys and prefixes that the answer to a query depends on.
 *
 * @remarks A watch remembers keys, not nodes of a tree. So it fires exactly when something changes
 * there, even if the key does not exist yet.
 */
export interface WatchSet {
  /** Adds a key. The watch fires when this key is written or deleted. */
  addKey(table: string, key: ByteString): void;
  /** Adds a prefix. The watch fires when any key with this prefix is written or deleted. */
  addPrefix(table: string, prefix: ByteString): void;
}

/** A watch set that does nothing, for queries that do not wait for a change. */
export const ignoredWatches: WatchSet = { addKey(): void {}, addPrefix(): void {} };

/** Gets the changes from the commit that has fired the watch on, if they are known. */
export type WatchCallback = (changes?: ChangeCursor) => void;

/** A watch set that can be waited on. */
export interface WaitableWatchSet extends WatchSet {
  /** The number of keys and prefixes, for an estimate of the set's memory. */
  readonly size?: number;
  /**
   * Calls `callback` once, when the first of the watches fires or the whole state is replaced.
   *
   * Call this in the same turn of the event loop in which the state was read. If the state has
   * changed since this set was made, `callback` runs before this function returns, because the
   * result may be outdated.
   */
  onFire(callback: WatchCallback): CancelWatch;
}

/** The keys that one commit changed in one table. */
export interface TouchedKeys {
  readonly table: string;
  readonly keys: readonly ByteString[];
  /** Keys that were deleted by prefix. */
  readonly dropped?: readonly DroppedKeys[];
}

/** The parts of the registry that {@link CollectedWatches} uses. */
export interface CollectedWatchesOptions {
  /** The version number of the state that the query is about to read. */
  readonly version: number;
  /** Maximum number of keys and prefixes. If there are more, whole tables are watched. */
  readonly watchCountMax: number;
  /** Registers a waiting request for all collected keys and prefixes. */
  wait(set: CollectedWatches, callback: WatchCallback): CancelWatch;
}

/**
 * Collects the keys and prefixes that a query reads. They are only registered if a request really
 * waits.
 */
export class CollectedWatches implements WaitableWatchSet {
  readonly keys: Map<string, Set<ByteString>> = new Map();
  readonly prefixes: Map<string, Set<ByteString>> = new Map();
  readonly version: number;
  readonly #options: CollectedWatchesOptions;
  #count = 0;

  constructor(options: CollectedWatchesOptions) {
    this.version = options.version;
    this.#options = options;
  }

  get size(): number {
    let size = 0;
    for (const keys of this.keys.values()) size += keys.size;
    for (const prefixes of this.prefixes.values()) size += prefixes.size;
    return size;
  }

  addKey(table: string, key: ByteString): void {
    this.#add(this.keys, table, key);
  }

  addPrefix(table: string, prefix: ByteString): void {
    this.#add(this.prefixes, table, prefix);
  }

  onFire(callback: WatchCallback): CancelWatch {
    return this.#options.wait(this, callback);
  }

  #add(to: Map<string, Set<ByteString>>, table: string, position: ByteString): void {
    this.#count += 1;
    if (this.#count > this.#options.watchCountMax) {
      this.#watchWhole(table);
      return;
    }
    const positions = to.get(table);
    if (positions === undefined) to.set(table, new Set([position]));
    else positions.add(position);
  }

  #watchWhole(table: string): void {
    this.keys.delete(table);
    this.prefixes.set(table, new Set(['']));
  }
}
