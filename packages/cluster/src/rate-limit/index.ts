// The counters of express-rate-limit in the store.

import { type OptionRules, option, systemClock } from '@konsul/runtime';
import { checked } from '../options.js';
import { checkStore } from '../store/limits.js';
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
  checkStore(store);
  const { name = 'limits' } = checked(options, RULES);
  const counts = store.map<number>(name);
  let windowMs = 60_000;
  const keyOf = (key: string): string => `${windowMs} ${key}`;
  const hitsOf = (totalHits: number, leftMs = 0): Hits => ({
    totalHits,
    resetTime: new Date(systemClock.wallMs() + leftMs),
  });
  const limits: RateLimitStore = {
    prefix: name,
    init(settings) {
      windowMs = settings.windowMs;
      limits.prefix = `${name} ${windowMs} `;
    },
    async get(key) {
      const [count, leftMs] = await Promise.all([counts.get(keyOf(key)), counts.ttl(keyOf(key))]);
      return count === undefined ? undefined : hitsOf(count, leftMs);
    },
    async increment(key) {
      const count = await counts.increment(keyOf(key), { ttlMs: windowMs });
      return hitsOf(count, count === 1 ? windowMs : await counts.ttl(keyOf(key)));
    },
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
