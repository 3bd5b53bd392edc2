import { expect, test } from 'vitest';
import { z } from 'zod';
import { simulatedStore } from './simulated-store.js';

const YEAR_MS = 365 * 86_400_000;
const forEver = () => new Promise(() => undefined);
const untilAborted = (signal) => new Promise((end) => signal.addEventListener('abort', end));

test('a caller that gives up leaves the line, and an error frees the lock', async () => {
  const sim = await simulatedStore();
  const [a, b, c] = sim.stores();
  const failing = () => sim.pause(2_000).then(() => Promise.reject(new Error('no')));
  const holding = a.lock('l', failing).catch((error) => error.message);
  await sim.sleep(200);
  const codes = [];
  const controller = new AbortController();
  sim.world.clock.schedule(sim.nowMs() + 100, () => controller.abort());
  for (const options of [{ signal: controller.signal }, { timeoutMs: 1 }, { timeoutMs: 300 }])
    codes.push((await sim.failure(() => b.lock('l', forEver, options))).code);
  codes.push((await sim.failure(() => b.lock('l', forEver, { ifFree: true }))).code);
  expect(codes).toEqual(['ABORTED', 'TIMEOUT', 'TIMEOUT', 'LOCKED']);
  expect(await sim.run(() => c.lock('l', () => holding, { timeoutMs: 2_500 }))).toBe('no');
});

test('a lock lasts through the death of the leader, and a frozen holder fails afterwards', async () => {
  const sim = await simulatedStore({ count: 4 });
  await sim.settle();
  const [holder] = sim.storeFollowers();
  const long = holder.store.lock('l', (signal) => sim.pause(30_000).then(() => signal.aborted));
  await sim.sleep(1_000);
  sim.world.crash(sim.storeLeader().name);
  expect(await sim.run(() => long)).toBe(false);
  const frozen = async () => {
    sim.world.pause(holder.name);
    await sim.pause(9_000);
    sim.world.resume(holder.name);
  };
  expect((await sim.failure(() => holder.store.lock('l', frozen))).code).toBe('LEASE_LOST');
});

test('jobs run in order, late if delayed, and once for each id', async () => {
  const sim = await simulatedStore();
  const [adding, working] = sim.stores().map((store) => store.queue('mails', z.string()));
  const ran = [];
  const startMs = sim.nowMs();
  await sim.run(async () => {
    await adding.add('late', { delayMs: 2_000 });
    for (const data of ['first', 'again']) await adding.add(data, { id: 'one' });
    await adding.add('second', { delayMs: -5 });
    expect(await adding.remove(await adding.add('removed'))).toBe(true);
    expect(await adding.counts()).toEqual({ waiting: 3, running: 0, failed: 0 });
  });
  working.work((data) => ran.push([data, sim.nowMs() - startMs >= 2_000]));
  await sim.sleep(2_300);
  expect(ran).toEqual([
    ['first', false],
    ['second', false],
    ['late', true],
  ]);
  expect(await sim.run(() => adding.counts())).toEqual({ waiting: 0, running: 0, failed: 0 });
});

test('a job that throws waits longer each time, then fails, and can be tried again', async () => {
  const sim = await simulatedStore();
  const queue = sim.stores()[0].queue('q');
  const timesMs = [];
  queue.work(() => {
    if (timesMs.push(sim.nowMs()) <= 3) throw new Error('no mail server');
  });
  await sim.run(() => queue.add(new Date(1), { id: 7 }));
  await sim.sleep(5_000);
  expect([1, 2].map((at) => Math.floor((timesMs[at] - timesMs[at - 1]) / 1_000))).toEqual([1, 2]);
  expect(await sim.run(() => queue.failed())).toEqual([
    { id: '7', data: new Date(1), attempt: 3, error: 'no mail server' },
  ]);
  expect(await sim.run(() => queue.retry(7))).toBe(true);
  await sim.sleep(500);
  expect(timesMs).toHaveLength(4);
  expect(await sim.run(() => Promise.all([queue.failed(), queue.retry(7)]))).toEqual([[], false]);
});

test('the job of a dead worker runs again, even with one attempt', async () => {
  const sim = await simulatedStore();
  const [dying, other] = sim.running();
  dying.store.queue('q').work(forEver, { attempts: 1 });
  await sim.run(() => other.store.queue('q').add('job'));
  await sim.sleep(1_000);
  sim.world.crash(dying.name);
  const attempts = [];
  other.store.queue('q').work((_, { attempt }) => attempts.push(attempt), { attempts: 1 });
  await sim.until(() => attempts.length > 0, 12_000);
  expect(attempts).toEqual([2]);
  expect(sim.log.filter(({ message }) => message.includes('its worker was lost'))).toMatchObject([
    { level: 'warn', id: expect.any(String), lossCount: 1 },
  ]);
});

test('close finishes short work, and returns the job and the lock of long work at once', async () => {
  const sim = await simulatedStore({ options: { drainMs: 1_000 } });
  const [closing, other] = sim.running();
  const ran = [];
  const handler = async (data, { signal }) => {
    if (data === 'short') return sim.pause(900).then(() => closing.store.map('m').set('k', 1));
    await untilAborted(signal);
    throw signal.reason;
  };
  closing.store.queue('q').work(handler, { concurrency: 2, attempts: 1 });
  const holding = closing.store.lock('l', untilAborted).catch((error) => error.code);
  await sim.run(() => Promise.all(['short', 'long'].map((one) => other.store.queue('q').add(one))));
  await sim.sleep(300);
  other.store.queue('q').work((data) => ran.push(data));
  await sim.close(closing.name);
  await sim.run(() => other.store.lock('l', () => sim.pause(300), { ifFree: true }));
  expect([ran, await holding, other.store.map('m').peek('k')]).toEqual([['long'], 'CLOSED', 1]);
});

async function withTicks(when, options?) {
  const ticks = [];
  const onStore = ({ store }) => store.schedule('s', when, (at) => ticks.push(+at), options);
  // The parser of cron reads the machine's clock, although it does not use the result.
  const world = { trapsAmbient: typeof when === 'number' };
  return { sim: await simulatedStore({ onStore, world }), ticks };
}

test('each tick runs once, through the death of the leader and a wrong clock of a follower', async () => {
  const { sim, ticks } = await withTicks(1_000);
  const [wrong] = sim.storeFollowers();
  sim.world.jumpWall(wrong.name, YEAR_MS);
  await sim.sleep(5_000);
  sim.world.jumpWall(wrong.name, -YEAR_MS);
  sim.world.crash(sim.storeLeader().name);
  await sim.sleep(8_000);
  expect(ticks.length).toBeGreaterThan(12);
  expect(ticks).toEqual(ticks.map((_, at) => ticks[0] + 1_000 * at));
});

test.each([YEAR_MS, 6_000, -6_000])(
  'a schedule survives a jump by %i ms and back',
  async (byMs) => {
    const { sim, ticks } = await withTicks('* * * * * *');
    for (const stepMs of [0, byMs, -byMs]) {
      for (const name of sim.names) sim.world.jumpWall(name, stepMs);
      await sim.sleep(4_000);
    }
    await sim.sleep(6_000);
    expect(new Set(ticks).size).toBe(ticks.length);
    expect(Math.abs(sim.world.clock.wallMs() - ticks.at(-1))).toBeLessThan(1_100);
  },
);

test('of the ticks that are missed while all members are down, the last one runs', async () => {
  const { sim, ticks } = await withTicks('0 * * * *', { timeZone: 'Asia/Kolkata' });
  const passMs = async (byMs) => {
    for (const name of sim.names) sim.world.jumpWall(name, byMs);
    await sim.sleep(3_000);
  };
  await passMs(0);
  await passMs(3_600_000);
  await sim.closeTogether(sim.names);
  for (const name of sim.names) sim.world.restart(name);
  // A new process begins with the world's clock.
  await sim.sleep(1);
  await passMs(6 * 3_600_000);
  await sim.sleep(8_000);
  expect(ticks.map((atMs) => (atMs - ticks[0]) / 3_600_000)).toEqual([0, 5]);
  expect(new Date(ticks[0]).getUTCMinutes()).toBe(30);
});

test('an idle store writes no command', async () => {
  const sim = await simulatedStore();
  const { store } = sim.storeLeader();
  store.queue('q').work(forEver);
  await sim.run(() => store.lock('l', () => undefined));
  await sim.sleep(50_000);
  const { lastIndex } = store.status().raft;
  await sim.sleep(30_000);
  expect([store.status().raft.lastIndex, store.status().bytes]).toEqual([lastIndex, 0]);
});

test('a burst of writes that overloads a member costs it no lock', async () => {
  const sim = await simulatedStore({ count: 1, options: { expect: 1 } });
  const [store] = sim.stores();
  const map = store.map('m');
  const burst = async (signal) => {
    const resume = sim.hangDisk('n1');
    // Ever smaller values fill the last bytes of the room for open commands.
    const lengths = [1e6, 1e4, 100, 1].flatMap((length) => Array(110).fill(length));
    const writes = lengths.map((length, at) =>
      map.set('k', 'v'.repeat(length), { timeoutMs: 9_000 + at }),
    );
    const ends = Promise.allSettled(writes);
    await sim.pause(2_200);
    resume();
    return [(await ends).some(({ reason }) => reason?.code === 'OVERLOADED'), signal.aborted];
  };
  expect(await sim.run(() => store.lock('l', burst))).toEqual([true, false]);
});

test('a schedule that is new after a long stop of all members runs no earlier tick', async () => {
  const ticks = [];
  const onStore = ({ store, node }) => {
    if (sim === undefined) return;
    sim.world.jumpWall(node.name, 10 * 3_600_000);
    store.schedule('s', 3_600_000, (at) => ticks.push(at));
  };
  let sim: Awaited<ReturnType<typeof simulatedStore>> | undefined;
  sim = await simulatedStore({ onStore });
  await sim.sleep(1_000);
  await sim.closeTogether(sim.names);
  for (const name of sim.names) sim.world.restart(name);
  await sim.sleep(10_000);
  expect(ticks).toEqual([]);
});
