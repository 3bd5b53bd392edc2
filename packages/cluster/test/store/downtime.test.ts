import { expect, test } from 'vitest';
import { FILE, putFile } from '../simulated-restore.js';
import { HOUR_MS, MINUTE_MS, storeWithKeys, YEAR_MS } from './store-with-keys.js';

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
