import { promisify } from 'node:util';
import express from 'express';
import session from 'express-session';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type SessionStore, sessionStore } from '../../src/session/index.js';
import { HOUR_MS, newName, privateStore, serve } from './private-store.js';

const { store, warnings } = await privateStore();

const promised = (adapter: SessionStore) => ({
  get: promisify(adapter.get),
  set: promisify<string, object, unknown>(adapter.set),
  touch: promisify<string, object, unknown>(adapter.touch),
  destroy: promisify(adapter.destroy),
  compareAndSet: promisify(adapter.compareAndSet),
  clear: promisify(adapter.clear),
  all: promisify(adapter.all),
  ids: promisify(adapter.ids),
  length: promisify(adapter.length),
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

test('sessions come back as JSON gives them, and live as long as their cookie', async () => {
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

test('sessions that are fresh and unchanged cause no write', async () => {
  const { get, set, touch, compareAndSet } = open();
  await set('a', sessionAt(0));
  await get('a');
  await touch('a', sessionAt(1000));
  await compareAndSet('a', 'first', sessionAt(2000));
  expect(await get('a')).toEqual(sessionAt(0));
});

test('sessions are renewed by touch, which keeps newer data and undoes no logout', async () => {
  const { map, get, set, touch, destroy } = open();
  await set('a', sessionAt(0, 'newer'));
  await touch('a', sessionAt(HOUR_MS, 'older'));
  expect(await get('a')).toEqual(sessionAt(HOUR_MS, 'newer'));
  expect(await map.ttl('a')).toBeGreaterThan(HOUR_MS);
  await destroy('a');
  await touch('a', sessionAt(2 * HOUR_MS));
  expect(await get('a')).toBeNull();
});

test('sessions are replaced by compareAndSet only in their own generation', async () => {
  const { map, get, set, destroy, compareAndSet } = open();
  await set('a', sessionAt(0));
  for (const next of [sessionAt(1000, 'bob'), sessionAt(HOUR_MS, 'bob')]) {
    await compareAndSet('a', 'first', next);
    expect(await get('a')).toEqual(next);
  }
  expect(await map.ttl('a')).toBeGreaterThan(HOUR_MS);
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
  expect([await get('a'), warnings]).toEqual([null, []]);
});

test('sessions of express-session name the missing option Store at the start', () => {
  const options = { secret: 'secret', resave: false, saveUninitialized: false };
  // @ts-expect-error: the type checker asks for the option, too
  expect(() => session({ ...options, store: sessionStore(store) })).toThrow(
    'sessionStore(store, { Store: session.Store })',
  );
});

test("sessions pass the store's errors to the callback", async () => {
  const saved = open().set('a', { text: 'x'.repeat(2 ** 20) });
  await expect(saved).rejects.toMatchObject({ code: 'TOO_LARGE' });
});

/** Moves the wall clock and not the store's time, as a downtime does. */
function skipWallMs(byMs: number) {
  const now = Date.now;
  const spy = vi.spyOn(Date, 'now').mockImplementation(() => now() + byMs);
  onTestFinished(() => spy.mockRestore());
}

test('a session whose end has passed is gone, although the store still has its key', async () => {
  const { map, get, set, touch, compareAndSet, ids } = open(HOUR_MS);
  await set('cookie', sessionAt(0));
  await set('no expiry', { cookie: { expires: null } });
  await set('longer', sessionAt(HOUR_MS));
  skipWallMs(HOUR_MS + 1);
  expect(await map.list()).toHaveLength(3);
  expect([await get('cookie'), await get('no expiry'), await ids()]).toEqual([
    null,
    null,
    ['longer'],
  ]);
  const renewed = sessionAt(2 * HOUR_MS);
  await expect(compareAndSet('cookie', 'first', renewed)).rejects.toMatchObject({ code: 'ENOENT' });
  await touch('cookie', renewed);
  expect(await get('cookie')).toBeNull();
});

test('an unchanged session is renewed after a minute, or a twentieth of a short life', async () => {
  for (const [lifeMs, freshMs, staleMs] of [
    [24 * HOUR_MS, 59_000, 61_000],
    [600_000, 25_000, 35_000],
  ]) {
    const { get, set, touch, compareAndSet } = open();
    const at = (laterMs) => sessionAt(lifeMs - HOUR_MS + laterMs);
    for (const renew of [(next) => touch('a', next), (next) => compareAndSet('a', 'first', next)]) {
      await set('a', at(0));
      await renew(at(freshMs));
      expect(await get('a')).toEqual(at(0));
      await renew(at(staleMs));
      expect(await get('a')).toEqual(at(staleMs));
    }
  }
});

test('an end that the program has chosen is saved, however little it moves', async () => {
  const { get, set, compareAndSet } = open();
  const endingAt = (laterMs) => ({ cookie: { expires: sessionAt(laterMs).cookie.expires } });
  await set('a', endingAt(0));
  await compareAndSet('a', 'a', endingAt(-1_000));
  expect(await get('a')).toEqual(endingAt(-1_000));
});

test('all, ids and length cover every page of sessions', async () => {
  const { set, all, ids, length } = open();
  expect([await all(), await ids(), await length()]).toEqual([[], [], 0]);
  const names = Array.from({ length: 401 }, (_, at) => `id ${at}`).sort();
  await Promise.all(names.map((id) => set(id, { user: id.slice(3) })));
  expect([await ids(), await length()]).toEqual([names, 401]);
  expect(await all()).toEqual(names.map((id) => ({ id, user: id.slice(3) })));
});

test('express-session signs a user in and out, and a login that is not saved is logged', async () => {
  const name = newName();
  const adapter = sessionStore(store, { name, Store: session.Store });
  const request = await serve(
    express()
      .use(session({ secret: 'secret', resave: false, saveUninitialized: false, store: adapter }))
      .get('/login/:length', (req, res) => {
        req.session.user = 'a'.repeat(Number(req.params.length));
        res.end();
      })
      .get('/logout', (req, res) => req.session.destroy(() => res.end()))
      .get('/me', (req, res) => res.end(req.session.user))
      .use((_error, _req, res, _next) => res.end()),
  );
  const headers = { cookie: (await request('/login/3')).headers.get('set-cookie') };
  const me = async () => (await request('/me', { headers })).text();
  expect(await me()).toBe('aaa');
  await request('/logout', { headers });
  expect([await me(), warnings]).toEqual(['', []]);
  await (await request(`/login/${2 ** 20}`)).text();
  expect(warnings).toEqual([
    {
      message: 'a session could not be saved',
      map: name,
      reason: expect.stringContaining('1048576'),
    },
  ]);
});
