import express from 'express';
import { rateLimit } from 'express-rate-limit';
import { rateLimit as rateLimit6 } from 'express-rate-limit-6';
import { expect, test } from 'vitest';
import { rateLimitStore } from '../../src/rate-limit/index.js';
import { HOUR_MS, newName, privateStore, serve } from './private-store.js';

const { store } = await privateStore();

function open(windowMs: number) {
  const limits = rateLimitStore(store, { name: newName() });
  limits.init({ windowMs });
  return { limits, hit: async (key: string) => (await limits.increment(key)).totalHits };
}

test('a rate limit takes hits back, but not below zero, and forgets clients', async () => {
  const { limits, hit } = open(HOUR_MS);
  expect([await hit('a'), await hit('a'), await hit('b')]).toEqual([1, 2, 1]);
  await limits.decrement('a');
  const { totalHits, resetTime } = (await limits.get('a')) ?? {};
  expect([totalHits, Math.round((Number(resetTime) - Date.now()) / HOUR_MS)]).toEqual([1, 1]);
  await Promise.all([limits.decrement('a'), limits.decrement('a')]);
  expect([await limits.get('a'), await hit('a')]).toEqual([undefined, 1]);
  await limits.decrement('a');
  expect([await limits.get('a'), await hit('a')]).toEqual([undefined, 1]);
  await limits.resetKey('a');
  expect([await hit('a'), await hit('b')]).toEqual([1, 2]);
  await limits.resetAll();
  expect([await hit('a'), await hit('b')]).toEqual([1, 1]);
});

test('a rate limit begins a new window although hits keep coming', async () => {
  const { hit } = open(300);
  await hit('a');
  await expect.poll(() => hit('a'), { interval: 10 }).toBe(1);
});

test('a rate limit counts apart from a limiter with another window or name', async () => {
  const limiter = (limit: number, windowMs: number, name = 'limits') =>
    rateLimit({ limit, windowMs, store: rateLimitStore(store, { name }) });
  const app = express()
    .use(limiter(6, HOUR_MS))
    .use('/window', limiter(2, 2 * HOUR_MS))
    .use('/name', limiter(1, HOUR_MS, 'logins'))
    .use((_, response) => response.end());
  const request = await serve(app);
  const statuses: number[] = [];
  for (const path of ['window', 'window', 'window', 'name', 'name', '', ''])
    statuses.push((await request(`/${path}`)).status);
  expect(statuses).toEqual([200, 200, 429, 200, 429, 200, 429]);
});

test.each([
  [6, rateLimit6],
  [8, rateLimit],
])('express-rate-limit %i takes its window as a text', async (_, limiter) => {
  const limits = rateLimitStore(store, { name: newName() });
  const request = await serve(
    express()
      .use(limiter({ max: 1, windowMs: '3600000', standardHeaders: true, store: limits }))
      .use((_, response) => response.end()),
  );
  for (const status of [200, 429]) {
    const response = await request('/');
    const hours = Math.round(Number(response.headers.get('ratelimit-reset')) / 3_600);
    expect([response.status, hours]).toEqual([status, 1]);
  }
});

test.each(['', '15m', 0, Number.NaN, null])(
  'a window of %j is refused by its name',
  async (windowMs) => {
    const limits = rateLimitStore(store, { name: 'limits' });
    const message = 'windowMs of rateLimit must be a number of milliseconds above 0';
    expect(() => limits.init({ windowMs })).toThrow(message);
    await expect(limits.increment('a')).rejects.toThrow(message);
  },
);

test('resetAll leaves the counts of another window', async () => {
  const name = newName();
  const [short, long] = [HOUR_MS, 10 * HOUR_MS].map((windowMs) => {
    const limits = rateLimitStore(store, { name });
    limits.init({ windowMs });
    return limits;
  });
  await Promise.all([short.increment('a'), long.increment('a')]);
  await short.resetAll();
  expect([await short.get('a'), await long.get('a')]).toMatchObject([undefined, { totalHits: 1 }]);
});

test('the method that only version 5 calls names the versions that work', () => {
  expect(() => rateLimitStore(store, { name: 'limits' }).incr('a')).toThrow(
    'express-rate-limit 6 or newer',
  );
});

test('a later hit learns the end of the running window', async () => {
  const name = newName();
  const limits = rateLimitStore(store, { name });
  limits.init({ windowMs: 10 * HOUR_MS });
  await store.map(name).set(`${10 * HOUR_MS} a`, 1, { ttlMs: HOUR_MS });
  const { totalHits, resetTime } = await limits.increment('a');
  expect([totalHits, Math.round((resetTime - Date.now()) / HOUR_MS)]).toEqual([2, 1]);
});

test.each([undefined, {}, { name: '' }])('name is required: %j', (options) => {
  expect(() => rateLimitStore(store, options)).toThrow(/name: 'logins'/);
});
