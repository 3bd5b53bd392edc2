import { beforeAll, describe, expect, test } from 'vitest';
import { z } from 'zod';
import { addClient, memberOf } from './simulated-clients.js';
import { simulatedStore } from './simulated-store.js';

describe('beside a working store', () => {
  let [sim, client, member] = [];
  /** The round trips of some work, on links of 50 ms between the client and the members. */
  const tripsOf = async (work) => {
    const latency = { type: 'uniform', minMs: 50, maxMs: 50 };
    const undo = [
      sim.world.degrade({ latency }, { from: ['script'] }),
      sim.world.degrade({ latency }, { to: ['script'] }),
    ];
    const startMs = sim.nowMs();
    let endMs = 0;
    const result = await sim.run(() =>
      work().finally(() => {
        endMs = sim.nowMs();
      }),
    );
    for (const one of undo) one();
    return [Math.floor((endMs - startMs) / 100), result];
  };
  beforeAll(async () => {
    sim = await simulatedStore({ options: { bytesMax: 20_000_000, jobCountMax: 3 } });
    client = await addClient(sim, 'script');
    member = sim.storeLeader().store;
  });

  test('a client dials at its first call, and has the calls of a map with their types', async () => {
    expect(client.status()).toEqual({ role: 'client' });
    const map = client.map('users', z.object({ seenAt: z.date() }));
    const value = { seenAt: new Date(5) };
    await sim.run(async () => {
      expect([await map.get('ann'), await map.set('ann', value, { ttlMs: 2_000 })]).toEqual([
        undefined,
        true,
      ]);
      expect([await member.map('users').get('ann'), await map.get('ann')]).toEqual([value, value]);
      expect(await map.update('ann', (user) => ({ ...user, n: 1 }))).toEqual({ ...value, n: 1 });
      expect(await map.ttl('ann')).toBeGreaterThan(1_900);
      await sim.pause(2_000);
      expect([await map.get('ann'), await map.list(), await map.delete('ann')]).toEqual([
        undefined,
        [],
        false,
      ]);
    });
    expect(client.status()).toEqual({ role: 'client', member: expect.any(String), version: 2 });
  });

  test('a get and a set take one round trip, also many at once', async () => {
    const map = client.map('trips');
    const keys = Array.from({ length: 64 }, (_, at) => at);
    expect(await tripsOf(() => map.set('k', 1))).toEqual([1, true]);
    expect((await tripsOf(() => Promise.all(keys.map((key) => map.set(key, key)))))[0]).toBe(1);
    expect(await tripsOf(() => Promise.all(keys.map((key) => map.get(key))))).toEqual([1, keys]);
  });

  test('a transaction fetches independent keys at once, a chain link by link, and a list with its keys', async () => {
    const map = client.map('chain');
    await sim.run(() => Promise.all([...'abcd'].map((key, at) => map.set(key, 'bcde'[at]))));
    const trips = (work) => tripsOf(() => client.transaction(work));
    expect(await trips((tx) => [...'abcx'].map((key) => tx.get(map, key)).join())).toEqual([
      1,
      'b,c,d,',
    ]);
    const follow = (tx, key) =>
      tx.get(map, key) === undefined ? key : follow(tx, tx.get(map, key));
    expect(await trips((tx) => follow(tx, 'b'))).toEqual([4, 'e']);
    expect(
      await trips((tx) =>
        tx
          .list(map)
          .map(([key]) => tx.get(map, key))
          .join(),
      ),
    ).toEqual([1, 'b,c,d,e']);
    const loadAll = async (tx) =>
      (
        await tx.load(
          map,
          tx.list(map).map(([key]) => `${key}!`),
        )
      ).length;
    expect(await trips(loadAll)).toEqual([2, 4]);
    let runCount = 0;
    const loadTwice = async (tx) => {
      runCount += 1;
      const [[a], [b]] = await Promise.all([tx.load(map, ['a']), tx.load(map, new Set('b'))]);
      tx.set(map, 'sum', a + b + tx.get(map, 'a'));
    };
    expect([(await trips(loadTwice))[0], runCount, await sim.run(() => map.get('sum'))]).toEqual([
      3,
      1,
      'bcb',
    ]);
    const other = member.map('chain');
    expect(await sim.run(() => member.transaction((tx) => tx.load(other, ['a', 7])))).toEqual([
      'b',
      undefined,
    ]);
    expect(
      (await sim.failure(() => client.transaction((tx) => tx.load(map, 'ab')))).message,
    ).toContain('a list');
  });

  test('a run that has missed a key commits nothing, whatever it catches, and a search ends', async () => {
    const map = client.map('caught');
    await sim.run(() => Promise.all([map.set('head', 5), map.set(5, 'found')]));
    await sim.run(() =>
      client.transaction((tx) => {
        const head = tx.get(map, 'head') ?? 0;
        try {
          tx.set(map, 'copy', tx.get(map, head) ?? 'absent');
        } catch {
          tx.set(map, 'copy', 'fallback');
        }
      }),
    );
    const search = (tx, key = 0) => {
      while (tx.get(map, key) === undefined) key += 1;
      return key;
    };
    expect(await sim.run(() => Promise.all([map.get('copy'), client.transaction(search)]))).toEqual(
      ['found', 5],
    );
  });

  test('a transaction sees one moment, and wins, while a member keeps changing its keys', async () => {
    const [map, other] = [client.map('pairs'), member.map('pairs')];
    let isDone = false;
    const move = (tx) => {
      const head = tx.get(other, 'head') ?? 0;
      tx.delete(other, head);
      tx.set(other, head + 1, 'item');
      tx.set(other, 'head', head + 1);
    };
    await sim.run(() => member.transaction(move));
    const moving = (async () => {
      while (!isDone) await member.transaction(move);
    })();
    const seen = [];
    const copy = (tx) => {
      const head = tx.get(map, 'head');
      if (head !== undefined) seen.push(tx.get(map, head));
      tx.set(map, 'copy', head ?? 0);
    };
    await tripsOf(() => client.transaction(copy));
    isDone = true;
    await sim.run(() => moving);
    expect([seen.length > 1, new Set(seen)]).toEqual([true, new Set(['item'])]);
  });

  test('a long list comes in parts, all from one moment, and so do many large keys', async () => {
    const [map, other] = [client.map('large'), member.map('large')];
    const keys = Array.from({ length: 8 }, (_, at) => `k${at}`);
    const fill = (letter) =>
      member.transaction((tx) => keys.map((key) => tx.set(other, key, letter.repeat(140_000))));
    await sim.run(() => fill('a'));
    const lettersOf = (values) => values.map((value) => value[0]).join('');
    const [trips, entries] = await tripsOf(async () => {
      void sim.pause(120).then(() => fill('b'));
      return map.list({ after: 'k0', limit: 6 });
    });
    expect([
      trips >= 3,
      entries.map(([key]) => key),
      lettersOf(entries.map(([, value]) => value)),
    ]).toEqual([true, keys.slice(1, 7), 'aaaaaa']);
    expect(lettersOf(await sim.run(() => Promise.all(keys.map((key) => map.get(key)))))).toBe(
      'bbbbbbbb',
    );
    await sim.run(() => map.clear());
    expect(await sim.run(() => other.list())).toEqual([]);
  });

  test('a client takes turns at a lock with a member, and its writes are fenced', async () => {
    const order = [];
    const hold = (store, name) =>
      store.lock('l', async (signal) => {
        order.push(name);
        await sim.pause(300);
        await store.map('guarded').increment('k', { signal });
        order.push(name);
        return signal;
      });
    const first = hold(member, 'member');
    await sim.sleep(100);
    expect((await sim.failure(() => client.lock('l', () => 1, { ifFree: true }))).code).toBe(
      'LOCKED',
    );
    expect((await sim.failure(() => client.lock('l', () => 1, { timeoutMs: 20 }))).code).toBe(
      'TIMEOUT',
    );
    const [, signal] = await sim.run(() => Promise.all([first, hold(client, 'client')]));
    expect(order.join()).toBe('member,member,client,client');
    expect((await sim.failure(() => client.map('guarded').set('k', 0, { signal }))).code).toBe(
      'LEASE_LOST',
    );
  });

  test('a client adds and steers jobs, within the bounds of its member', async () => {
    const queue = client.queue('mails');
    await sim.run(() => Promise.all([...'abc'].map((id) => queue.add({ id }, { id }))));
    expect((await sim.failure(() => queue.add({}))).message).toContain('jobCountMax of 3');
    const stop = member
      .queue('mails')
      .work(({ id }) => id === 'a' || Promise.reject(new Error('no')), { attempts: 1 });
    await sim.sleep(500);
    await sim.run(stop);
    expect(await sim.run(() => queue.failed({ after: 'b' }))).toEqual([
      { id: 'c', data: { id: 'c' }, attempt: 1, error: 'no' },
    ]);
    expect(await sim.run(() => Promise.all([queue.retry('b'), queue.remove('a')]))).toEqual([
      true,
      false,
    ]);
    expect(await sim.run(() => queue.counts())).toEqual({ waiting: 1, running: 0, failed: 1 });
  });

  test('the calls that need a copy name that role', () => {
    const map = client.map('things');
    for (const call of [map.peek, map.watch, client.queue('jobs').work, client.schedule])
      expect(call).toThrow("openStore({ role: 'copy' })");
  });

  test('close lets open calls end, and later ones fail', async () => {
    const map = client.map('last');
    const calls = [map.set('k', 1), map.get('k'), map.increment('k')];
    await sim.run(() => client.close());
    expect(await Promise.all(calls)).toEqual([true, 1, 2]);
    expect((await sim.failure(() => map.get('k'))).code).toBe('CLOSED');
  });
});

test('without a store a client fails within seconds, says why, and founds none', async () => {
  const sim = await simulatedStore({ count: 1, isFounded: false });
  await sim.sleep(1_000);
  const failureOf = async (name, options) => {
    const client = await addClient(sim, name, options);
    const { code, detail, mayHaveRun } = await sim.run(
      () =>
        client
          .map('m')
          .set('k', 1)
          .catch((error) => error),
      7_000,
    );
    return `${code} ${mayHaveRun} ${detail}`;
  };
  expect(await failureOf('c1', {})).toMatch(
    /^UNREACHABLE false no member of the cluster "app" serves its store\. .*:7950: .*3/,
  );
  expect(await failureOf('c2', { name: 'other' })).toContain('a member of another cluster, "app"');
  expect(await failureOf('c3', { peers: 'nowhere,app:9' })).toMatch(
    /"nowhere" does not resolve\. .*:9: the port is closed$/,
  );
  sim.world.pause('n1');
  expect(await failureOf('c4', { peers: 'app:7950' })).toContain('no answer within 3 s');
});

test.each([1, 2, 3])(
  'writes run once through killed, frozen and closing members: seed %i',
  async (seed) => {
    const sim = await simulatedStore({ seed });
    const client = await addClient(sim, 'script');
    const map = client.map('counts');
    let [count, isDone] = [0, false];
    const hammer = async (key) => {
      for (let own = 1; !isDone; own += 1, count += 1) {
        expect([await map.increment(key, { timeoutMs: 30_000 }), await map.get(key)]).toEqual([
          own,
          own,
        ]);
        await sim.pause(40);
      }
    };
    const hammering = Promise.all([...'abc'].map(hammer));
    const faults = {
      kill: (name) => sim.world.crash(name, { type: 'process' }),
      freeze: (name) => sim.world.pause(name),
      lose: (name) => sim.world.block([name], ['script']),
      cut: (name) =>
        sim.world.block(
          [name],
          sim.names.filter((one) => one !== name),
        ),
      close: (name) => sim.close(name),
    };
    for (const [kind, begin] of Object.entries(faults)) {
      await sim.sleep(200 + seed);
      const { name } = memberOf(sim, client);
      const undo = await begin(name);
      const before = count;
      await sim.until(() => count > before + 9, 12_000);
      if (kind === 'freeze') sim.world.resume(name);
      else if (typeof undo === 'function') undo();
      else sim.world.restart(name);
      await sim.untilStoreWorks();
    }
    isDone = true;
    await sim.run(() => hammering);
    const sums = await sim.run(() => sim.storeLeader().store.map('counts').list());
    expect(sums.reduce((sum, [, value]) => sum + value, 0)).toBe(count);
  },
);

test('a member refuses clients past its bounds with the cause, and its own calls go on', async () => {
  const sim = await simulatedStore({ options: { clientCountMax: 1, bytesMax: 2_000 } });
  const { store, cluster, gauges } = sim.storeLeader();
  const options = { peers: cluster.name, port: 1 };
  const [first, second] = [
    await addClient(sim, 'c1', options),
    await addClient(sim, 'c2', options),
  ];
  const full = await sim.failure(() => first.map('m').set('k', 'x'.repeat(2_000)));
  expect(full.message).toMatch(/^\[STORE_FULL].*bytesMax of 2000/);
  expect((await sim.failure(() => second.map('m').get('k'))).message).toMatch(
    /^\[OVERLOADED].*1 clients, which is its clientCountMax/,
  );
  expect([
    await sim.run(() => store.map('m').set('k', 1)),
    gauges['cluster.store.clients'],
  ]).toEqual([true, 1]);
  await sim.run(() => first.close());
  expect(await sim.run(() => second.map('m').get('k'))).toBe(1);
});
