import { once } from 'node:events';
import { promisify } from 'node:util';
import { type Cluster, type Store, startPrivateCluster } from '@konsul/cluster';
import { keyvStore } from '@konsul/cluster/keyv';
import { rateLimitStore } from '@konsul/cluster/rate-limit';
import { type SessionStore, sessionStore } from '@konsul/cluster/session';
import express from 'express';
import { rateLimit } from 'express-rate-limit';
import session from 'express-session';
import Keyv5 from 'keyv';
import Keyv6 from 'keyv-6';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { freePort } from '../test-support/free-port.js';

const HOUR_MS = 3_600_000;

let cluster: Cluster;
let store: Store;
beforeAll(async () => {
  cluster = await startPrivateCluster();
  store = await cluster.openStore({ directory: 'data', expect: 3 });
});
afterAll(() => cluster.close());

/** Each test has a map of its own. */
const newName = () => crypto.randomUUID();

describe('sessions', () => {
  const promised = (adapter: SessionStore) => ({
    get: promisify(adapter.get),
    set: promisify<string, object, unknown>(adapter.set),
    touch: promisify<string, object, unknown>(adapter.touch),
    destroy: promisify(adapter.destroy),
    compareAndSet: promisify(adapter.compareAndSet),
    clear: promisify(adapter.clear),
  });
  function open(ttlMs?: number) {
    const name = newName();
    return { map: store.map(name), ...promised(sessionStore(store, { name, ttlMs })) };
  }
  const startMs = Date.now();
  /** The session as a request saves it `laterMs` after the first one. */
  const sessionAt = (laterMs: number, user = 'ann', generation = 'first') => ({
    user,
    cookie: {
      originalMaxAge: HOUR_MS,
      expires: new Date(startMs + HOUR_MS + laterMs).toISOString(),
    },
    __fastifySessionMetadata: { generation },
  });

  test('come back as JSON gives them, and live as long as their cookie', async () => {
    const { map, get, set, clear } = open(2 * HOUR_MS);
    expect(await get('a')).toBeNull();
    await set('a', { ...sessionAt(0), since: new Date(0), save: () => 1 });
    expect(await get('a')).toEqual({ ...sessionAt(0), since: '1970-01-01T00:00:00.000Z' });
    await set('b', { cookie: { expires: null } });
    const hoursOf = async (id: string) => Math.round(Number(await map.ttl(id)) / HOUR_MS);
    expect([await hoursOf('a'), await hoursOf('b')]).toEqual([1, 2]);
    await set('c', sessionAt(-2 * HOUR_MS));
    await expect.poll(() => get('c')).toBeNull();
    await clear();
    expect(await map.list()).toEqual([]);
  });

  test('that are fresh and unchanged cause no write', async () => {
    const { get, set, touch, compareAndSet } = open();
    await set('a', sessionAt(0));
    await get('a');
    await touch('a', sessionAt(1000));
    await compareAndSet('a', 'first', sessionAt(2000));
    expect(await get('a')).toEqual(sessionAt(0));
  });

  test('are renewed by touch, which keeps newer data and undoes no logout', async () => {
    const { map, get, set, touch, destroy } = open();
    await set('a', sessionAt(0, 'newer'));
    await touch('a', sessionAt(HOUR_MS, 'older'));
    expect(await get('a')).toEqual(sessionAt(HOUR_MS, 'newer'));
    expect(await map.ttl('a')).toBeGreaterThan(HOUR_MS);
    await destroy('a');
    await touch('a', sessionAt(2 * HOUR_MS));
    expect(await get('a')).toBeNull();
  });

  test('are replaced by compareAndSet only in their own generation', async () => {
    const { get, set, destroy, compareAndSet } = open();
    await set('a', sessionAt(0));
    for (const next of [sessionAt(1000, 'bob'), sessionAt(HOUR_MS, 'bob')]) {
      await compareAndSet('a', 'first', next);
      expect(await get('a')).toEqual(next);
    }
    const rivals = ['second', 'third'].map((generation) => sessionAt(0, 'bob', generation));
    const ends = await Promise.allSettled(rivals.map((one) => compareAndSet('a', 'first', one)));
    const refusals = ends.filter(({ status }) => status === 'rejected');
    expect(refusals).toMatchObject([{ reason: { code: 'ENOENT' } }]);
    const winner = rivals[ends.findIndex(({ status }) => status === 'fulfilled')];
    expect(await get('a')).toEqual(winner);
    await destroy('a');
    for (const generation of ['second', 'third'])
      await expect(compareAndSet('a', generation, sessionAt(0))).rejects.toMatchObject({
        code: 'ENOENT',
      });
    expect(await get('a')).toBeNull();
  });

  test('of express-session name the missing option Store at the start', () => {
    const options = { secret: 'secret', resave: false, saveUninitialized: false };
    // @ts-expect-error: the type checker asks for the option, too
    expect(() => session({ ...options, store: sessionStore(store) })).toThrow(
      'sessionStore(store, { Store: session.Store })',
    );
  });

  test("pass the store's errors to the callback", async () => {
    const saved = open().set('a', { text: 'x'.repeat(2 ** 20) });
    await expect(saved).rejects.toMatchObject({ code: 'TOO_LARGE' });
  });
});

describe.each([
  ['Keyv 5', Keyv5],
  // These tests use only the methods that both versions have.
  ['Keyv 6', Keyv6 as unknown as typeof Keyv5],
])('%s', (_, Keyv) => {
  const open = (name: string, namespace = 'own') =>
    new Keyv({ store: keyvStore(store, { name }), namespace });
  async function entriesOf(cache: Keyv5) {
    const entries: unknown[] = [];
    for await (const entry of cache.iterator?.(undefined) ?? []) entries.push(entry);
    return entries;
  }

  test('keeps, finds and deletes values, one by one and together', async () => {
    const cache = open(newName());
    const value = { bytes: Buffer.of(0, 255), list: [null, false] };
    expect(await cache.set('a', value)).toBe(true);
    const entries = ['b', 'c'].map((key) => ({ key, value: key }));
    expect(await cache.setMany(entries)).toEqual([true, true]);
    expect(await cache.getMany(['a', 'none', 'c'])).toEqual([value, undefined, 'c']);
    expect([await cache.delete('a'), await cache.delete('a')]).toEqual([true, false]);
    expect(await cache.hasMany(['a', 'b'])).toEqual([false, true]);
    expect(await cache.deleteMany(['b', 'c'])).toEqual(Keyv === Keyv5 ? true : [true, true]);
    expect(await entriesOf(cache)).toEqual([]);
  });

  test('iterates and clears only its namespace, over several pages', async () => {
    const name = newName();
    const [short, long] = [open(name, 'a'), open(name, 'ab')];
    const keys = Array.from({ length: 450 }, (_, at) => `b:${at}`).sort();
    await short.setMany(keys.map((key) => ({ key, value: 1 })));
    await long.set('0', 2);
    expect(await entriesOf(short)).toEqual(keys.map((key) => [key, 1]));
    await short.clear();
    expect([await entriesOf(short), await entriesOf(long)]).toEqual([[], [['0', 2]]]);
  });

  test('leaves the expiry to the store, which frees the memory', async () => {
    const name = newName();
    const [cache, map] = [open(name), store.map(name)];
    await cache.set('hour', 1, HOUR_MS);
    await cache.setMany([{ key: 'many', value: 1, ttl: 2 * HOUR_MS }]);
    await cache.set('never', 1, 0);
    await cache.set('short', 1, 20.5);
    const hoursOf = async ([key]: [string, unknown]) =>
      Math.round(Number(await map.ttl(key)) / HOUR_MS);
    await expect
      .poll(async () => Promise.all((await map.list()).map(hoursOf)))
      .toEqual([1, 2, Infinity]);
    expect(await cache.has('short')).toBe(false);
  });
});

describe('a rate limit', () => {
  function open(windowMs: number) {
    const limits = rateLimitStore(store, { name: newName() });
    limits.init({ windowMs });
    return { limits, hit: async (key: string) => (await limits.increment(key)).totalHits };
  }

  test('takes hits back, but not below zero, and forgets clients', async () => {
    const { limits, hit } = open(HOUR_MS);
    expect([await hit('a'), await hit('a'), await hit('b')]).toEqual([1, 2, 1]);
    await limits.decrement('a');
    const { totalHits, resetTime } = (await limits.get('a')) ?? {};
    expect([totalHits, Math.round((Number(resetTime) - Date.now()) / HOUR_MS)]).toEqual([1, 1]);
    await Promise.all([limits.decrement('a'), limits.decrement('a')]);
    expect([await limits.get('a'), await hit('a')]).toEqual([undefined, 1]);
    await limits.resetKey('a');
    expect([await hit('a'), await hit('b')]).toEqual([1, 2]);
    await limits.resetAll();
    expect([await hit('a'), await hit('b')]).toEqual([1, 1]);
  });

  test('begins a new window although hits keep coming', async () => {
    const { hit } = open(300);
    await hit('a');
    await expect.poll(() => hit('a'), { interval: 10 }).toBe(1);
  });

  test('counts apart from a limiter with another window or name', async () => {
    const limiter = (limit: number, windowMs: number, name?: string) =>
      rateLimit({ limit, windowMs, store: rateLimitStore(store, { name }) });
    const app = express()
      .use(limiter(6, HOUR_MS))
      .use('/window', limiter(2, 2 * HOUR_MS))
      .use('/name', limiter(1, HOUR_MS, 'logins'))
      .use((_, response) => response.end());
    const port = await freePort();
    const server = app.listen(port, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const statuses: number[] = [];
    for (const path of ['window', 'window', 'window', 'name', 'name', '', ''])
      statuses.push((await fetch(`http://127.0.0.1:${port}/${path}`)).status);
    expect(statuses).toEqual([200, 200, 429, 200, 429, 200, 429]);
  });
});
