import { promisify } from 'node:util';
import { systemClock } from '@konsul/runtime';
import session from 'express-session';
import { expect, onTestFinished, test, vi } from 'vitest';
import { keyvStore } from '../../src/keyv/index.js';
import { sessionStore } from '../../src/session/index.js';
import { addClient } from '../store/simulated-clients.js';
import { loneStore, simulatedStore } from '../store/simulated-store.js';

const HOUR_MS = 3_600_000;
const NOW_MS = Date.now();
const endingIn = (leftMs, originalMaxAge = HOUR_MS, user = 'ann') => ({
  user,
  cookie: { originalMaxAge, expires: new Date(NOW_MS + leftMs).toISOString() },
});
const [OLD, RENEWED] = [endingIn(HOUR_MS / 2), endingIn(HOUR_MS)];
const WAYS = ['touch', 'set', 'compareAndSet'];

function stopClock() {
  for (const name of ['wallMs', 'nowMs'] as const) {
    const spy = vi.spyOn(systemClock, name).mockReturnValue(NOW_MS);
    onTestFinished(() => spy.mockRestore());
  }
}

async function open(options?) {
  stopClock();
  const { sim, store } = await loneStore(options);
  const adapterOf = (of) => {
    const adapter = sessionStore(of);
    return (method, ...args) =>
      sim.run(() =>
        promisify(adapter[method])(...(method === 'compareAndSet' ? ['a', 'a'] : ['a']), ...args),
      );
  };
  const [own, other] = [adapterOf(store), adapterOf(store)];
  await own('set', OLD);
  return { sim, store, own, other, adapterOf };
}

test.each(WAYS)('%s renews in the background, and undoes no logout or change', async (way) => {
  const { sim, own, other } = await open();
  const both = async () => [await own('get'), await other('get')];
  await own(way, RENEWED);
  expect(await both()).toEqual([RENEWED, OLD]);
  await sim.sleep(500);
  expect(await both()).toEqual([RENEWED, RENEWED]);
  for (const [caller, next] of [
    [own, null],
    [other, null],
    [other, endingIn(HOUR_MS / 2, HOUR_MS, 'bob')],
    [own, OLD],
  ]) {
    await own('set', OLD);
    await own(way, RENEWED);
    await (next === null ? caller('destroy') : caller('set', next));
    expect(await both()).toEqual([next, next]);
    await sim.sleep(500);
    expect(await both()).toEqual([next, next]);
  }
});

test.each(WAYS)(
  '%s waits for a new maxAge, a shorter life, the last minute, and in a client',
  async (way) => {
    const { sim, own, other, adapterOf } = await open();
    const client = adapterOf(await addClient(sim, 'script'));
    for (const [caller, before, next] of [
      [own, OLD, endingIn(2 * HOUR_MS, 2 * HOUR_MS)],
      [own, OLD, endingIn(HOUR_MS / 4)],
      [own, endingIn(59_000), RENEWED],
      [client, OLD, RENEWED],
    ]) {
      await own('destroy');
      await own('set', before);
      await caller(way, next);
      expect(await other('get')).toEqual(next);
    }
  },
);

test('a cookie that express-session has loaded and touched is renewed in the background', async () => {
  const { sim, own, other } = await open();
  const saved = { expires: new Date(OLD.cookie.expires), originalMaxAge: HOUR_MS };
  const cookie = Object.assign(new session.Cookie({ secure: true, sameSite: 'lax' }), saved);
  await own('set', { cookie, user: 'ann' });
  const loaded = new session.Store().createSession({}, await own('get'));
  const now = vi.spyOn(Date, 'now').mockReturnValue(NOW_MS);
  loaded.touch();
  now.mockRestore();
  await own('touch', loaded);
  expect(await other('get')).toMatchObject(OLD);
  await sim.sleep(500);
  expect(await other('get')).toMatchObject(RENEWED);
});

test('close writes the pending renewals', async () => {
  const { sim, own, adapterOf } = await open({ drainMs: 0 });
  await own('touch', RENEWED);
  await sim.close('n1');
  sim.world.restart('n1');
  await sim.untilStoreWorks();
  expect(await adapterOf(sim.at('n1').store)('get')).toEqual(RENEWED);
});

test('a renewal that fails is logged and forgotten', async () => {
  const { sim, store, adapterOf } = await open();
  const own = adapterOf({ ...store, transaction: () => Promise.reject(new Error('no majority')) });
  await own('touch', RENEWED);
  await sim.sleep(500);
  expect(sim.log.at(-1)).toMatchObject({
    message: 'a session could not be renewed',
    reason: 'no majority',
  });
  expect(await own('get')).toEqual(OLD);
});

test('sessions and Keyv work with a wrapper that has only map and transaction', async () => {
  const { sim, store, other, adapterOf } = await open();
  const wrapper = { map: store.map, transaction: store.transaction };
  await adapterOf(wrapper)('touch', RENEWED);
  expect(await other('get')).toEqual(RENEWED);
  const cache = keyvStore(wrapper, { name: 'keyv', bytesMax: Infinity });
  expect(await sim.run(() => cache.set('k', 'v').then(() => cache.get('k')))).toBe('v');
});

test('set replaces a change that its replica does not show yet', async () => {
  stopClock();
  const sim = await simulatedStore();
  const adapters = sim.stores().map((store) => sessionStore(store));
  await sim.run(async () => {
    for (const own of adapters)
      for (const other of adapters) {
        await promisify(own.set)('a', { user: 'ann' });
        await promisify(other.set)('a', { user: 'bob' });
        await promisify(own.set)('a', { user: 'ann' });
        expect(await promisify(other.get)('a')).toEqual({ user: 'ann' });
      }
  });
});

test('a set that only renews does not overtake the next call', async () => {
  const { sim, store, own } = await open();
  const adapter = sessionStore(store);
  const [set, destroy] = [promisify(adapter.set), promisify(adapter.destroy)];
  for (const next of [null, endingIn(HOUR_MS, HOUR_MS, 'bob')]) {
    await own('set', OLD);
    await sim.run(() => Promise.all([set('a', RENEWED), next ? set('a', next) : destroy('a')]));
    await sim.sleep(500);
    expect(await own('get')).toEqual(next);
  }
});

test('renewals are written outside the lock of the request that has begun them', async () => {
  const { sim, store, other } = await open();
  const touch = promisify(sessionStore(store).touch);
  const holding = store.lock('l', async (signal) => {
    const resume = sim.hangDisk('n1');
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
    await sim.pause(5_000).then(resume);
    await sim.pause(30_000);
    await touch('a', RENEWED);
    await sim.pause(1_000);
  });
  expect((await sim.failure(() => holding)).code).toBe('LEASE_LOST');
  expect(await other('get')).toEqual(RENEWED);
});
