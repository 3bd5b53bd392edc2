import { expect, test } from 'vitest';
import { loneStore, simulatedStore } from './simulated-store.js';

const keysOf = (entries) => entries.map(([key]) => key).join();

test('a transaction runs again after every kind of change to what it has read, and no other', async () => {
  const { sim, store } = await loneStore();
  const list = (tx, map) => keysOf(tx.list(map, { prefix: 'a' }));
  const get = (key) => (tx, map) => tx.get(map, key) ?? 'none';
  const swap = (map) => Promise.all([map.delete('a1'), map.set('a3', 3)]);
  const cases = {
    'a deleted row of a list': [list, (map) => map.delete('a1'), ['a1,a2', 'a2']],
    'a new row of a list': [list, (map) => map.set('a3', 3), ['a1,a2', 'a1,a2,a3']],
    'one row for another': [list, swap, ['a1,a2', 'a2,a3']],
    'a changed row of a list': [list, (map) => map.increment('a1'), ['a1,a2', 'a1,a2']],
    'an expired row of a list': [list, () => sim.pause(305), ['a1,a2', 'a1']],
    'a row outside of a list': [list, (map) => map.set('b', 1), ['a1,a2']],
    'a changed key': [get('a1'), (map) => map.increment('a1'), [1, 2]],
    'a deleted key': [get('a1'), (map) => map.delete('a1'), [1, 'none']],
    'a new key': [get('a3'), (map) => map.set('a3', 3), ['none', 3]],
    'an expired key': [get('a2'), () => sim.pause(305), [2, 'none']],
    'another key': [get('a1'), (map) => map.increment('a2'), [1]],
  };
  for (const [name, [read, change, expected]] of Object.entries(cases)) {
    const map = store.map(name);
    // A sweep runs at most every 100 ms, so after that of `early`, the expired `a2` stays for a while.
    const rows = [
      ['a1', 1],
      ['a2', 2, { ttlMs: 300 }],
      ['early', 0, { ttlMs: 280 }],
    ];
    await sim.run(() => Promise.all(rows.map((row) => map.set(...row))));
    const seen = [];
    const changed = change(map);
    const work = async (tx) => {
      seen.push(read(tx, map));
      await changed;
      tx.set(map, 'result', seen.at(-1));
    };
    await sim.run(() => store.transaction(work));
    expect([name, seen, map.peek('result')]).toEqual([name, expected, expected.at(-1)]);
  }
});

test('of two doctors who each leave if the other is on call, one stays', async () => {
  const sim = await simulatedStore();
  const stores = sim.stores();
  const doctors = stores[2].map('on call');
  await sim.run(() => Promise.all([0, 1].map((at) => doctors.set(at, true))));
  await sim.sleep(500);
  const leave = (at) =>
    stores[at].transaction((tx) => {
      const map = stores[at].map('on call');
      if (tx.list(map).length > 1) tx.delete(map, at);
    });
  await sim.run(() => Promise.all([0, 1].map(leave)));
  expect(await sim.run(() => doctors.list())).toHaveLength(1);
});

test("a transaction's writes keep, set and remove expiries, and its list shows them", async () => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  const keys = ['kept', 'new', 'removed', 'twice', 'was deleted'];
  await sim.run(async () => {
    await Promise.all(keys.map((key) => map.set(key, 0, { ttlMs: 5_000 })));
    const pages = await store.transaction((tx) => {
      tx.set(map, 'kept', 1);
      tx.set(map, 'new', 1, { ttlMs: 9_000 });
      tx.set(map, 'removed', 1, { ttlMs: Infinity });
      tx.set(map, 'twice', 1, { ttlMs: 7_000 });
      tx.set(map, 'twice', 2);
      tx.delete(map, 'was deleted');
      const all = tx.list(map);
      tx.set(map, 'was deleted', 1);
      tx.set(store.map('other'), 'z', 1);
      return [all, tx.list(map, { after: 'new', limit: 2 }), tx.list(map, { prefix: 'w' })];
    });
    expect(pages.map(keysOf)).toEqual(['kept,new,removed,twice', 'removed,twice', 'was deleted']);
    const secondsOf = async (key) => Math.round((await map.ttl(key)) / 1_000);
    expect(await Promise.all(keys.map(secondsOf))).toEqual([5, 9, Infinity, 7, Infinity]);
    await map.set('kept', 2);
    expect(await map.ttl('kept')).toBe(Infinity);
    await map.set('kept', 3, { ttlMs: 0.5 });
    await sim.pause(5);
    expect(await map.get('kept')).toBeUndefined();
  });
});

test('no kind of read gives a key whose time has passed, before a sweep has removed it', async () => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  const reads = [
    () => map.get('k'),
    () => map.ttl('k'),
    async () => (await map.list())[0],
    () => map.update('k', (value) => value),
    () => store.transaction((tx) => tx.get(map, 'k')),
    () => store.transaction((tx) => tx.list(map)[0]),
    () =>
      store
        .map('other')
        .set('k', 1)
        .then(() => map.peek('k')),
  ];
  for (const read of reads)
    await sim.run(async () => {
      await Promise.all([map.set('early', 1, { ttlMs: 280 }), map.set('k', 1, { ttlMs: 300 })]);
      await sim.pause(305);
      expect([String(read), await read()]).toEqual([String(read), undefined]);
    });
});

test('every kind of read at a follower sees the write that another member has just made', async () => {
  const sim = await simulatedStore();
  const [writer, reader] = [sim.storeLeader().store, sim.storeFollowers()[0].store];
  const map = reader.map('m');
  const reads = [
    (key) => map.get(key),
    (key) => map.get(key, { timeoutMs: 1_000 }),
    async (key) => Number((await map.ttl(key)) === Infinity),
    async (key) => (await map.list({ prefix: key })).length,
    (key) => map.update(key, (value) => value),
    (key) => reader.transaction((tx) => tx.list(map, { prefix: key }).length),
    async (key) => (await reader.queue(key).counts()).waiting,
  ];
  await sim.run(async () => {
    for (const [at, read] of reads.entries()) {
      const key = `k${at}`;
      await Promise.all([writer.map('m').set(key, 1), writer.queue(key).add(1)]);
      expect([at, map.peek(key), await read(key)]).toEqual([at, undefined, 1]);
    }
  });
});

test('the calls of one turn each get their own answer, and clear covers many pages', async () => {
  const { sim, store } = await loneStore();
  const map = store.map('m');
  const numbers = Array.from({ length: 320 }, (_, at) => at);
  await sim.run(async () => {
    expect(await Promise.all(numbers.map((by) => map.increment(`a${by}`, { by })))).toEqual(
      numbers,
    );
    await map.set('b', 1);
    await map.clear({ prefix: 'a' });
    expect(await map.list()).toEqual([['b', 1]]);
  });
});

test("each entry corrects a follower's clock that runs fast, so no key seems to end early", async () => {
  const sim = await simulatedStore();
  const [follower] = sim.storeFollowers();
  await sim.sleep(500);
  sim.world.setClockRate(follower.name, 1.5);
  await sim.sleep(2_000);
  const map = follower.store.map('m');
  await sim.run(() => map.set('k', 1, { ttlMs: 10_000 }));
  expect(await sim.run(() => map.ttl('k'))).toBeGreaterThan(9_900);
});
