import type { ReceivedBody, SentBody } from '@konsul/rpc';
import type { StandardSchema } from '@konsul/runtime';
import type { BackupInfo, GroupStatus } from '../../group.js';
import type { WaitOptions } from '../../wait-options.js';
import type { ListOptions, StoreKey } from './key-types.js';
import type { Job, JobOptions, Queue, QueueCalls } from './queue.js';

export type { ListOptions, StoreKey };

/** The options of {@link Store.map}. */
export interface MapOptions<Schema> {
  readonly schema?: Schema;
  /**
   * A write that would make the map take more memory than this evicts other keys of the map: those that
   * expire first, and those without an expiry last.
   */
  readonly bytesMax?: number | string | undefined;
}

/** The options of {@link StoreMap.get} and {@link StoreMap.ttl}. */
export interface ReadOptions extends WaitOptions {
  /**
   * Lets a member answer from its own copy, which may lack other processes' writes of this last span of
   * time. If the copy may be older, may lack an own write of the key, or the key is due to expire, the read
   * needs a majority as usual. A client always reads the newest value. Default 0.
   */
  readonly maxAgeMs?: number | undefined;
}

/** The expiry of a write. */
export interface ExpiryOptions {
  /**
   * The key expires this long after the write. A downtime counts. Only a wrong clock that the store must
   * trust makes that earlier: of a single voter, of a majority, or the one that has dated a backup.
   */
  readonly ttlMs?: number | undefined;
}

/** The options of {@link StoreMap.set}. */
export interface SetOptions extends ExpiryOptions, WaitOptions {
  /** Writes only a new key. */
  readonly ifAbsent?: boolean | undefined;
  /** Writes only a key that exists. */
  readonly ifPresent?: boolean | undefined;
}

/** The options of {@link StoreMap.increment}. */
export interface IncrementOptions extends WaitOptions {
  /** Default 1. */
  readonly by?: number | undefined;
  /** Counts only if the key is new, so a counter's window does not move. */
  readonly ttlMs?: number | undefined;
}

/** The options of {@link StoreMap.watch}. */
export interface MapWatchOptions {
  readonly prefix?: string | undefined;
  /**
   * Is called when changes were missed: this member's copy was replaced as a whole, the listeners have
   * fallen 100,000 keys behind, or a value does not fit the schema. Without it, the store compares the keys
   * in the first two cases, and calls the listener for each one that differs.
   */
  readonly onGap?: (() => unknown) | undefined;
}

/**
 * Keys with values of at most 1 MiB of JSON, which keep their types. The store keeps the input of the
 * map's schema, so no program drops the fields of a newer one. Reads give the schema's output.
 *
 * One process's calls of `get`, `ttl`, `set`, `delete` and `increment` for a key take effect in their
 * order, awaited or not. Calls fail with the errors of `group.submit`, and writes also with `STORE_FULL`.
 * A write inside a lock's function, or with the signal of a lock or a job, commits only while that is held,
 * and else fails with `LEASE_LOST` or `ABORTED`.
 */
export interface MapCalls<Input = unknown, Output = Input> {
  /**
   * Sees every write that was answered anywhere before, unless it has `maxAgeMs`. Inside a function that
   * runs again after a conflict, it does not wait for this process's open writes.
   */
  get(key: StoreKey, options?: ReadOptions): Promise<Output | undefined>;
  /** The milliseconds until a key expires: `Infinity` if it never does, and undefined if it is absent. */
  ttl(key: StoreKey, options?: ReadOptions): Promise<number | undefined>;
  /** Without `ttlMs` the key does not expire. Gives false if a condition has kept it from writing. */
  set(key: StoreKey, value: Input, options?: SetOptions): Promise<boolean>;
  /** Gives whether the key existed. */
  delete(key: StoreKey, options?: WaitOptions): Promise<boolean>;
  /** Adds to a number, which begins at 0, and gives the sum. */
  increment(key: StoreKey, options?: IncrementOptions): Promise<number>;
  /**
   * Replaces a value by the result of `change`; undefined deletes it. `change` gets the value as it is
   * stored. It may run more than once, even without a conflict, so it must have no side effects.
   * Without `ttlMs` the key keeps its expiry.
   */
  update<Result extends Input | undefined>(
    key: StoreKey,
    change: (value: Input | undefined) => Result | Promise<Result>,
    options?: ExpiryOptions & WaitOptions,
  ): Promise<Result>;
  /** The entries, or a page of them, all from one moment. A page that is shorter than `limit` is the last. */
  list(options?: ListOptions & WaitOptions): Promise<[key: string, value: Output][]>;
  /** Deletes all keys, or those with a prefix, page by page. `timeoutMs` counts for each step. */
  clear(options?: Pick<ListOptions, 'prefix'> & WaitOptions): Promise<void>;
}

/** A map of a member, which can also read its own copy. */
export interface StoreMap<Input = unknown, Output = Input> extends MapCalls<Input, Output> {
  /**
   * Reads this member's copy, also without a majority. It may lack the newest writes.
   *
   * @throws ClusterError UNREACHABLE while the store may have data, and this member has loaded none.
   */
  peek(key: StoreKey): Output | undefined;
  /**
   * Calls `listener` with the newest value of each key that has changed in this member's copy, and
   * with undefined if it was deleted or has expired. Errors of the listener are logged.
   *
   * @returns a function that ends the watch.
   */
  watch(
    listener: (key: string, value: Output | undefined) => unknown,
    options?: MapWatchOptions,
  ): () => void;
}

/** One version of the store, and the transaction's own writes. Values are given as they are stored. */
export interface Transaction {
  get<Input>(map: MapCalls<Input, unknown>, key: StoreKey): Input | undefined;
  /**
   * Gives the values of many keys, as `get` would. A client fetches them at once, where each `get` of a
   * key that it lacks costs a round trip and another run.
   */
  load<Input>(
    map: MapCalls<Input, unknown>,
    keys: Iterable<StoreKey>,
  ): Promise<(Input | undefined)[]>;
  /** Any change of a key with the prefix makes the transaction run again. */
  list<Input>(map: MapCalls<Input, unknown>, options?: ListOptions): [key: string, value: Input][];
  /** Without `ttlMs` a key keeps its expiry, and `Infinity` removes that. */
  set<Input>(
    map: MapCalls<Input, unknown>,
    key: StoreKey,
    value: NoInfer<Input>,
    options?: ExpiryOptions,
  ): void;
  delete<Input>(map: MapCalls<Input, unknown>, key: StoreKey): void;
  /** Adds a job together with the writes, and gives its id. A refusal of the job fails the whole transaction. */
  add<Input>(queue: QueueCalls<Input>, data: NoInfer<Input>, options?: JobOptions): string;
  /**
   * Ends a handler's job as done together with the writes, which so happen exactly once. The transaction
   * fails with `LEASE_LOST` if this run has lost the job, or if that was cancelled. After the commit, the
   * handler's own outcome is ignored. Without one, the transaction's error counts, even if it is caught.
   */
  finish(job: Job, result?: unknown): void;
}

/** The options of {@link Store.lock}. `timeoutMs` and `signal` end only the wait for the lock. */
export interface LockOptions extends WaitOptions {
  /** Fails with `LOCKED` instead of waiting. */
  readonly ifFree?: boolean | undefined;
  /**
   * With false, only the writes that get the lock's signal depend on the lock. Default true: so does every
   * write that the function begins before it settles, except one with the signal of another lock.
   */
  readonly fencesWrites?: boolean | undefined;
}

/** The options of {@link Store.schedule}. */
export interface ScheduleOptions {
  /** For a cron expression: a name such as `Europe/Berlin`. Default UTC. */
  readonly timeZone?: string | undefined;
}

/** The state of this member's part of the store. */
export interface StoreStatus extends GroupStatus {
  /** A spare has a directory, and takes the vote of a voter that is lost. */
  readonly role: 'voter' | 'spare' | 'copy';
  /**
   * Whether this member has the data of a store that is fully founded. Unlike `isReady` of the cluster,
   * it is false while a deployment adds the store. It stays true through elections.
   */
  readonly isReady: boolean;
  /** The version of the store's commands, as this member's copy shows it. */
  readonly version: number;
  /** The estimated memory of this member's copy, which `bytesMax` bounds. */
  readonly bytes: number;
  /** The bound that counts for this member's writes. */
  readonly bytesMax: number;
  /** Is set once the store is 80 % full. It names the bound, and the largest maps and queues. */
  readonly warning: string | undefined;
}

/** The calls that a member and a client have in common. The adapters take either. */
export interface StoreCalls {
  /** A map. Its name has at most 128 characters. The schema checks writes and reads. */
  map<Schema extends StandardSchema<unknown> | undefined = undefined>(
    name: string,
    schema?: Schema,
  ): MapCalls<SentBody<Schema>, ReceivedBody<Schema>>;
  /** A map with a bound of its own, such as a cache. */
  map<Schema extends StandardSchema<unknown> | undefined = undefined>(
    name: string,
    options: MapOptions<Schema>,
  ): MapCalls<SentBody<Schema>, ReceivedBody<Schema>>;
  /** A map whose values have a type, which nothing checks while the program runs. */
  map<Value>(name: string, options?: MapOptions<undefined>): MapCalls<Value>;
  /**
   * Runs `work` as if nothing else ran meanwhile, and writes all its changes or none. After a conflict
   * `work` runs again, so it should have no other effect. A transaction that writes may read 1,000 keys
   * or lists, and write 1,000 keys or jobs, with 4 MiB of JSON in all.
   *
   * @throws the error of `work`; ClusterError TIMEOUT, STORE_FULL, TOO_LARGE and others
   */
  transaction<Result>(
    work: (tx: Transaction) => Result,
    options?: WaitOptions,
  ): Promise<Awaited<Result>>;
  /**
   * Runs `work` while no other caller holds the lock. Callers get it in their order. The signal fires
   * before the lock can pass on, but a frozen process learns of that late. So the writes to this store that
   * `work` begins before it settles commit only while the lock is held, as do later ones with the signal.
   * The lock is held until they have ended. Give other systems the token, which is higher for each holder.
   *
   * @throws the error of `work`; ClusterError TIMEOUT, LOCKED, LEASE_LOST and others
   */
  lock<Result>(
    name: string,
    work: (signal: AbortSignal, fencingToken: number) => Result,
    options?: LockOptions,
  ): Promise<Awaited<Result>>;
  /** A queue. The schema checks a job when it is added, and before it runs. */
  queue<Schema extends StandardSchema<unknown> | undefined = undefined>(
    name: string,
    schema?: Schema,
  ): QueueCalls<SentBody<Schema>>;
  /** A queue whose jobs have a type, which nothing checks while the program runs. */
  queue<Data>(name: string): QueueCalls<Data>;
  status(): { readonly role: StoreStatus['role'] | 'client'; readonly version: number | undefined };
}

/**
 * Maps, locks, schedules and queues that all members share. A program's functions run at the caller,
 * and only their writes are replicated, so members may run different programs.
 */
export interface Store extends StoreCalls {
  /** A map. Its name has at most 128 characters. The schema checks writes and reads. */
  map<Schema extends StandardSchema<unknown> | undefined = undefined>(
    name: string,
    schema?: Schema,
  ): StoreMap<SentBody<Schema>, ReceivedBody<Schema>>;
  /** A map with a bound of its own, such as a cache. */
  map<Schema extends StandardSchema<unknown> | undefined = undefined>(
    name: string,
    options: MapOptions<Schema>,
  ): StoreMap<SentBody<Schema>, ReceivedBody<Schema>>;
  /** A map whose values have a type, which nothing checks while the program runs. */
  map<Value>(name: string, options?: MapOptions<undefined>): StoreMap<Value>;
  /**
   * Runs `task` at most once for each tick, on one of the members that have called this. Of ticks that
   * were missed after the first one, the last one runs late. A tick does not wait for the task of the
   * one before. Errors of the task are logged.
   *
   * @param when - a cron expression, or an interval of at least 100 milliseconds.
   * @param task - gets the time for which the tick was planned, and a signal that fires when `drainMs` is over.
   * @returns a function that ends the schedule in this process.
   */
  schedule(
    name: string,
    when: string | number,
    task: (at: Date, signal: AbortSignal) => unknown,
    options?: ScheduleOptions,
  ): () => void;
  /** A queue. The schema checks a job when it is added, and before it runs. */
  queue<Schema extends StandardSchema<unknown> | undefined = undefined>(
    name: string,
    schema?: Schema,
  ): Queue<SentBody<Schema>, ReceivedBody<Schema>>;
  /** A queue whose jobs have a type, which nothing checks while the program runs. */
  queue<Data>(name: string): Queue<Data>;
  /** As `group.backup`. The file also holds the state of `replicate`, if there is one. A copy takes none. */
  backup(file: string, options?: WaitOptions): Promise<BackupInfo>;
  status(): StoreStatus;
}
