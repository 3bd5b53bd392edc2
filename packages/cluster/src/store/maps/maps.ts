import { option } from '@konsul/runtime/internal';
import { ClusterError, isClusterError, refuseOption } from '../../errors.js';
import { checkArgument, checked, WAIT_RULES } from '../../options.js';
import type { WaitOptions } from '../../wait-options.js';
import type { StoreAccess } from '../access/store-access.js';
import type { WriteLimits } from '../api/deadline.js';
import {
  CLEAR_RULES,
  checkedKey,
  checkedMapOptions,
  checkedSpace,
  INCREMENT_RULES,
  LIST_RULES,
  READ_RULES,
  SET_RULES,
  UPDATE_RULES,
} from '../api/limits.js';
import { pageOf, uncut } from '../api/pages.js';
import type { IncrementOptions, MapCalls, StoreKey, StoreMap, Transaction } from '../api/store.js';
import { Values } from '../api/values.js';
import { TABLES } from '../core/keys.js';
import { KEEP_EXPIRY, NO_EXPIRY } from '../core/map-operations.js';
import { type Attempt, encodeForMap, type MapSpace, ttlOf } from './attempt.js';
import { addCounters, type CounterParts } from './counters.js';
import { KeyCalls } from './key-calls.js';
import { checkWrite, Nesting } from './nesting.js';
import type { TransactionJobs } from './transaction-jobs.js';
import { runTransaction } from './transactions.js';
import { callersContext } from './updates.js';

/** The keys that one command of `clear` deletes. The longest ones fit into it. */
const CLEARED_COUNT = 150;

/** The parts of a map in which members and clients differ. */
export interface MapParts extends CounterParts {
  /** The calls that need a replica. */
  localCalls(map: MapSpace): Pick<StoreMap, 'peek' | 'watch'>;
  /** Is called for each map that is opened with a bound. The result gives the bound of each write. */
  boundOf(name: string, bytesMax: number): MapSpace['bytesMax'];
}

const UNBOUNDED = (): undefined => undefined;

/** Makes the maps of a store, and runs transactions over them. */
export class Maps {
  readonly #access: StoreAccess;
  readonly #parts: MapParts;
  readonly #nesting = new Nesting();
  readonly #calls: KeyCalls;
  readonly #spaces = new WeakMap<object, MapSpace>();
  readonly #tracked = new Set<Promise<unknown>>();

  constructor(access: StoreAccess, parts: MapParts) {
    this.#access = access;
    this.#parts = parts;
    this.#calls = new KeyCalls(access, this.#nesting);
  }

  /** No call waits for an earlier one of its key, and no adapter writes in the background. */
  get isIdle(): boolean {
    return this.#calls.isIdle && this.#tracked.size === 0;
  }

  open(name: string, schemaOrOptions: unknown): StoreMap {
    const space = TABLES.values + checkedSpace(name);
    const { schema, bytesMax } = checkedMapOptions(schemaOrOptions);
    const values = new Values(
      schema,
      `a value of the map ${JSON.stringify(name)}`,
      this.#access.host.clock,
    );
    const bound = bytesMax === undefined ? UNBOUNDED : this.#parts.boundOf(name, bytesMax);
    const own = { space, values, bytesMax: bound };
    const calls = this.#access.forProgram({ ...this.#readers(own), ...this.#writers(own) });
    const map = { ...this.#parts.localCalls(own), ...calls };
    const track = (write: Promise<unknown>): void => {
      const end = (): void => void this.#tracked.delete(write);
      this.#tracked.add(write);
      write.then(end, end);
    };
    addCounters(map, space, { track, access: this.#access, calls: this.#calls, ...this.#parts });
    this.#spaces.set(map, own);
    return map;
  }

  async transaction<Result>(
    work: (tx: Transaction) => Result,
    options: WaitOptions | undefined,
    jobs: TransactionJobs,
  ): Promise<Awaited<Result>> {
    checkArgument('work', work, option.callback);
    const spaceOf = (map: unknown): MapSpace =>
      this.#spaces.get(map as object) ?? refuseOption('tx takes a result of store.map first');
    const around = this.#nesting.attempts();
    const { fences } = this.#access;
    const deadline = this.#access.deadline(fences.withLock(checked(options, WAIT_RULES)));
    const running = runTransaction(
      this.#access,
      async (attempt) => {
        const tx = attempt.transaction(spaceOf, jobs.callsOf(attempt));
        const result = await this.#nesting.call(attempt, work, tx);
        for (const key of attempt.writes.keys()) checkWrite(key, around);
        if (attempt.jobs !== undefined) await attempt.replaceFailedJobs();
        return result;
      },
      deadline,
    );
    jobs.follow(running);
    return fences.track(deadline, running) as Promise<Awaited<Result>>;
  }

  #readers({ space, values }: MapSpace): Pick<MapCalls, 'get' | 'ttl' | 'list'> {
    const access = this.#access;
    return {
      get: async (key, options) => {
        const row = await this.#calls.read(space + checkedKey(key), checked(options, READ_RULES));
        return values.output(row?.value);
      },
      ttl: async (key, options) => {
        const row = await this.#calls.read(space + checkedKey(key), checked(options, READ_RULES));
        return row && Math.max(0, (row.endsAt ?? Infinity) - access.nowMs());
      },
      list: async (options) => {
        const given = checked(options, LIST_RULES);
        const entries = await access.readPage<[string, unknown]>(pageOf(space, given), given, {
          convert: ({ key, value }) => [key.slice(space.length), values.output(value)],
        });
        return uncut(entries, given);
      },
    };
  }

  #writers(map: MapSpace): Pick<MapCalls, 'set' | 'delete' | 'increment' | 'update' | 'clear'> {
    return {
      set: async (key, value, options) => {
        const given = checked(options, SET_RULES);
        const { ifAbsent = false, ifPresent = false } = given;
        if (ifAbsent && ifPresent) refuseOption('ifAbsent and ifPresent exclude each other');
        const set = {
          type: 'set',
          ticket: 0,
          key: this.#target(map, key),
          value: encodeForMap(map, value),
          ttlMs: ttlOf(given.ttlMs, NO_EXPIRY),
          mustExist: ifAbsent || ifPresent ? ifPresent : undefined,
          mapBytesMax: map.bytesMax(),
        } as const;
        return (await this.#calls.write(set, given)).isDone;
      },
      delete: async (key, options) => {
        const operation = { type: 'delete', ticket: 0, key: this.#target(map, key) } as const;
        return (await this.#calls.write(operation, checked(options, WAIT_RULES))).isDone;
      },
      increment: async (key, options) =>
        this.#increment(map, this.#target(map, key), checked(options, INCREMENT_RULES)),
      update: async (key, change, options) => {
        checkArgument('change', change, option.callback);
        const given = checked(options, UPDATE_RULES);
        const ttlMs = ttlOf(given.ttlMs, KEEP_EXPIRY);
        const update = { map, change, ttlMs, context: callersContext() };
        return this.#calls.update(this.#target(map, key), update, given) as never;
      },
      clear: async (options) => {
        const { fences } = this.#access;
        const given = checked(options, CLEAR_RULES);
        const limits = fences.withLock(given);
        return fences.track(limits, this.#clear(map, given.prefix, limits));
      },
    };
  }

  #target({ space }: MapSpace, key: StoreKey): string {
    const target = space + checkedKey(key);
    checkWrite(target, this.#nesting.attempts());
    return target;
  }

  async #clear(
    { space }: MapSpace,
    prefix: string | undefined,
    limits: WriteLimits,
  ): Promise<void> {
    const access = this.#access;
    let after: string | undefined;
    try {
      for (;;) {
        const page = pageOf(space, { prefix, after, limit: CLEARED_COUNT });
        const keys = await access.readPage(page, limits, { convert: ({ key }) => key });
        if (keys.length === 0) return;
        const work = (attempt: Attempt): void => {
          for (const key of keys) attempt.put(key, null, NO_EXPIRY);
        };
        await runTransaction(access, work, access.deadline(limits));
        after = keys.at(-1)?.slice(space.length);
      }
    } catch (cause) {
      if (after === undefined || !isClusterError(cause)) throw cause;
      throw new ClusterError(cause.code, cause.detail, { mayHaveRun: true, cause });
    }
  }

  async #increment(map: MapSpace, key: string, options: IncrementOptions): Promise<number> {
    const { by = 1 } = options;
    const ttlMs = ttlOf(options.ttlMs, NO_EXPIRY);
    if (!map.values.hasSchema) {
      const mapBytesMax = map.bytesMax();
      const increment = { type: 'increment', ticket: 0, key, by, ttlMs, mapBytesMax } as const;
      return (await this.#calls.write(increment, options)).sum;
    }
    // Only the caller has the schema, which must check the sum.
    const change = (value: unknown = 0): number => {
      const sum = typeof value === 'number' ? value + by : Number.NaN;
      if (Math.abs(sum) <= Number.MAX_SAFE_INTEGER) return sum;
      throw this.#access.errorOf('no-number');
    };
    const update = {
      map,
      change,
      ttlMs: KEEP_EXPIRY,
      firstTtlMs: ttlMs,
      context: callersContext(),
    };
    return this.#calls.increment(key, update, options) as Promise<number>;
  }
}
