import { describe, expect, test } from 'vitest';
import { rateLimitStore } from '../../src/rate-limit/index.js';
import { addClient } from '../store/simulated-clients.js';
import { simulatedStore } from '../store/simulated-store.js';
import { limiterOn, REAL_DATES } from './simulated-limiter.js';

async function open(role, settings = {}, storeOptions = {}) {
  const options = { expect: 1, ...storeOptions };
  const sim = await simulatedStore({ count: 1, options, ...REAL_DATES });
  const [member] = sim.stores();
  const store = role === 'client' ? await addClient(sim, 'web') : member;
  return { sim, store, member, ...limiterOn(store, { excessPerProcess: 10, ...settings }) };
}

describe.each(['member', 'client'])('a limiter that writes behind at a %s', (role) => {
  test('answers before it writes, and alone counts exactly', async () => {
    const { sim, hit, hits, written } = await open(role);
    await sim.run(async () => {
      expect([await hit(), await hit(), await written()]).toEqual([1, 2, undefined]);
      await sim.pause(300);
      expect(await written()).toBe(2);
      expect(await hits(30)).toEqual(Array.from({ length: 30 }, (_, at) => at + 3));
      for (let count = 33; count < 60; count += 1) expect(await hit()).toBe(count);
    });
    expect(sim.log.filter(({ message }) => message.includes('maxAgeMs'))).toEqual([]);
  });

  test('takes back and resets hits, written or not', async () => {
    const { sim, limits, hit, hits, written } = await open(role);
    await sim.run(async () => {
      await hits(3);
      await limits.decrement('a');
      expect(await limits.get('a')).toMatchObject({ totalHits: 2 });
      await limits.decrement('a');
      expect(await hit()).toBe(2);
      await limits.resetKey('a');
      expect([await hit(), await hit('b')]).toEqual([1, 1]);
      await limits.resetAll();
      await sim.pause(300);
      expect([await written(), await written('b')]).toEqual([undefined, undefined]);
      await hits(3);
      await sim.pause(300);
      await Promise.all([hit(), limits.resetKey('a')]);
      expect(await hit()).toBe(1);
    });
  });

  test('ends a window by its first hit, and carries no unwritten hit over', async () => {
    const { sim, hit, written } = await open(role, { windowMs: 2_000 });
    await sim.run(async () => {
      await hit();
      await sim.pause(1_950);
      expect(await hit()).toBe(2);
      await sim.pause(100);
      expect(await hit()).toBe(1);
      await sim.pause(300);
      expect(await written()).toBe(1);
    });
  });
});

test('a full store admits only the excess, and gets those hits once it has room', async () => {
  const { sim, store, hit, hits, written } = await open('member', {}, { bytesMax: 2 ** 20 });
  const filler = store.map('filler');
  await sim.run(async () => {
    await filler.set('a', 'x'.repeat(2 ** 20 - store.status().bytes - 150));
    await hits(10);
    await sim.pause(600);
    await expect(hit()).rejects.toMatchObject({ code: 'STORE_FULL' });
    await filler.delete('a');
    await sim.pause(300);
    expect([await written(), await hit()]).toEqual([10, 11]);
  });
  expect(sim.log.filter(({ map }) => map === 'limits')).toMatchObject([
    { message: 'a rate limit could not write the count of answered requests' },
  ]);
});

test('a client writes its hits at close, and answers none afterwards', async () => {
  const { sim, store, member, hit, hits } = await open('client', { excessPerProcess: ' 10' });
  await sim.run(async () => {
    await hits(3);
    await store.close();
    expect(await limiterOn(member, {}).written()).toBe(3);
    await expect(hit()).rejects.toMatchObject({ code: 'CLOSED' });
  });
});

test('an empty excess counts as left out, so any store will do', () => {
  const store = { map: () => ({}), transaction() {} };
  expect(() => rateLimitStore(store, { name: 'limits', excessPerProcess: '' })).not.toThrow();
});

test.each(['5%', -1, 0.1, true, 5])('an excess of %j that cannot work is refused', (given) => {
  const store = { map: () => ({}), transaction() {} };
  const message = given === 5 ? 'excessPerProcess needs a store' : 'excessPerProcess must be';
  expect(() => rateLimitStore(store, { name: 'limits', excessPerProcess: given })).toThrow(message);
});
