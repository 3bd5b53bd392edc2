// A storage adapter for Keyv 4, 5 and 6, and so for cache-manager.

import { EventEmitter } from 'node:events';
import { type OptionRules, option } from '@konsul/runtime/internal';
import { isClusterError, reasonOf, refuseOption } from '../errors.js';
import { checked } from '../options.js';
import { type AdapterTimeout, limitsOf, logOf, timeoutRule } from '../store/adapter-parts.js';
import { checkStore, DURATION_MS_MAX } from '../store/api/limits.js';
import type { MapCalls, ReadOptions, StoreCalls } from '../store/api/store.js';
import { spaceOf } from '../store/core/keys.js';
import type { WaitOptions } from '../wait-options.js';
import { originalOf, shortFormOf } from './stored-text.js';

const PAGE_LENGTH = 200;

/** The options of {@link keyvStore}. */
export interface KeyvStoreOptions extends AdapterTimeout {
  /** The name of the map. Default `keyv`. Required with `bytesMax: Infinity`. */
  readonly name?: string | undefined;
  /**
   * The memory of the map, at which it evicts the keys that expire first. All adapters with one `name`
   * share that room. With `Infinity` no key is evicted, and the map can fill the store.
   */
  readonly bytesMax: number | string;
  /**
   * `get` and `has` read this member's copy, so a change by another process may take this long to show.
   * Default 0.
   */
  readonly maxAgeMs?: number | string | undefined;
}

const NO_BOUND =
  'keyvStore needs the option bytesMax. For a cache, add bytesMax: 64 * 2 ** 20, at which it evicts keys. ' +
  'If no key may be evicted, add bytesMax: Infinity and a name; the map can then fill the store, which refuses all new data';

const NO_NAME =
  "keyvStore with bytesMax: Infinity needs a name, since caches evict keys from the default map. Add one, such as name: 'settings'. " +
  "If the keys are in the default map already, add name: 'keyv', and give every cache another name";

const RULES: OptionRules<Partial<KeyvStoreOptions>> = {
  required: {},
  optional: {
    name: option.text,
    bytesMax: option.anything,
    maxAgeMs: option.integer(0, DURATION_MS_MAX),
    timeoutMs: timeoutRule,
  },
};

/** The surroundings of a {@link KeyvStore}. */
export interface KeyvStoreParts {
  readonly limits?: WaitOptions;
  readonly maxAgeMs?: number;
  /** Gets the reason why a value was not stored. */
  readonly onFailure?: (error: unknown) => void;
}

/**
 * The methods that Keyv calls. Keyv 6 leaves namespaces to an adapter only if it has all of them, as
 * async functions, and then passes durations as Keyv 5 does.
 */
export class KeyvStore extends EventEmitter {
  /** Keyv sets it, so each instance of Keyv needs an adapter of its own. */
  namespace: string | undefined = undefined;
  /** Keyv 4 and 5 offer `iterator` only for the dialects that they know. */
  readonly opts: Record<string, unknown> = { dialect: 'sqlite', url: '' };
  readonly #map: MapCalls;
  readonly #parts: KeyvStoreParts;
  readonly #limits: WaitOptions;
  readonly #reading: ReadOptions;
  /** The newest open `set` of each key. */
  readonly #writes = new Map<string, Promise<boolean>>();

  /** Use {@link keyvStore}. */
  constructor(map: MapCalls, parts: KeyvStoreParts = {}) {
    super();
    this.#map = map;
    this.#parts = parts;
    this.#limits = parts.limits ?? {};
    this.#reading = { maxAgeMs: parts.maxAgeMs, ...this.#limits };
  }

  async get<Value>(key: string): Promise<Value | undefined> {
    return originalOf(await this.#map.get(this.#prefix + key, this.#reading)) as Value | undefined;
  }

  async getMany<Value>(keys: readonly string[]): Promise<(Value | undefined)[]> {
    return Promise.all(keys.map((key) => this.get<Value>(key)));
  }

  async has(key: string): Promise<boolean> {
    return (await this.#map.ttl(this.#prefix + key, this.#reading)) !== undefined;
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.has(key)));
  }

  /** If the store refuses the value, the key loses its old one, which is outdated. */
  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    const own = this.#prefix + key;
    // Keyv 5 takes 0 for no expiry, and a negative time for one that has passed.
    const options = { ttlMs: ttlMs ? Math.max(1, ttlMs) : undefined, ...this.#limits };
    const write = this.#map.set(
      own,
      typeof value === 'string' ? shortFormOf(value) : value,
      options,
    );
    this.#writes.set(own, write);
    try {
      return await write;
    } catch (error) {
      this.#parts.onFailure?.(error);
      // A delete would undo a later write, and after a timeout it would only double the wait.
      if (this.#writes.get(own) === write && !isClusterError(error, 'TIMEOUT'))
        await this.#map.delete(own, this.#limits).catch(() => undefined);
      throw error;
    } finally {
      if (this.#writes.get(own) === write) this.#writes.delete(own);
    }
  }

  async setMany(entries: readonly { key: string; value: unknown; ttl?: number }[]): Promise<never> {
    // The types of Keyv 5 say void, but both versions pass the list on.
    return Promise.all(entries.map(({ key, value, ttl }) => this.set(key, value, ttl))) as never;
  }

  async delete(key: string): Promise<boolean> {
    return this.#map.delete(this.#prefix + key, this.#limits);
  }

  /** Keyv 5 wants one flag, and Keyv 6 one for each key. So this gives one flag if all results are equal, and else their list. */
  async deleteMany(keys: readonly string[]): Promise<boolean> {
    const results = await Promise.all(keys.map((key) => this.delete(key)));
    return new Set(results).size > 1 ? (results as never) : results[0] === true;
  }

  async clear(): Promise<void> {
    await this.#map.clear({ prefix: this.#prefix, ...this.#limits });
  }

  async *iterator<Value>(): AsyncGenerator<[key: string, value: Awaited<Value>], void> {
    const prefix = this.#prefix;
    for (let after: string | undefined; ;) {
      const page = await this.#map.list({ prefix, after, limit: PAGE_LENGTH, ...this.#limits });
      for (const [key, value] of page)
        yield [key.slice(prefix.length), originalOf(value) as Awaited<Value>];
      if (page.length < PAGE_LENGTH) return;
      after = page.at(-1)?.[0];
    }
  }

  get #prefix(): string {
    return spaceOf(this.namespace ?? '');
  }
}

/**
 * Makes the `store` option of Keyv.
 *
 * @example
 * ```ts
 * const cache = new Keyv({ store: keyvStore(store, { bytesMax: 64 * 2 ** 20 }), ttl: 60_000 });
 * ```
 */
export function keyvStore(store: StoreCalls, options: KeyvStoreOptions): KeyvStore {
  checkStore(store);
  const given = checked(options, RULES);
  const { name = 'keyv', bytesMax } = given;
  if (String(bytesMax ?? '').trim() === '') refuseOption(NO_BOUND);
  const isUnbounded = Number(bytesMax) === Infinity;
  if (isUnbounded && given.name === undefined) refuseOption(NO_NAME);
  const bound = isUnbounded ? {} : { bytesMax };
  const log = logOf(store);
  return new KeyvStore(store.map(name, bound), {
    limits: limitsOf(given),
    maxAgeMs: Number(given.maxAgeMs ?? 0),
    // Keyv hides errors from a program that has no listener for them.
    onFailure: (error) =>
      log.warn('set', 'a value could not be cached', { map: name, reason: reasonOf(error) }),
  });
}
