// The counters of express-rate-limit in the store.

import { type OptionRules, option, systemClock } from '@konsul/runtime';
import { checkArgument, checked } from '../options.js';
import type { Store } from '../store/store.js';

/** The options of {@link rateLimitStore}. */
export interface RateLimitStoreOptions {
  /**
   * The name of the map. Limiters with one name and one `windowMs` share their counts, so give each
   * of those a name of its own. Default `limits`.
   */
  readonly name?: string | undefined;
}

/** The requests of one client in its present window. */
export interface Hits {
  readonly totalHits: number;
  readonly resetTime: Date;
}

/** The methods that express-rate-limit calls. */
export interface RateLimitStore {
  prefix: string;
  init(options: { readonly windowMs: number }): void;
  get(key: string): Promise<Hits | undefined>;
  increment(key: string): Promise<Hits>;
  decrement(key: string): Promise<void>;
  resetKey(key: string): Promise<void>;
  resetAll(): Promise<void>;
}

const RULES: OptionRules<RateLimitStoreOptions> = { required: {}, optional: { name: option.text } };

/**
 * Makes the `store` option of express-rate-limit. A client's window begins with its first request.
 *
 * @example
 * ```ts
 * app.use(rateLimit({ windowMs: 60_000, limit: 100, store: rateLimitStore(store) }));
 * ```
 */
export function rateLimitStore(store: Store, options?: RateLimitStoreOptions): RateLimitStore {
  checkArgument('store', store, option.methods<Store>('map'));
  const { name = 'limits' } = checked(options, RULES);
  const counts = store.map<number>(name);
  let windowMs = 60_000;
  const keyOf = (key: string): string => `${windowMs} ${key}`;
  /** The expiry is read beside the count, so it may be older than a window that has just begun. */
  const hitsOf = async (
    key: string,
    count: Promise<number | undefined>,
    firstHits?: number,
  ): Promise<Hits> => {
    const [totalHits = 0, leftMs] = await Promise.all([count, counts.ttl(keyOf(key))]);
    const resetMs = totalHits === firstHits ? windowMs : (leftMs ?? windowMs);
    return { totalHits, resetTime: new Date(systemClock.wallMs() + resetMs) };
  };
  const limits: RateLimitStore = {
    prefix: name,
    init(settings) {
      windowMs = settings.windowMs;
      limits.prefix = `${name} ${windowMs} `;
    },
    async get(key) {
      const hits = await hitsOf(key, counts.get(keyOf(key)));
      return hits.totalHits > 0 ? hits : undefined;
    },
    increment: (key) => hitsOf(key, counts.increment(keyOf(key), { ttlMs: windowMs }), 1),
    async decrement(key) {
      // A count of -1 would give a free request, and with 0 a count of 1 would begin no window.
      await counts.update(keyOf(key), (count = 0) => (count > 1 ? count - 1 : undefined));
    },
    async resetKey(key) {
      await counts.delete(keyOf(key));
    },
    resetAll: () => counts.clear({ prefix: keyOf('') }),
  };
  return limits;
}
