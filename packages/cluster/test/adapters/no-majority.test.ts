import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { keyvStore } from '../../src/keyv/index.js';
import { rateLimitStore } from '../../src/rate-limit/index.js';
import { sessionStore } from '../../src/session/index.js';
import { simulatedStore } from '../store/simulated-store.js';

test('without a majority, each call of an adapter ends after its timeoutMs', async () => {
  // Cookies and windows have dates of the real clock.
  const sim = await simulatedStore({ world: { trapsAmbient: false } });
  const [{ store }, ...others] = sim.running();
  for (const { name } of others) sim.world.crash(name);
  await sim.sleep(1_000);
  const limits = rateLimitStore(store, { name: 'limits', timeoutMs: '200' });
  const cache = keyvStore(store, { name: 'keyv', bytesMax: Infinity, timeoutMs: 200 });
  const sessions = sessionStore(store, { timeoutMs: 200 });
  const sessionCalls = [
    ['get', 'a'],
    ['set', 'a', {}],
    ['touch', 'a', {}],
    ['compareAndSet', 'a', 'a', {}],
    ['destroy', 'a'],
    ['clear'],
    ['all'],
  ];
  const calls = [
    ...['increment', 'get', 'resetKey', 'resetAll'].map((name) => () => limits[name]('a')),
    ...['get', 'has', 'set', 'delete', 'clear'].map((name) => () => cache[name]('a', 'text')),
    () => cache.iterator().next(),
    ...sessionCalls.map(
      ([name, ...input]) =>
        () =>
          promisify(sessions[name])(...input),
    ),
  ];
  for (const call of calls)
    await expect(sim.run(call, 300)).rejects.toMatchObject({ code: 'TIMEOUT' });
  await sim.run(() => limits.decrement('a'), 300);
  expect(sim.log.filter(({ map }) => map).map(({ message }) => message)).toEqual([
    'a value could not be cached',
    'a session could not be saved',
    'a session could not be renewed',
    'a session could not be destroyed',
    'a rate limit could not take back a request',
  ]);
});

test.each([
  [keyvStore, { name: 'keyv', bytesMax: Infinity }],
  [rateLimitStore, { name: 'limits' }],
  [sessionStore, {}],
])('%o names a wrong argument', (adapter, required) => {
  const store = { map: () => ({}), transaction() {} };
  expect(() => adapter(Promise.resolve(store))).toThrow('await cluster.openStore');
  expect(() => adapter({})).toThrow('store');
  expect(() => adapter(store, { timeoutMs: '', ...required })).not.toThrow();
  for (const timeoutMs of ['1s', 0])
    expect(() => adapter(store, { timeoutMs, ...required })).toThrow('timeoutMs');
});
