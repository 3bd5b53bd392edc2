// The counters of express-rate-limit in the store.

import { describeValue, type OptionRules, option, systemClock } from '@konsul/runtime/internal';
import { reasonOf, refuseOption } from '../errors.js';
import { checked } from '../options.js';
import { type AdapterTimeout, limitsOf, logOf, timeoutRule } from '../store/adapter-parts.js';
import { checkStore } from '../store/api/limits.js';
import type { MapCalls, StoreCalls } from '../store/api/store.js';
import { type Counter, countersIn } from '../store/maps/counters.js';
import { type Counts, ExactCounts } from './exact-counts.js';
import { WriteBehind } from './write-behind.js';

/** The options of {@link rateLimitStore}. */
export interface RateLimitStoreOptions extends AdapterTimeout {
  /**
   * The name of the map. Limiters with one name and one `windowMs` share their counts, so give each
   * limiter a name of its own, which is the same in all processes.
   */
  readonly name: string;
  /**
   * Each process answers up to this many requests of a client before it has written their count. So
   * in one window, a client can pass the limit by this number for each process that it reaches.
   * Default 0: counts are exact, and each request waits for a write.
   */
  readonly excessPerProcess?: number | string | undefined;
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

const NO_NAME =
  "rateLimitStore needs the option name, since limiters with one name and one window share their counts. Give each limiter its own, such as name: 'logins'";

const RULES: OptionRules<Partial<RateLimitStoreOptions>> = {
  required: {},
  optional: {
    name: option.text,
    excessPerProcess: option.integer(0, Number.MAX_SAFE_INTEGER),
    timeoutMs: timeoutRule,
  },
};

/**
 * Makes the `store` option of express-rate-limit. A client's window begins with its first request.
 *
 * @example
 * ```ts
 * app.use(rateLimit({ windowMs: 60_000, limit: 100, store: rateLimitStore(store, { name: 'api' }) }));
 * ```
 */
export function rateLimitStore(store: StoreCalls, options: RateLimitStoreOptions): RateLimitStore {
  checkStore(store);
  const given = checked(options, RULES);
  const name = given.name ?? refuseOption(NO_NAME);
  const log = logOf(store);
  const counts = countsOf(store.map<number>(name), given, (error) => {
    const fields = { map: name, reason: reasonOf(error) };
    log.warn('write', 'a rate limit could not write the count of answered requests', fields);
  });
  // Version 8 only logs an error of `init` and goes on, so each call checks the window again.
  let givenWindow: unknown = 60_000;
  const keyOf = (key: string): string => `${windowMsOf(givenWindow)} ${key}`;
  const hitsOf = ({ count, leftMs }: Counter): Hits => ({
    totalHits: count,
    resetTime: new Date(systemClock.wallMs() + leftMs),
  });
  const adapter: RateLimitStore = {
    prefix: name,
    init(settings) {
      givenWindow = settings.windowMs;
      adapter.prefix = `${name} ${keyOf('')}`;
    },
    async get(key) {
      const found = await counts.get(keyOf(key));
      return found && hitsOf(found);
    },
    increment: async (key) => hitsOf(await counts.hit(keyOf(key), windowMsOf(givenWindow))),
    async decrement(key) {
      try {
        await counts.takeBack(keyOf(key));
      } catch (error) {
        // Versions 6 and 7 do not catch the error, so it would end the process.
        const fields = { map: name, reason: reasonOf(error) };
        log.warn('decrement', 'a rate limit could not take back a request', fields);
      }
    },
    resetKey: async (key) => counts.reset(keyOf(key)),
    resetAll: async () => counts.resetAll(keyOf('')),
  };
  return Object.assign(adapter, { incr: refuseOldVersion });
}

function countsOf(
  map: MapCalls<number>,
  options: Partial<RateLimitStoreOptions>,
  onFailure: (error: unknown) => void,
): Counts {
  const limits = limitsOf(options);
  const excess = Number(options.excessPerProcess ?? 0);
  if (excess === 0) return new ExactCounts(map, limits);
  const counters =
    countersIn(map) ?? refuseOption('excessPerProcess needs a store of openStore or connectStore');
  return new WriteBehind({ map, counters, limits, excess, onFailure });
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
