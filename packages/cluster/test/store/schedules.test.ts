import { expect, test } from 'vitest';
import { loneStore, simulatedStore } from './simulated-store.js';

const stepsOf = (timesMs) => timesMs.slice(1).map((atMs, at) => atMs - timesMs[at]);

test('ticks run on time, although a task throws or hangs, until the schedule is ended', async () => {
  const { sim, store } = await loneStore();
  const [ticks, lateMs] = [[], []];
  const startMs = sim.world.clock.wallMs();
  const task = (at) => {
    lateMs.push(sim.world.clock.wallMs() - at);
    if (ticks.push(+at) === 1) throw new Error('no printer');
    return new Promise(() => undefined);
  };
  const stop = store.schedule('s', 500, task);
  expect(() => store.schedule('s', 500, task)).toThrow('has a schedule "s" already');
  await sim.until(() => ticks.length === 4);
  stop();
  await sim.sleep(1_500);
  expect([ticks[0], stepsOf(ticks)]).toEqual([
    500 * Math.floor(startMs / 500 + 1),
    [500, 500, 500],
  ]);
  expect(lateMs.filter((ms) => ms < 0 || ms > 150)).toEqual([]);
  expect(sim.log).toContainEqual(
    expect.objectContaining({ message: 'the task of a schedule threw', name: 's' }),
  );
});

test('a schedule makes up for its last missed tick, unless its rule has changed', async () => {
  const { sim, store } = await loneStore();
  const ticks = { same: [], changed: [] };
  const start = (name, everyMs) => store.schedule(name, everyMs, (at) => ticks[name].push(+at));
  const stops = [start('same', 2_000), start('changed', 2_000)];
  await sim.until(() => ticks.same.length === 1 && ticks.changed.length === 1);
  for (const stop of stops) stop();
  await sim.sleep(6_300);
  start('same', 2_000);
  start('changed', 1_000);
  await sim.sleep(1_000);
  expect([stepsOf(ticks.same), stepsOf(ticks.changed)]).toEqual([[6_000], [7_000]]);
});

test('a short stall loses no tick, and a claim without an answer still runs its tick once', async () => {
  const { sim, store } = await loneStore();
  const ticks = { short: [], long: [] };
  const stallFor = async (name, everyMs, durationMs) => {
    const stop = store.schedule(name, everyMs, (at) => ticks[name].push(+at));
    await sim.until(() => ticks[name].length === 1);
    await sim.sleep(everyMs - 200);
    const resume = sim.hangDisk('n1');
    await sim.sleep(durationMs);
    resume();
    await sim.sleep(1_500);
    stop();
  };
  await stallFor('short', 400, 1_500);
  expect(new Set(stepsOf(ticks.short))).toEqual(new Set([400]));
  await stallFor('long', 20_000, 16_000);
  expect(stepsOf(ticks.long)).toEqual([20_000]);
});

test('close gives a task drainMs, aborts its signal, and begins no tick', async () => {
  const { sim, store } = await loneStore({ drainMs: 1_000 });
  const signals = [];
  store.schedule('s', 300, (_, signal) => signals.push(signal) && new Promise(() => undefined));
  await sim.until(() => signals.length === 1);
  const closing = sim.at('n1').cluster.close();
  await sim.sleep(900);
  expect(signals.map(({ aborted }) => aborted)).toEqual([false]);
  await sim.run(() => closing);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
});

test("all members share the ticks of a cron expression, in its zone and by the leader's clock", async () => {
  const sim = await simulatedStore();
  const ticks = [];
  const options = { timeZone: 'Asia/Kolkata' };
  for (const store of sim.stores())
    store.schedule('s', '0 * * * *', (at) => ticks.push(+at), options);
  await sim.sleep(500);
  sim.world.jumpWall(sim.storeFollowers()[0].name, 5 * 3_600_000);
  await sim.sleep(1_500);
  expect(ticks).toEqual([]);
  for (const _ of [1, 2]) {
    for (const name of sim.names) sim.world.jumpWall(name, 3_600_000);
    await sim.sleep(1_500);
  }
  expect([new Date(ticks[0]).getUTCMinutes(), stepsOf(ticks)]).toEqual([30, [3_600_000]]);
});

test('a schedule goes on after its clock has jumped a day ahead and back, and repeats no tick', async () => {
  const { sim, store } = await loneStore();
  const ticks = [];
  store.schedule('s', 1_000, (at) => ticks.push(+at));
  for (const byMs of [0, 86_400_000, -86_400_000, -4_000]) {
    sim.world.jumpWall('n1', byMs);
    await sim.sleep(3_000);
  }
  await sim.sleep(3_000);
  expect(new Set(ticks).size).toBe(ticks.length);
  expect(Math.abs(sim.at('n1').node.clock.wallMs() - ticks.at(-1))).toBeLessThan(1_100);
});
