import { expect, test } from 'vitest';
import { z } from 'zod';
import { loneStore, simulatedStore } from './simulated-store.js';

const YEAR_MS = 365 * 86_400_000;
const refusal = (code, text) => ({ code, message: expect.stringContaining(text) });

async function withMaps(settings = {}) {
  const sim = await simulatedStore(settings);
  const members = [...sim.storeFollowers(), sim.storeLeader()];
  const [a, b, leader] = members.map(({ store }) => store.map('things'));
  return { sim, a, b, leader, store: members[0].store };
}

async function withLoneMap() {
  const { sim, store } = await loneStore();
  return { sim, store, a: store.map('things'), b: store.map('things') };
}

test('every member reads a write with its types, and the writer can peek at it', async () => {
  const { sim, a, b } = await withMaps();
  const value = { at: new Date(5), bytes: Buffer.from([0, 255]), ids: new Set([1n]), $: undefined };
  await sim.run(async () => {
    expect(await a.set('\ud83d key', value)).toBe(true);
    expect(a.peek('\ud83d key')).toStrictEqual(value);
    expect(await b.get('\ud83d key')).toStrictEqual(value);
    expect(await b.set('\ud83d key', 1, { ifAbsent: true })).toBe(false);
    expect(await b.set(7, null, { ifPresent: true })).toBe(false);
    expect(await b.set(7, null, { ifAbsent: true })).toBe(true);
    expect([await a.get('7'), await a.delete(7), await a.delete(7)]).toEqual([null, true, false]);
  });
});

test('list gives ordered pages of one map, and clear deletes by prefix', async () => {
  const { sim, a, b, store } = await withLoneMap();
  await sim.run(async () => {
    await Promise.all(['b2', 'a', 'b1', 'b', 'c'].map((key) => a.set(key, key.length)));
    await store.map('thing').set('sb3', 0);
    const keys = async (options) => (await b.list(options)).map(([key]) => key).join();
    expect(await keys()).toBe('a,b,b1,b2,c');
    expect(await keys({ prefix: 'b', limit: 2 })).toBe('b,b1');
    expect(await keys({ prefix: 'b', after: 'b1' })).toBe('b2');
    expect(await keys({ prefix: 'b', after: 'a' })).toBe('b,b1,b2');
    await a.clear({ prefix: 'b' });
    expect(await b.list()).toEqual([
      ['a', 1],
      ['c', 1],
    ]);
  });
});

test('a key expires on time, although the wall clocks jump a year ahead and back', async () => {
  const { sim, a, b } = await withMaps();
  const gone = [];
  b.watch((key, value) => value === undefined && gone.push(key));
  await sim.run(() => a.set('k', 1, { ttlMs: 5_000 }));
  const setAtMs = sim.nowMs();
  for (const byMs of [YEAR_MS, -2 * YEAR_MS]) {
    for (const name of sim.names) sim.world.jumpWall(name, byMs);
    await sim.sleep(1_000);
    await sim.run(() => a.set('other', 1));
    expect(await sim.run(() => b.get('k'))).toBe(1);
  }
  await sim.sleep(setAtMs + 4_900 - sim.nowMs());
  expect(await sim.run(() => b.ttl('k'))).toBeLessThan(120);
  await sim.sleep(110);
  expect(await sim.run(() => b.get('k'))).toBeUndefined();
  await sim.sleep(1_000);
  expect(gone).toEqual(['k']);
});

test('a key keeps its expiry through a new leader, an update and an increment', async () => {
  const { sim, a } = await withMaps();
  await sim.run(() => a.increment('n', { by: 1.5, ttlMs: 8_000 }));
  await sim.sleep(4_000);
  sim.world.crash(sim.storeLeader().name);
  expect(await sim.run(() => a.increment('n', { ttlMs: 60_000 }))).toBe(2.5);
  expect(await sim.run(() => a.update('n', (n) => 2 * n))).toBe(5);
  expect(await sim.run(() => a.ttl('n'))).toBeLessThan(4_000);
  await sim.run(() => a.update('n', (n) => n, { ttlMs: Infinity }));
  expect(await sim.run(() => a.ttl('n'))).toBe(Infinity);
});

test('the updates of one key all count, and every member gets its share', async () => {
  const { sim, a, b, leader } = await withMaps();
  const endMs = sim.nowMs() + 400;
  const caller = async (map) => {
    const seen = [];
    while (sim.nowMs() < endMs) seen.push(await map.update('hot', (n = 0) => n + 1));
    return seen;
  };
  const member = async (map) => (await Promise.all([1, 2, 3, 4].map(() => caller(map)))).flat();
  const results = await sim.run(() => Promise.all([a, b, leader].map(member)));
  const total = await sim.run(() => a.get('hot'));
  expect(new Set(results.flat()).size).toBe(total);
  for (const { length } of results) expect(length).toBeGreaterThan(total / 8);
});

test('a slow transaction gets through plain writes to its keys and its prefix', async () => {
  const { sim, a, leader, store } = await withMaps();
  let isDone = false;
  const hammer = async (write) => {
    for (let count = 0; !isDone; count += 1) await write(count);
  };
  const slow = async (tx) => {
    const seen = [tx.get(a, 'count'), tx.list(a, { prefix: 'new' }).length];
    await sim.pause(100);
    tx.set(a, 'seen', seen);
  };
  await sim.run(() =>
    Promise.all([
      hammer(() => leader.increment('count')),
      hammer((count) => leader.set(`new ${count}`, 1)),
      store.transaction(slow, { timeoutMs: 2_000 }).finally(() => {
        isDone = true;
      }),
    ]),
  );
  expect(a.peek('seen')[0]).toBeGreaterThan(0);
});

test('a transaction sees its own writes, and writes nothing if it throws', async () => {
  const { sim, a, b, store } = await withLoneMap();
  const other = store.map('other');
  await sim.run(() => Promise.all([b.set('x', 1), b.set('y', 2), b.set('z', 3)]));
  const work = (tx) => {
    tx.set(other, 'moved', tx.get(a, 'x').valueOf());
    tx.delete(a, 'x');
    tx.set(a, 'w', 0);
    return [tx.get(a, 'x'), tx.list(a, { limit: 2 }).join()];
  };
  const failing = (tx) => {
    work(tx);
    throw new Error('no');
  };
  expect((await sim.failure(() => store.transaction(failing))).message).toBe('no');
  expect(await sim.run(() => store.transaction(work))).toEqual([undefined, 'w,0,y,2']);
  expect([other.peek('moved'), a.peek('x')]).toEqual([1, undefined]);
});

test('an error or an answer of a transaction rests on no stale copy', async () => {
  const { sim, a, leader, store } = await withMaps();
  await sim.run(async () => {
    await leader.set('user', { name: 'Ann' });
    expect(a.peek('user')).toBeUndefined();
    expect(await store.transaction((tx) => tx.get(a, 'user').name)).toBe('Ann');
  });
});

test('an older program keeps the fields of a newer one, and each gets its own defaults', async () => {
  const sim = await simulatedStore();
  const old = z.object({ name: z.string() });
  const [one, other] = sim.stores();
  const older = one.map('users', old);
  const newer = other.map('users', old.extend({ plan: z.string().default('free') }));
  await sim.run(async () => {
    await older.set('ann', { name: 'Ann' });
    await newer.set('bob', { name: 'Bob', plan: 'gold' });
    await older.update('bob', (user) => ({ ...user, name: 'Rob' }));
    expect(await older.get('bob')).toEqual({ name: 'Rob' });
    expect((await newer.list()).map(([, { plan }]) => plan)).toEqual(['free', 'gold']);
  });
  expect(await sim.failure(() => older.set('cat', {}))).toMatchObject(
    refusal('INVALID_VALUE', 'a value of the map "users" does not fit its schema: name'),
  );
  const small = one.map('small', z.number().max(1));
  expect(await sim.run(() => small.increment('n', { ttlMs: 500 }))).toBe(1);
  expect((await sim.failure(() => small.increment('n'))).code).toBe('INVALID_VALUE');
  expect(await sim.run(() => small.ttl('n'))).toBeLessThan(500);
});

test('mistakes and broken limits are refused with their cause, and change nothing', async () => {
  const { sim, a, store } = await withLoneMap();
  await sim.run(() => a.set('k', { n: 1 }));
  const many = (count, value) => () =>
    store.transaction((tx) => {
      for (let at = 0; at < count; at += 1) tx.set(a, at, value);
    });
  const later = async (value) => {
    await sim.pause(1);
    await a.update('k', () => 0);
    return value;
  };
  const cases = [
    [() => a.set('k'.repeat(4_097), 1), 'TOO_LARGE', 'the limit is 4096'],
    [() => a.set('k', Buffer.alloc(800_000)), 'TOO_LARGE', 'the limit is 1048576'],
    [many(1_001, 1), 'TOO_LARGE', 'the limit is 1000'],
    [many(5, 'v'.repeat(1_000_000)), 'TOO_LARGE', 'the limit is 4194304'],
    [() => a.set('k', undefined), 'INVALID_VALUE', 'delete the key'],
    [() => a.set('k', new URL('http://a')), 'INVALID_VALUE', 'an instance of URL'],
    [() => a.set(undefined, 1), 'INVALID_CONFIG', 'it is of type undefined'],
    [() => a.set('k', 1, { ttlMs: 0 }), 'INVALID_CONFIG', 'ttlMs'],
    [() => a.set('k', 1, { ttl: 5 }), 'INVALID_CONFIG', 'ttlMs'],
    [() => store.queue('q').add('welcome', { to: 'ann' }), 'INVALID_CONFIG', 'has no name'],
    [() => a.increment('k'), 'INVALID_VALUE', 'holds a number'],
    [() => a.update('k', (value) => void value.n++), 'INVALID_VALUE', 'return the new value'],
    [() => a.update('k', () => a.update('k', () => 0)), 'INVALID_CONFIG', 'that it has read'],
    [() => a.update('k', later), 'INVALID_CONFIG', 'that it has read'],
    [() => store.transaction((tx) => a.set('k', tx.get(a, 'k'))), 'INVALID_CONFIG', 'tx.set'],
    [() => store.transaction((tx) => tx.get('things', 'k')), 'INVALID_CONFIG', 'store.map'],
    [async () => (await store.transaction((tx) => tx)).get(a, 'k'), 'INVALID_CONFIG', 'ended'],
  ];
  for (const [call, code, text] of cases)
    expect(await sim.failure(call)).toMatchObject(refusal(code, text));
  expect(await sim.run(() => a.list())).toEqual([['k', { n: 1 }]]);
  expect(await sim.run(() => a.set('quotes', '"'.repeat(500_000)))).toBe(true);
});

test('a full store refuses new data, but no delete, counter, expiry or lock', async () => {
  const { sim, a, store } = await withMaps({ options: { bytesMax: 2_000 } });
  await sim.run(() => Promise.all([a.increment('n'), a.set('big', 'v'.repeat(1_700))]));
  for (const call of [() => a.set('new', 1), () => store.queue('q').add(1)])
    expect(await sim.failure(call)).toMatchObject(refusal('STORE_FULL', 'bytesMax of 2000'));
  await sim.run(() =>
    store.lock('l', async () => {
      expect(store.status().bytes).toBeGreaterThan(2_000);
      expect(await a.increment('n')).toBe(2);
      await a.update('big', (value) => value, { ttlMs: 9_000 });
      expect(await a.delete('big')).toBe(true);
    }),
  );
  expect(await sim.run(() => a.set('new', 1))).toBe(true);
});

test('without a majority, calls fail in time with the reason, and peek goes on', async () => {
  const { sim, a, store } = await withMaps();
  await sim.run(() => a.set('k', 1));
  for (const one of sim.running()) if (one.store !== store) sim.world.crash(one.name);
  await sim.until(sim.isAgreed);
  const limits = { timeoutMs: 2_000 };
  for (const call of [
    () => a.get('k', limits),
    () => a.set('k', 2, limits),
    () => a.update('k', (n) => n + 1, limits),
    () => store.lock('l', () => 1, limits),
    () => store.queue('q').add(1, limits),
  ]) {
    const startMs = sim.nowMs();
    expect(await sim.failure(call)).toMatchObject(refusal('TIMEOUT', 'no majority'));
    expect(sim.nowMs() - startMs).toBeLessThan(2_100);
  }
  expect(a.peek('k')).toBe(1);
});

test('a watch gets the newest values of its prefix, and a gap from a snapshot', async () => {
  const heard = {};
  const onStore = ({ name, store }) => {
    heard[name] = [];
    const onGap = () => heard[name].push('gap');
    const things = store.map('things');
    things.watch(() => assertNever(), { onGap() {} });
    things.watch((key, value) => heard[name].push(`${key}=${value}`), { prefix: 'a', onGap });
  };
  const assertNever = () => Promise.reject(new Error('a listener that fails stops no other'));
  const { sim, a } = await withMaps({ onStore });
  for (const write of [() => a.set('a1', 1), () => a.set('b', 1), () => a.delete('a1')]) {
    await sim.run(write);
    await sim.sleep(200);
  }
  expect(Object.values(heard)).toEqual(Array(3).fill(['a1=1', 'a1=undefined']));
  sim.add('n4');
  // Otherwise it has the snapshot before `openStore` resolves.
  const heal = sim.world.partition([['n4'], ['n1', 'n2', 'n3']]);
  await sim.until(() => heard.n4 !== undefined);
  heal();
  await sim.untilStoreWorks();
  await sim.settle();
  expect(heard.n4).toEqual(['gap']);
});

test('a function that never ends, or waits for its own key, holds up no other update', async () => {
  const { sim, a, store } = await withLoneMap();
  const never = () => new Promise(() => undefined);
  const hanging = a.update('k', never).catch((error) => error);
  const nested = (n = 0) =>
    sim.pause(1).then(() => a.update('n', (m = 0) => m + 1).then(() => n + 5));
  expect(await sim.run(() => a.update('k', () => 1), 1_000)).toBe(1);
  expect((await sim.failure(() => a.update('n', nested))).message).toContain('that it has read');
  expect(await sim.run(() => hanging)).toMatchObject({ code: 'TIMEOUT', mayHaveRun: false });
  const slow = (tx) => sim.pause(200).then(() => tx.set(a, 'late', 1));
  const error = await sim.failure(() => store.transaction(slow, { timeoutMs: 100 }));
  await sim.sleep(500);
  expect([error.code, error.mayHaveRun, a.peek('late')]).toEqual(['TIMEOUT', false, undefined]);
});

test('a read or an update sees the writes of its process that nobody has awaited', async () => {
  const { sim, a } = await withMaps();
  await sim.run(async () => {
    void a.set('k', 1);
    void a.increment('k');
    expect(await a.get('k')).toBe(2);
    void a.delete('k');
    expect(await a.update('k', (value) => value)).toBeUndefined();
  });
});
