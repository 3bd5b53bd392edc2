import { rateLimitStore } from '../../src/rate-limit/index.js';

/** The end of a window is a date of the real clock. */
export const REAL_DATES = { world: { trapsAmbient: false } };

/** A limiter, and a direct read of the count that it has written. */
export function limiterOn(store, { windowMs = 60_000, ...options }) {
  const limits = rateLimitStore(store, { name: 'limits', ...options });
  limits.init({ windowMs });
  const hit = async (key = 'a') => (await limits.increment(key)).totalHits;
  return {
    limits,
    hit,
    hits: (count, key?) => Promise.all(Array.from({ length: count }, () => hit(key))),
    written: (key = 'a') => store.map('limits').get(`${windowMs} ${key}`),
  };
}
