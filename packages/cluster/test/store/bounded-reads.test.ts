// Tests reads with `maxAgeMs`.
import { afterEach, expect, test, vi } from 'vitest';
import { keyvStore } from '../../src/keyv/index.js';
import { sessionStore } from '../../src/session/index.js';
import { LocalStore } from '../../src/store/replica/local-store.js';
import { addClient } from './simulated-clients.js';
import { loneStore, simulatedStore } from './simulated-store.js';

const TIMEOUT = { code: 'TIMEOUT' };

afterEach(() => vi.restoreAllMocks());

test('a member that is cut off answers until the bound has passed, but not for a key in doubt', async () => {
  const sim = await simulatedStore();
  const [{ store, name }] = sim.storeFollowers();
  const options = { maxAgeMs: 1_500, timeoutMs: 50 };
  const [map, cache] = [
    store.map('m'),
    keyvStore(store, { name: 'keyv', bytesMax: Infinity, maxAgeMs: '1500', timeoutMs: 50 }),
  ];
  const get = (key) => sim.run(() => map.get(key, options));
  await sim.run(() =>
    Promise.all([map.set('k', 1), map.set('short', 1, { ttlMs: 400 }), cache.set('k', 1)]),
  );
  await sim.run(() => map.get('k', { maxAgeMs: 1_500 }));
  sim.world.partition([[name], sim.names.filter((one) => one !== name)]);
  await sim.failure(() => map.set('unanswered', 1, { timeoutMs: 400 }));
  await expect(get('unanswered')).rejects.toMatchObject(TIMEOUT);
  await expect(get('short')).rejects.toMatchObject(TIMEOUT);
  expect([await get('k'), await get('absent')]).toEqual([1, undefined]);
  expect(await sim.run(() => Promise.all([cache.get('k'), cache.has('k')]))).toEqual([1, true]);
  await sim.sleep(1_000);
  await expect(get('k')).rejects.toMatchObject(TIMEOUT);
  expect(await sim.failure(() => cache.get('k'))).toMatchObject(TIMEOUT);
});

test('renewals follow the shortest bound in use, and end a minute after the last read', async () => {
  const { sim, store } = await loneStore();
  const refresh = vi.spyOn(LocalStore.prototype, 'refresh');
  const get = (maxAgeMs) => sim.run(() => store.map('m').get('k', { maxAgeMs }));
  const countIn = async (durationMs) => {
    refresh.mockClear();
    await sim.sleep(durationMs);
    return refresh.mock.calls.length;
  };
  await get(1);
  expect(await countIn(1_000)).toBe(0);
  for (const maxAgeMs of [3_600_000, 3_000, 3_600_000]) await get(maxAgeMs);
  await sim.sleep(500);
  expect(await countIn(5_000)).toBe(5);
  await sim.sleep(55_000);
  expect(await countIn(11_000)).toBe(0);
});

test('a loop of reads lets the member work, and a signal or close ends reads', async () => {
  const { sim, store } = await loneStore();
  const get = (more?) => store.map('m').get('k', { maxAgeMs: 60_000, ...more });
  await sim.run(get);
  const turn = vi.fn();
  await sim.run(async () => {
    sim.at('n1').node.clock.defer(turn);
    for (let count = 0; count < 300; count += 1) await get();
    expect(turn).toHaveBeenCalled();
  });
  for (const maxAgeMs of [-1, Number.NaN, '1s'])
    expect((await sim.failure(() => get({ maxAgeMs }))).message).toContain('maxAgeMs');
  expect(() => sessionStore(store, { maxAgeMs: 1_000 })).toThrow('maxAgeMs');
  expect((await sim.failure(() => get({ signal: AbortSignal.abort() }))).code).toBe('ABORTED');
  await sim.run(() => sim.at('n1').cluster.close());
  expect((await sim.failure(get)).code).toBe('CLOSED');
});

test('a client reads the newest value, and says once that the bound has no effect', async () => {
  const { sim, store } = await loneStore();
  const client = await addClient(sim, 'script');
  for (const value of [1, 2]) {
    await sim.run(() => store.map('m').set('k', value));
    expect(await sim.run(() => client.map('m').get('k', { maxAgeMs: 60_000 }))).toBe(value);
  }
  expect(sim.log.filter(({ message }) => message.includes('maxAgeMs'))).toHaveLength(1);
});
