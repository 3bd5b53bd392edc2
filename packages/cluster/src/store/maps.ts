import { option } from '@konsul/runtime';
import { ClusterError, isClusterError, refuseOption } from '../errors.js';
import { checkArgument, checked, schemaRule, WAIT_RULES } from '../options.js';
import type { Schema } from '../schema.js';
import type { WaitOptions } from '../wait-options.js';
import { type Attempt, encodeForMap, type MapSpace, ttlOf } from './attempt.js';
import type { StoreClient } from './client.js';
import { TABLES } from './core/keys.js';
import { KEEP_EXPIRY, type MapOperation, NO_EXPIRY } from './core/map-operations.js';
import { living, type Row } from './core/rows.js';
import type { Deadline } from './deadline.js';
import {
  CLEAR_RULES,
  checkedKey,
  checkedSpace,
  INCREMENT_RULES,
  LIST_RULES,
  SET_RULES,
  UPDATE_RULES,
  WATCH_RULES,
} from './limits.js';
import { checkWrite, Nesting } from './nesting.js';
import { OpenWrites } from './open-writes.js';
import type { IncrementOptions, ListOptions, StoreKey, StoreMap, Transaction } from './store.js';
import { runTransaction } from './transactions.js';
import { sharesCommit, type Update, Updates } from './updates.js';
import { Values } from './values.js';
import type { Watches } from './watches.js';

/** The keys that one command of `clear` deletes. The longest ones fit into it. */
const CLEARED_COUNT = 150;

type KeyOperation = Exclude<MapOperation, { readonly 0: 'commit' }>;

/** Makes the maps of a store, and runs transactions over them. */
export class Maps {
  readonly #client: StoreClient;
  readonly #watches: Watches;
  readonly #nesting = new Nesting();
  readonly #updates: Updates;
  readonly #plainWrites = new OpenWrites();
  /** These run as updates. An update that can share their commit joins them, and does not wait. */
  readonly #schemaIncrements = new OpenWrites();
  readonly #spaces = new WeakMap<object, MapSpace>();

  constructor(client: StoreClient, watches: Watches) {
    this.#client = client;
    this.#watches = watches;
    this.#updates = new Updates(client, this.#nesting);
  }

  open(name: string, schema: Schema): StoreMap {
    const space = TABLES.values + checkedSpace(name);
    if (schema !== undefined) checkArgument('schema', schema, schemaRule);
    const values = new Values(schema, `a value of the map ${JSON.stringify(name)}`);
    const own = { space, values };
    const { peek, watch, ...reads } = this.#readers(own);
    const map = { peek, watch, ...this.#client.forProgram({ ...reads, ...this.#writers(own) }) };
    this.#spaces.set(map, own);
    return map;
  }

  async transaction<Result>(
    work: (tx: Transaction) => Result,
    options: WaitOptions | undefined,
  ): Promise<Awaited<Result>> {
    checkArgument('work', work, option.callback);
    const spaceOf = (map: unknown): MapSpace =>
      this.#spaces.get(map as object) ?? refuseOption('tx takes a result of store.map first');
    const around = this.#nesting.attempts();
    return runTransaction(
      this.#client,
      async (attempt) => {
        const result = await this.#nesting.call(attempt, work, attempt.transaction(spaceOf));
        for (const key of attempt.writes.keys()) checkWrite(key, around);
        return result;
      },
      this.#client.deadline(checked(options, WAIT_RULES)),
    ) as Promise<Awaited<Result>>;
  }

  #readers(map: MapSpace): Pick<StoreMap, 'get' | 'peek' | 'ttl' | 'list' | 'watch'> {
    const client = this.#client;
    const { copy } = client;
    const { space, values } = map;
    return {
      get: async (key, options) => {
        const row = await this.#read(space + checkedKey(key), checked(options, WAIT_RULES));
        return values.output(row?.value);
      },
      peek: (key) =>
        values.output(living(copy.state.rows.get(space + checkedKey(key)), copy.nowMs())?.value),
      ttl: async (key, options) => {
        const row = await this.#read(space + checkedKey(key), checked(options, WAIT_RULES));
        return row && Math.max(0, (row.endsAt ?? Infinity) - copy.nowMs());
      },
      list: async (options) =>
        client.readPage(space, checked(options, LIST_RULES), ({ key, value }) => [
          key.slice(space.length),
          values.output(value),
        ]),
      watch: (listener, options) => {
        checkArgument('listener', listener, option.callback);
        const { prefix = '', onGap } = checked(options, WATCH_RULES);
        return this.#watches.add({ map, prefix: space + prefix, listener, onGap });
      },
    };
  }

  #writers(map: MapSpace): Pick<StoreMap, 'set' | 'delete' | 'increment' | 'update' | 'clear'> {
    return {
      set: async (key, value, options) => {
        const given = checked(options, SET_RULES);
        const { ifAbsent = false, ifPresent = false } = given;
        if (ifAbsent && ifPresent) refuseOption('ifAbsent and ifPresent exclude each other');
        const ttlMs = ttlOf(given.ttlMs, NO_EXPIRY);
        const set = ['set', 0, this.#target(map, key), encodeForMap(map, value), ttlMs] as const;
        return (await this.#write(ifAbsent || ifPresent ? [...set, ifPresent] : set, given)) === 1;
      },
      delete: async (key, options) =>
        (await this.#write(['delete', 0, this.#target(map, key)], checked(options, WAIT_RULES))) ===
        1,
      increment: async (key, options) =>
        this.#increment(map, this.#target(map, key), checked(options, INCREMENT_RULES)),
      update: async (key, change, options) => {
        checkArgument('change', change, option.callback);
        const given = checked(options, UPDATE_RULES);
        const update = { map, change, ttlMs: ttlOf(given.ttlMs, KEEP_EXPIRY) };
        return this.#update(this.#target(map, key), update, given) as never;
      },
      clear: async (options) => this.#clear(map, checked(options, CLEAR_RULES)),
    };
  }

  #target({ space }: MapSpace, key: StoreKey): string {
    const target = space + checkedKey(key);
    checkWrite(target, this.#nesting.attempts());
    return target;
  }

  #read(key: string, options: WaitOptions): Promise<Row | undefined> {
    const client = this.#client;
    const earlier = this.#earlierWrites(key);
    if (earlier === undefined) return client.readRow(key, options);
    const deadline = client.deadline(options);
    return this.#awaitWrites(earlier, deadline).then(() => client.readRow(key, deadline.rest));
  }

  async #update(key: string, update: Update, options: WaitOptions): Promise<unknown> {
    const deadline = this.#client.deadline(options);
    const earlier = sharesCommit(update, deadline)
      ? this.#plainWrites.endOf(key)
      : this.#earlierWrites(key);
    if (earlier !== undefined) await this.#awaitWrites(earlier, deadline);
    return this.#updates.run(key, update, deadline);
  }

  /** Programs that come from Redis do not await every write, since its connection keeps their order. */
  #earlierWrites(key: string): Promise<unknown> | undefined {
    const plain = this.#plainWrites.endOf(key);
    const increment = this.#schemaIncrements.endOf(key);
    return plain && increment ? Promise.all([plain, increment]) : (plain ?? increment);
  }

  /** @throws ClusterError TIMEOUT, ABORTED */
  async #awaitWrites(writes: Promise<unknown>, deadline: Deadline): Promise<void> {
    // The writes may be waiting for the very transaction whose function makes this call. That also
    // holds for other keys than its own, since two transactions can read each other's keys.
    if (this.#nesting.attempts().some(({ hasReservations }) => hasReservations)) return;
    await deadline.awaitEnd(writes);
    deadline.check(
      'the call has not begun',
      this.#client.problem() ?? 'an earlier write of this process to its key has no answer',
    );
  }

  async #clear(
    { space }: MapSpace,
    { prefix, ...limits }: Pick<ListOptions, 'prefix'> & WaitOptions,
  ): Promise<void> {
    const client = this.#client;
    let after: string | undefined;
    try {
      for (;;) {
        const page = { prefix, after, limit: CLEARED_COUNT, ...limits };
        const keys = await client.readPage(space, page, ({ key }) => key);
        if (keys.length === 0) return;
        const work = (attempt: Attempt): void => {
          for (const key of keys) attempt.put(key, null, NO_EXPIRY);
        };
        await runTransaction(client, work, client.deadline(limits));
        after = keys.at(-1)?.slice(space.length);
      }
    } catch (cause) {
      if (after === undefined || !isClusterError(cause)) throw cause;
      throw new ClusterError(cause.code, cause.detail, { mayHaveRun: true, cause });
    }
  }

  #increment(map: MapSpace, key: string, options: IncrementOptions): Promise<number> {
    const { by = 1 } = options;
    const ttlMs = ttlOf(options.ttlMs, NO_EXPIRY);
    if (!map.values.hasSchema) return this.#write(['increment', 0, key, by, ttlMs], options);
    // Only the caller has the schema, which must check the sum.
    const change = (value: unknown = 0): number => {
      const sum = typeof value === 'number' ? value + by : Number.NaN;
      const isSafe = Math.abs(sum) <= Number.MAX_SAFE_INTEGER;
      return this.#client.numberOf(isSafe ? sum : { refusal: 'no-number' });
    };
    const update = { map, change, ttlMs: KEEP_EXPIRY, firstTtlMs: ttlMs };
    const sum = this.#update(key, update, options);
    return this.#schemaIncrements.add(key, sum as Promise<number>);
  }

  #write(operation: KeyOperation, options: WaitOptions): Promise<number> {
    return this.#plainWrites.add(operation[2], this.#send(operation, options));
  }

  /** Sends a write again while an older transaction has reserved its key. */
  async #send(first: KeyOperation, options: WaitOptions): Promise<number> {
    const client = this.#client;
    const deadline = client.deadline(options);
    for (let operation = first; ; ) {
      const { outcome, revision } = await client.sender.send(operation, deadline.rest);
      if (typeof outcome === 'number' || outcome.refusal !== 'conflict')
        return client.numberOf(outcome);
      operation = [first[0], outcome.ticket, ...first.slice(2)] as unknown as KeyOperation;
      await client.giveWay(outcome, revision, deadline);
    }
  }
}
