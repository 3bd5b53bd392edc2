// The counters of express-rate-limit in the store.

import { describeValue, type OptionRules, option, systemClock } from '@konsul/runtime';
import { reasonOf, refuseOption } from '../errors.js';
import { checked } from '../options.js';
import { type AdapterTimeout, limitsOf, logOf, timeoutRule } from '../store/adapter-parts.js';
import { Deadline } from '../store/deadline.js';
import { checkStore } from '../store/limits.js';
import type { StoreCalls } from '../store/store.js';

/** The options of {@link rateLimitStore}. */
export interface RateLimitStoreOptions extends AdapterTimeout {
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
  init(options: { readonly windowMs: number | string }): void;
  get(key: string): Promise<Hits | undefined>;
  increment(key: string): Promise<Hits>;
  /** Logs a failure, and does not reject: the response has been sent by then. */
  decrement(key: string): Promise<void>;
  resetKey(key: string): Promise<void>;
  resetAll(): Promise<void>;
}

const RULES: OptionRules<RateLimitStoreOptions> = {
  required: {},
  optional: { name: option.text, timeoutMs: timeoutRule },
};

/**
 * Makes the `store` option of express-rate-limit. A client's window begins with its first request.
 *
 * @example
 * ```ts
 * app.use(rateLimit({ windowMs: 60_000, limit: 100, store: rateLimitStore(store) }));
 * ```
 */
export function rateLimitStore(store: StoreCalls, options?: RateLimitStoreOptions): RateLimitStore {
  checkStore(store);
  const given = checked(options, RULES);
  const { name = 'limits' } = given;
  const limits = limitsOf(given);
  const counts = store.map<number>(name);
  const log = logOf(store);
  // Version 8 only logs an error of `init` and goes on, so each call checks the window again.
  let givenWindow: unknown = 60_000;
  const keyOf = (key: string): string => `${windowMsOf(givenWindow)} ${key}`;
  const hitsOf = (totalHits: number, leftMs = 0): Hits => ({
    totalHits,
    resetTime: new Date(systemClock.wallMs() + leftMs),
  });
  const adapter: RateLimitStore = {
    prefix: name,
    init(settings) {
      givenWindow = settings.windowMs;
      adapter.prefix = `${name} ${keyOf('')}`;
    },
    async get(key) {
      const own = keyOf(key);
      const [count, leftMs] = await Promise.all([counts.get(own, limits), counts.ttl(own, limits)]);
      return count === undefined ? undefined : hitsOf(count, leftMs);
    },
    async increment(key) {
      const ttlMs = windowMsOf(givenWindow);
      const deadline = new Deadline(systemClock, limits);
      const count = await counts.increment(keyOf(key), { ttlMs, ...limits });
      return hitsOf(count, count === 1 ? ttlMs : await counts.ttl(keyOf(key), deadline.rest));
    },
    async decrement(key) {
      try {
        // A count of -1 would give a free request, and with 0 a count of 1 would begin no window.
        await counts.update(keyOf(key), (count = 0) => (count > 1 ? count - 1 : undefined), limits);
      } catch (error) {
        // Versions 6 and 7 do not catch the error, so it would end the process.
        const fields = { map: name, reason: reasonOf(error) };
        log.warn('decrement', 'a rate limit could not take back a request', fields);
      }
    },
    async resetKey(key) {
      await counts.delete(keyOf(key), limits);
    },
    resetAll: async () => counts.clear({ prefix: keyOf(''), ...limits }),
  };
  return Object.assign(adapter, { incr: refuseOldVersion });
}

/** The window often comes from the environment, as a text. */
function windowMsOf(given: unknown): number {
  const windowMs = typeof given === 'string' ? Number(given) : given;
  if (typeof windowMs === 'number' && windowMs > 0) return windowMs;
  return refuseOption(
    `windowMs of rateLimit must be a number of milliseconds above 0; it is ${describeValue(given)}`,
  );
}

/** Only versions before 6 call `incr`. They do not tell a store their window. */
function refuseOldVersion(): never {
  return refuseOption(
    'rateLimitStore needs express-rate-limit 6 or newer; an older one is installed',
  );
}
