import { expect, test } from 'vitest';
import { loneStore, simulatedStore } from './simulated-store.js';

const forEver = () => new Promise(() => undefined);
const untilAborted = (signal) => new Promise((end) => signal.addEventListener('abort', end));

test('callers get a lock in the order of their calls, and other names do not wait', async () => {
  const { sim, store } = await loneStore();
  const events = [];
  const hold = (name, caller) =>
    store.lock(name, async () => {
      events.push(`+${caller}`);
      await sim.pause(name === 'l' ? 100 : 50);
      events.push(`-${caller}`);
    });
  await sim.run(
    () => Promise.all([hold('l', 1), hold('l', 2), hold('l0', 'x'), hold('l', 3)]),
    500,
  );
  expect(events.join(' ')).toBe('+1 +x -x -1 +2 -2 +3 -3');
});

test('a lock is free when its call has ended, and a caller that has given up never runs', async () => {
  const { sim, store } = await loneStore();
  const ran = [];
  const other = (options) =>
    store.lock('l', () => ran.push(options), options).catch(({ code }) => code);
  await sim.run(async () => {
    const waiting = () => Promise.all([other({ timeoutMs: 100 }), other({ ifFree: true })]);
    expect(await store.lock('l', waiting)).toEqual(['TIMEOUT', 'LOCKED']);
    expect(await other({ signal: AbortSignal.abort() })).toBe('ABORTED');
    await other({ ifFree: true });
  });
  expect(ran).toEqual([{ ifFree: true }]);
});

test("the caller's limits end only the wait, and a long hold keeps its lease", async () => {
  const { sim, store } = await loneStore();
  const controller = new AbortController();
  const hold = async (signal) => {
    controller.abort();
    await sim.pause(45_000);
    return [
      signal.aborted,
      await store.lock('l', () => 0, { ifFree: true }).catch(({ code }) => code),
    ];
  };
  const limits = { timeoutMs: 100, signal: controller.signal };
  expect(await sim.run(() => store.lock('l', hold, limits))).toEqual([false, 'LOCKED']);
});

test.each(['opening', 'renewal'])('a lease counts from the sending of its %s', async (step) => {
  const { sim, store } = await loneStore();
  let lostAtMs = 0;
  const hold = (signal) => untilAborted(signal).then(() => (lostAtMs = sim.nowMs()));
  const sentAtMs = sim.nowMs() + (step === 'opening' ? 0 : 2_000);
  const holding = store.lock('l', hold).catch(({ code }) => code);
  if (step === 'renewal') await sim.sleep(1_900);
  const resume = sim.hangDisk('n1');
  await sim.sleep(2_500);
  resume();
  await sim.sleep(500);
  sim.hangDisk('n1');
  expect(await sim.run(() => holding)).toBe('LEASE_LOST');
  expect(Math.round((lostAtMs - sentAtMs) / 500) * 500).toBe(8_000);
});

test('a holder whose process was blocked fails, although no timer has run yet', async () => {
  const { sim, store } = await loneStore();
  const { clock } = sim.at('n1').node;
  const blocked = () => {
    const nowMs = clock.nowMs.bind(clock);
    clock.nowMs = () => nowMs() + 8_000;
  };
  expect((await sim.failure(() => store.lock('l', blocked))).code).toBe('LEASE_LOST');
});

test("a dead holder's lock passes on after its lease, to a waiter that has lost its own", async () => {
  const sim = await simulatedStore();
  const [holder, waiter] = sim.storeFollowers();
  const tokens = [];
  void holder.store.lock('l', (_, token) => tokens.push(token) && forEver());
  await sim.sleep(200);
  const hold = async (signal, token) => {
    tokens.push(token);
    return [
      signal.aborted,
      await waiter.store.lock('l', () => 0, { ifFree: true }).catch(({ code }) => code),
    ];
  };
  const waiting = waiter.store.lock('l', hold, { timeoutMs: 60_000 });
  await sim.sleep(200);
  sim.world.pause(waiter.name);
  await sim.sleep(9_000);
  sim.world.resume(waiter.name);
  await sim.sleep(2_000);
  sim.world.crash(holder.name);
  await sim.sleep(7_500);
  expect(tokens).toHaveLength(1);
  expect(await sim.run(() => waiting, 4_000)).toEqual([false, 'LOCKED']);
  expect(tokens[1]).toBeGreaterThan(tokens[0]);
});

test('close keeps a lock until its aborted holder has stopped, and then takes no work', async () => {
  const sim = await simulatedStore({ options: { drainMs: 200 } });
  const [closing, other] = sim.storeFollowers();
  const events = [];
  const hold = async (signal) => {
    await untilAborted(signal);
    await sim.pause(300);
    events.push('stopped');
  };
  const holding = closing.store.lock('l', hold).catch(({ code }) => code);
  await sim.sleep(100);
  const next = other.store.lock('l', () => events.push('next'));
  await sim.run(() => Promise.all([closing.cluster.close(), next]), 5_000);
  expect([events, await holding]).toEqual([['stopped', 'next'], 'CLOSED']);
  expect((await sim.failure(() => closing.store.lock('l', hold))).code).toBe('CLOSED');
  expect(() => closing.store.queue('q').work(forEver)).toThrow('CLOSED');
  expect(() => closing.store.schedule('s', 1_000, forEver)).toThrow('CLOSED');
});

test('callers hold a lock one at a time, with rising tokens', async () => {
  const sim = await simulatedStore();
  const events = [];
  const hold = async (_, token) => {
    events.push(token);
    await sim.pause(50);
    events.push(token);
    return 'done';
  };
  const all = [...sim.stores(), ...sim.stores()];
  const results = await sim.run(() => Promise.all(all.map((store) => store.lock('l', hold))));
  expect(results).toEqual(Array(6).fill('done'));
  expect(events).toEqual([...events].sort((a, b) => a - b));
  expect(new Set(events).size).toBe(6);
});

test('a holder that is cut off is told before the lock passes on', async () => {
  const sim = await simulatedStore();
  const [cutOff, other] = sim.storeFollowers();
  const events = [];
  const hold = (signal) => untilAborted(signal).then(() => events.push('aborted'));
  const holding = cutOff.store.lock('l', hold).catch((error) => error.code);
  await sim.sleep(3_000);
  sim.world.partition([[cutOff.name], sim.names.filter((name) => name !== cutOff.name)]);
  await sim.run(() => other.store.lock('l', () => events.push('next')));
  expect([events, await holding]).toEqual([['aborted', 'next'], 'LEASE_LOST']);
});
