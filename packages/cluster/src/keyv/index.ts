// A storage adapter for Keyv 5 and 6, and so for cache-manager.

import { EventEmitter } from 'node:events';
import { type OptionRules, option } from '@konsul/runtime';
import { checked } from '../options.js';
import { spaceOf } from '../store/core/keys.js';
import { checkStore } from '../store/limits.js';
import type { Store, StoreMap } from '../store/store.js';

const PAGE_LENGTH = 200;

/** The options of {@link keyvStore}. */
export interface KeyvStoreOptions {
  /** The name of the map. Default `keyv`. */
  readonly name?: string | undefined;
}

const RULES: OptionRules<KeyvStoreOptions> = { required: {}, optional: { name: option.text } };

/**
 * The methods that Keyv calls. Keyv 6 leaves namespaces to an adapter only if it has all of them, as
 * async functions, and then passes durations as Keyv 5 does.
 */
export class KeyvStore extends EventEmitter {
  /** Keyv sets it, so each instance of Keyv needs an adapter of its own. */
  namespace: string | undefined = undefined;
  /** Keyv 5 offers `iterator` only for the dialects that it knows. */
  readonly opts: Record<string, unknown> = { dialect: 'etcd', url: '' };
  readonly #map: StoreMap;

  /** Use {@link keyvStore}. */
  constructor(map: StoreMap) {
    super();
    this.#map = map;
  }

  async get<Value>(key: string): Promise<Value | undefined> {
    return (await this.#map.get(this.#prefix + key)) as Value | undefined;
  }

  async getMany<Value>(keys: readonly string[]): Promise<(Value | undefined)[]> {
    return Promise.all(keys.map((key) => this.get<Value>(key)));
  }

  async has(key: string): Promise<boolean> {
    return (await this.#map.ttl(this.#prefix + key)) !== undefined;
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return Promise.all(keys.map((key) => this.has(key)));
  }

  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    // Keyv 5 takes 0 for no expiry, and a negative time for one that has passed.
    return this.#map.set(this.#prefix + key, value, {
      ttlMs: ttlMs ? Math.max(1, ttlMs) : undefined,
    });
  }

  async setMany(entries: readonly { key: string; value: unknown; ttl?: number }[]): Promise<never> {
    // The types of Keyv 5 say void, but both versions pass the list on.
    return Promise.all(entries.map(({ key, value, ttl }) => this.set(key, value, ttl))) as never;
  }

  async delete(key: string): Promise<boolean> {
    return this.#map.delete(this.#prefix + key);
  }

  /** Keyv 5 wants one flag, and Keyv 6 one for each key. So this gives one flag if all results are equal, and else their list. */
  async deleteMany(keys: readonly string[]): Promise<boolean> {
    const results = await Promise.all(keys.map((key) => this.delete(key)));
    return new Set(results).size > 1 ? (results as never) : results[0] === true;
  }

  async clear(): Promise<void> {
    await this.#map.clear({ prefix: this.#prefix });
  }

  async *iterator<Value>(): AsyncGenerator<[key: string, value: Awaited<Value>], void> {
    const prefix = this.#prefix;
    for (let after: string | undefined; ; ) {
      const page = await this.#map.list({ prefix, after, limit: PAGE_LENGTH });
      for (const [key, value] of page) yield [key.slice(prefix.length), value as Awaited<Value>];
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
 * const cache = new Keyv({ store: keyvStore(store), ttl: 60_000 });
 * ```
 */
export function keyvStore(store: Store, options?: KeyvStoreOptions): KeyvStore {
  checkStore(store);
  return new KeyvStore(store.map(checked(options, RULES).name ?? 'keyv'));
}
