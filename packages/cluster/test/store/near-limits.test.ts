// Tests that a healthy store works just below each of its limits, and that a refusal ends with its cause.
import { afterEach, describe, expect, test } from 'vitest';
import { simulatedCluster } from '../simulated-cluster.js';
import { mockContainer } from './mock-container.js';
import { addClient } from './simulated-clients.js';
import { expectNoHarm, MIB, SEEDS, storeOn, takeRoom, VALUE } from './simulated-disks.js';
import { loneStore, simulatedStore } from './simulated-store.js';

const COPY = { role: 'copy', directory: undefined, expect: undefined };
const { execArgv } = process;

afterEach(() => {
  process.execArgv = execArgv;
});

const codeOf = (sim, call) => sim.run(call).catch(({ code }) => code);

/** Writes the same keys again and again. */
function overwrite(sim, map, keyCount, roundCount) {
  return sim.run(async () => {
    for (let at = 0; at < keyCount * roundCount; at += 1) {
      await map.set(at % keyCount, VALUE);
      await sim.pause(50);
    }
  });
}

describe('memory', () => {
  test('a store at 95 % of the bound that its heap allows takes any number of overwrites', async () => {
    process.execArgv = ['--max-old-space-size=3'];
    const { sim, store } = await loneStore();
    await overwrite(sim, store.map('m'), 20, 3);
    const { bytes, bytesMax } = store.status();
    expect(bytes / bytesMax).toBeGreaterThan(0.95);
    expect(await codeOf(sim, () => store.map('m').set('more', VALUE))).toBe('STORE_FULL');
  });

  test('a full store that gets no calls has room again when its keys expire', async () => {
    const { sim, store } = await loneStore({ bytesMax: 120_000 });
    const set = (key) => codeOf(sim, () => store.map('m').set(key, VALUE, { ttlMs: 60_000 }));
    expect([await set('a'), await set('b'), await set('c')]).toEqual([true, true, 'STORE_FULL']);
    await sim.sleep(62_000);
    expect([await set('c'), await set('d')]).toEqual([true, true]);
  });

  test("all members follow the room in one voter's container", async () => {
    const container = mockContainer({}, 0.85 * 8 * MIB);
    const sim = await simulatedStore({ isStarted: false, isFounded: false });
    sim.options.cluster.n3 = { containerBytes: 8 * MIB };
    for (const name of [...sim.names]) sim.add(name);
    await sim.untilStoreWorks();
    const set = (key) => codeOf(sim, () => sim.at('n1').store.map('m').set(key, VALUE));
    for (let at = 0; at < 20; at += 1) {
      expect(await set(at)).toBe(true);
      await sim.sleep(1_100);
    }
    container.usedBytes = 0.96 * 8 * MIB;
    await sim.sleep(2_500);
    expect(await set('more')).toBe('STORE_FULL');
    container.usedBytes = 0.85 * 8 * MIB;
    await sim.sleep(2_500);
    expect(await set('more')).toBe(true);
    container.usedBytes = 0.96 * 8 * MIB;
    await sim.sleep(2_500);
    sim.world.crash('n3');
    await sim.sleep(20_000);
    expect(await set('most')).toBe('STORE_FULL');
    await sim.sleep(50_000);
    expect(await set('most')).toBe(true);
  });
});

describe("a copy's heap", () => {
  /** One voter. `addCopy` starts a copy that holds at most 512 KiB. */
  async function withSmallCopy(options = {}) {
    const storeOf = ({ name }) => (name === 'web' ? COPY : { expect: 1, ...options });
    const sim = await simulatedStore({ count: 1, storeOf });
    const addCopy = async () => {
      process.execArgv = ['--max-old-space-size=1'];
      sim.add('web');
      await sim.until(() => sim.at('web')?.store?.status().isReady || sim.at('web')?.faults[0]);
      await sim.sleep(1_000);
      return sim.at('web');
    };
    return { sim, map: sim.at('n1').store.map('m'), addCopy };
  }

  test('a copy at 95 % of its limit follows any number of overwrites', async () => {
    const { sim, map, addCopy } = await withSmallCopy();
    await overwrite(sim, map, 10, 1);
    await addCopy();
    await overwrite(sim, map, 10, 3);
    expectNoHarm(sim);
  });

  test.each([
    ['its log', {}, 12],
    ['its snapshot', { logBytesMax: MIB }, 30],
  ])('a copy joins a store that has shrunk, although %s is larger', async (_, options, count) => {
    const { sim, map, addCopy } = await withSmallCopy(options);
    await overwrite(sim, map, count, 1);
    await sim.run(async () => {
      for (let at = 1; at < count; at += 1) await map.delete(at).then(() => sim.pause(10));
    });
    const { store, faults } = await addCopy();
    expect(faults).toEqual([]);
    expect(store.map('m').peek(0)).toBe(VALUE);
  });
});

describe('disks', () => {
  test.each(SEEDS)('a store at 90 % of its disks takes overwrites, seed %i', async (seed) => {
    const sim = await storeOn(6 * MIB, { seed });
    const { store } = sim.storeFollowers()[0];
    await sim.sleep(2_000);
    await overwrite(sim, store.map('m'), Math.floor((0.9 * store.status().bytesMax) / 50_200), 4);
    expectNoHarm(sim);
  });

  test.each(SEEDS)('a disk that is full for a second refuses nothing, seed %i', async (seed) => {
    const sim = await storeOn(16 * MIB, { seed });
    const map = sim.storeLeader().store.map('m');
    await overwrite(sim, map, 10, 1);
    const remove = await takeRoom(sim, sim.storeFollowers()[0].name, 300_000);
    const writing = (async () => {
      for (let at = 0; at < 20; at += 1) await map.set(`new ${at}`, 1).then(() => sim.pause(200));
    })().catch((error) => error);
    await sim.sleep(1_000);
    await remove();
    expect(await sim.run(() => writing)).toBeUndefined();
  });
});

describe('open calls', () => {
  test.each(['member', 'client'])(
    'the writes of a %s that have timed out in an outage hold no room afterwards',
    async (role) => {
      process.execArgv = ['--max-old-space-size=8'];
      const sim = await simulatedStore({ options: { bytesMax: 2 * MIB } });
      const { cluster, store } = sim.at('n1');
      const caller = role === 'member' ? store : await addClient(sim, 'c', { peers: cluster.name });
      const map = caller.map('m');
      const burst = async (count) => {
        const write = (_, at) => map.set(at, VALUE, { timeoutMs: 2_000 }).catch(({ code }) => code);
        return new Set(await sim.run(() => Promise.all(Array.from({ length: count }, write))));
      };
      // The calls of clients get half as much of the heap.
      const fittingCount = role === 'member' ? 10 : 4;
      expect(await burst(fittingCount)).toEqual(new Set([true]));
      for (const name of ['n2', 'n3']) sim.world.crash(name);
      for (let count = 0; count < 3; count += 1) expect(await burst(12)).toContain('OVERLOADED');
      for (const name of ['n2', 'n3']) sim.world.restart(name);
      await sim.sleep(1);
      await sim.untilStoreWorks();
      await sim.sleep(2_000);
      for (let count = 0; count < 3; count += 1)
        expect(await burst(fittingCount)).toEqual(new Set([true]));
    },
  );

  test('a client that has lost its power gives its place to another', async () => {
    const { sim } = await loneStore({ clientCountMax: 1 });
    const [first, second] = [await addClient(sim, 'first'), await addClient(sim, 'second')];
    const set = (client) => codeOf(sim, () => client.map('m').set('k', 1));
    expect([await set(first), await set(second)]).toEqual([true, 'OVERLOADED']);
    sim.world.crash('first');
    await sim.sleep(60_000);
    expect(await set(second)).toBe(true);
  });

  test('a queue at its jobCountMax takes a job for each one that ends', async () => {
    const { sim, store } = await loneStore({ jobCountMax: 2 });
    const queue = store.queue('q');
    const add = (id) => codeOf(sim, () => queue.add(0, { id }));
    expect([await add('a'), await add('b'), await add('c')]).toEqual(['a', 'b', 'STORE_FULL']);
    queue.work(() => undefined, { keepDone: { count: 9 } });
    await sim.sleep(500);
    expect([await add('c'), await add('d')]).toEqual(['c', 'd']);
  });
});

test('voters that swap addresses in a quick restart are not taken for copied directories', async () => {
  const sim = await simulatedStore();
  await sim.run(() => sim.at('n1').store.map('m').set('k', 1));
  for (const name of ['n2', 'n3']) sim.world.crash(name);
  const [second, third] = ['n2', 'n3'].map(sim.saveDisk);
  sim.restoreDisk('n2', third);
  sim.restoreDisk('n3', second);
  for (const name of ['n2', 'n3']) sim.world.restart(name);
  await sim.sleep(1);
  await sim.untilStoreWorks();
  expect(await sim.run(() => sim.at('n2').store.map('m').get('k'))).toBe(1);
  expect(sim.running().flatMap(({ faults }) => faults)).toEqual([]);
});

test('a group takes commands up to its limit of open bytes, and again when they have ended', async () => {
  const sim = await simulatedCluster({ count: 1, expect: 1 }).settle();
  const { group } = sim.at('n1');
  const command = { add: 'x'.repeat(1_000_000) };
  const burst = () => {
    const stop = new AbortController();
    const submit = () => group.submit(command, { signal: stop.signal }).catch(({ code }) => code);
    const codes = Promise.all(Array.from({ length: 68 }, submit));
    stop.abort();
    return codes;
  };
  const expected = [...Array(67).fill('ABORTED'), 'OVERLOADED'];
  expect([await sim.run(burst), await sim.run(burst)]).toEqual([expected, expected]);
  expect(await sim.run(() => group.submit(command))).toBe(0);
});

test('clients that do not read hold up large answers only until they are dropped', async () => {
  const { sim, store } = await loneStore();
  await sim.run(() => store.map('m').set('large', 'x'.repeat(1_000_000)));
  const clients = [];
  const names = Array.from({ length: 16 }, (_, at) => `stuck${at}`);
  for (const name of ['reader', ...names]) clients.push((await addClient(sim, name)).map('m'));
  await sim.run(() => Promise.all(clients.map((map) => map.get('none'))));
  const [reader, ...stuck] = clients;
  const get = (key) => codeOf(sim, () => reader.get(key).then((value) => value?.length));
  const ask = async (count) => {
    for (let at = 0; at < count; at += 1) {
      for (const map of stuck) map.get('large').catch(() => undefined);
      await sim.sleep(1);
    }
    await sim.sleep(50);
  };
  sim.world.mute(['n1'], names);
  await ask(4);
  expect(await get('large')).toBe(1_000_000);
  await ask(1);
  await get('large');
  expect(sim.log.map(({ reason }) => reason).join()).toContain('clients that read slowly');
  expect(await get('none')).toBeUndefined();
  for (const name of names) sim.world.crash(name);
  await sim.sleep(60_000);
  expect(await get('large')).toBe(1_000_000);
});
