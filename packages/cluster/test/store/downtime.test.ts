import { expect, test } from 'vitest';
import { FILE, putFile } from '../simulated-restore.js';
import { simulatedStore } from './simulated-store.js';

const [MINUTE_MS, HOUR_MS, YEAR_MS] = [60_000, 3_600_000, 365 * 86_400_000];
const RECORD = '/data/store/time.json';

/** A store with keys of 15 s and of 10 hours. A process starts with the error of its clock in `wrongMs`. */
async function storeWithKeys(settings = {}) {
  const wrongMs = settings.wrongMs ?? {};
  const onStart = ({ node, name }) => node.clock.jumpWall(wrongMs[name] ?? 0);
  const sim = await simulatedStore({ onStart, ...settings });
  const map = () => sim.stores()[0].map('m');
  await sim.run(() => map().set('short', 1, { ttlMs: 15_000 }));
  await sim.run(() => map().set('long', 1, { ttlMs: 10 * HOUR_MS }));
  const endMs = sim.nowMs() + 10 * HOUR_MS;
  const start = async (names = sim.names) => {
    for (const name of names) sim.world.restart(name);
    await sim.until(() => names.every((name) => sim.at(name).store !== undefined));
  };
  return Object.assign(sim, {
    wrongMs,
    map,
    start,
    async down(durationMs, names = sim.names) {
      for (const name of names) sim.world.crash(name);
      await sim.sleep(durationMs);
    },
    /** The time that the store has not counted, in whole seconds; negative if it has counted too much. */
    lostSeconds: () =>
      sim.run(async () => {
        const lostMs = (await map().ttl('long', { timeoutMs: 60_000 })) - (endMs - sim.nowMs());
        return Math.floor((lostMs + 50) / 1_000);
      }),
  });
}

test.each(['crash', 'close'])('no call acts on the time from before a %s of all', async (how) => {
  const sim = await storeWithKeys();
  await sim.run(() => sim.map().increment('window', { ttlMs: 15_000 }));
  await sim.run(() =>
    sim
      .stores()[0]
      .queue('q')
      .add('due', { delayMs: 50 * MINUTE_MS }),
  );
  await sim.run(() =>
    sim
      .stores()[0]
      .queue('q')
      .add('later', { delayMs: 70 * MINUTE_MS }),
  );
  if (how === 'close') await sim.closeTogether(sim.names);
  await sim.down(HOUR_MS);
  await sim.start();
  const peeked = new Set();
  const ran = [];
  sim.world.check('peek', () => {
    for (const store of sim.stores()) peeked.add(store.map('m').peek('short'));
  });
  const calls = (store) => {
    const map = store.map('m');
    store.queue('q').work((data) => ran.push(data));
    return Promise.all([
      map.get('short'),
      map.list({ prefix: 's' }),
      store.transaction((tx) => tx.get(map, 'short')),
      map.set('short', 2, { ifPresent: true }),
    ]);
  };
  const counts = () => Promise.all(sim.stores().map((one) => one.map('m').increment('window')));
  const [sums, ...answers] = await sim.run(() =>
    Promise.all([counts(), ...sim.stores().map(calls)]),
  );
  expect(answers).toEqual(Array(3).fill([undefined, [], undefined, false]));
  expect(sums.sort()).toEqual([1, 2, 3]);
  await sim.sleep(2_000);
  expect([ran, [...peeked], await sim.lostSeconds()]).toEqual([['due'], [undefined], 0]);
});

test('a gap counts once, through crashes of leaders and repeated restarts', async () => {
  const sim = await storeWithKeys();
  for (const afterMs of [0, 3, 6, 10, 15, 100]) {
    await sim.down(HOUR_MS);
    await sim.start();
    await sim.world.runUntilAsync(() => sim.storeLeader() !== undefined, MINUTE_MS);
    await sim.sleep(afterMs);
  }
  await sim.down(0, [sim.storeLeader().name]);
  expect(await sim.lostSeconds()).toBe(0);
});

test('two voters confirm a gap, also if one has stayed up or has missed an election', async () => {
  const sim = await storeWithKeys();
  const { name: first } = sim.storeLeader();
  await sim.down(0, [first]);
  await sim.untilStoreWorks();
  await sim.down(HOUR_MS);
  const [second, third] = sim.names.filter((name) => name !== first);
  await sim.start([first, second]);
  expect(await sim.lostSeconds()).toBe(0);
  await sim.down(MINUTE_MS, [second]);
  await sim.start([third]);
  expect(await sim.lostSeconds()).toBe(0);
});

test.each([
  ['is set ahead', 0, YEAR_MS],
  ['is set back', 0, -YEAR_MS],
  ['was behind, and is corrected', -YEAR_MS, 0],
])('one clock that %s during a downtime changes nothing', async (_, beforeMs, afterMs) => {
  const sim = await storeWithKeys({ wrongMs: { n1: beforeMs } });
  sim.wrongMs.n1 = afterMs;
  await sim.down(HOUR_MS);
  await sim.start(['n1', 'n2']);
  // The leader waits for the voter that can decide.
  await sim.until(() => sim.storeLeader());
  await sim.start(['n3']);
  expect(await sim.lostSeconds()).toBe(0);
});

test('the records follow clocks that are set while the store runs', async () => {
  const sim = await storeWithKeys();
  for (const name of sim.names) {
    sim.world.jumpWall(name, YEAR_MS);
    sim.wrongMs[name] = YEAR_MS;
  }
  await sim.sleep(1_000);
  await sim.down(HOUR_MS);
  await sim.start();
  expect(await sim.lostSeconds()).toBe(0);
});

test('a gap without a majority is reported, and never counts against later keys', async () => {
  const sim = await storeWithKeys();
  await sim.down(HOUR_MS);
  sim.wrongMs.n1 = -YEAR_MS;
  await sim.start(['n1', 'n2']);
  const lostSeconds = await sim.lostSeconds();
  expect(lostSeconds).toBeGreaterThanOrEqual(3_600);
  const warning = sim.log.find(({ message }) => message.includes('no majority of the voters'));
  expect(warning.unconfirmedMs).toBeGreaterThan(HOUR_MS);
  // The old record of n3 and the corrected clock of n1 would both add that hour.
  await sim.down(0);
  sim.wrongMs.n1 = 0;
  await sim.start(['n1', 'n3']);
  expect(await sim.lostSeconds()).toBeGreaterThanOrEqual(lostSeconds);
});

test('a voter without a record confirms nothing, until a leader has told it the time', async () => {
  const sim = await storeWithKeys();
  const forget = (name) => sim.run(() => sim.world.disk(name).remove(RECORD));
  await sim.down(HOUR_MS);
  await forget('n1');
  await sim.start();
  expect(await sim.lostSeconds()).toBe(0);
  await sim.down(HOUR_MS);
  await forget('n2');
  await sim.start();
  expect(await sim.lostSeconds()).toBe(0);
  await sim.down(HOUR_MS);
  for (const name of ['n1', 'n2']) await forget(name);
  await sim.start();
  expect(await sim.lostSeconds()).toBeGreaterThanOrEqual(3_600);
});

test('a single voter is trusted, and its wrong clock shortens no lease', async () => {
  const sim = await storeWithKeys({ count: 2, options: { expect: 1 } });
  const [{ name }, [{ store }]] = [sim.storeLeader(), sim.storeFollowers()];
  const signal = await sim.run(
    () => new Promise((held) => store.lock('l', (given) => new Promise(() => held(given)))),
  );
  await sim.down(0, [name]);
  sim.wrongMs[name] = HOUR_MS;
  await sim.start([name]);
  expect(await sim.lostSeconds()).toBe(-3_600);
  await sim.sleep(10_000);
  const error = await sim.failure(() => sim.at(name).store.lock('l', () => 1, { ifFree: true }));
  expect([error.code, signal.aborted]).toEqual(['LOCKED', false]);
});

test('a downtime does not lengthen the lease of a holder that has died', async () => {
  const sim = await storeWithKeys();
  await sim.down(HOUR_MS);
  await sim.start();
  const [store] = sim.stores();
  await sim.run(() => new Promise((held) => store.lock('l', () => new Promise(() => held(1)))));
  await sim.down(HOUR_MS);
  await sim.start();
  await sim.untilStoreWorks();
  const lock = () => sim.stores()[0].lock('l', () => 'free', { timeoutMs: 11_000 });
  expect(await sim.run(lock)).toBe('free');
});

test("a restore counts the time since the backup's date, whatever one clock shows", async () => {
  const options = {};
  const sim = await storeWithKeys({ options });
  await sim.sleep(9_000);
  await sim.run(() => sim.at('n2').store.backup(FILE));
  const bytes = await sim.run(() => sim.world.disk('n2').readFile(FILE));
  await sim.down(HOUR_MS);
  for (const name of sim.names) sim.world.loseDisk(name);
  await putFile(sim, 'n1', bytes);
  Object.assign(options, { restoreFrom: FILE });
  sim.wrongMs.n1 = YEAR_MS;
  await sim.start();
  expect(await sim.run(() => sim.at('n3').store.map('m').get('short'))).toBeUndefined();
  expect(await sim.lostSeconds()).toBe(0);
  await sim.down(HOUR_MS);
  await sim.start();
  expect(await sim.lostSeconds()).toBe(0);
});

test('fencing tokens rise through two restores of one backup, and through a new store', async () => {
  const options = { restoreFrom: '' };
  const sim = await storeWithKeys({ options, wrongMs: { n1: YEAR_MS } });
  const tokens = [];
  const lock = () => sim.run(() => sim.stores()[0].lock('l', (_, token) => tokens.push(token)));
  await sim.run(() => sim.at('n2').store.backup(FILE));
  const bytes = await sim.run(() => sim.world.disk('n2').readFile(FILE));
  for (const restoreFrom of [FILE, FILE, '']) {
    await lock();
    await lock();
    for (const name of sim.names) sim.world.loseDisk(name);
    await putFile(sim, 'n2', bytes);
    options.restoreFrom = restoreFrom;
    sim.wrongMs.n1 *= -1;
    await sim.start();
  }
  await lock();
  expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
  expect(tokens.every(Number.isSafeInteger)).toBe(true);
});

test('an idle store with keys that expire writes neither commands nor records', async () => {
  const sim = await storeWithKeys();
  await sim.sleep(20_000);
  const look = async () => [
    sim.storeLeader().store.status().raft.lastIndex,
    await sim.run(() => sim.world.disk('n1').readFile(RECORD)),
  ];
  const before = await look();
  await sim.sleep(25_000);
  expect(await look()).toEqual(before);
});
