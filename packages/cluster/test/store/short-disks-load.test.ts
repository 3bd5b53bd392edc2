import { expect, onTestFinished, test, vi } from 'vitest';
import { CommandService } from '../../src/node/group/command-service.js';
import { DiskLimits } from '../../src/node/group/disk-limits.js';
import { DiskRoom } from '../../src/node/group/disk-room.js';
import {
  expectNoHarm,
  expectUsableAgain,
  fill,
  MIB,
  SEEDS,
  storeOn,
  takeRoom,
  VALUE,
} from './simulated-disks.js';
import { holdAtVersion1 } from './version-1.js';

test.each(SEEDS)('disks that fill together refuse data and stop nobody, seed %i', async (seed) => {
  const sim = await storeOn(6 * MIB, { seed });
  const queue = sim.stores()[0].queue('jobs');
  await sim.run(() => queue.add(VALUE));
  for (const error of await fill(sim, sim.stores())) {
    expect(error.code).toBe('STORE_FULL');
    expect(error.message).toMatch(/\d+ bytes that fit on the disk of \/data\/store at .*iB free/);
  }
  const [store] = sim.stores();
  expect(store.status().bytes).toBeGreaterThan(1.5 * MIB);
  expect(store.status().warning).toContain('the disk of /data/store');

  // More than a disk holds passes through the log of the full store.
  for (let count = 0; count < 130; count += 1)
    await sim.run(() => store.map('data').set('0 0', VALUE));
  expect(await sim.run(() => store.lock('lock', () => 'held'))).toBe('held');
  const stop = queue.work(() => undefined);
  await sim.sleep(500);
  await sim.run(stop);
  expect(await sim.run(() => queue.counts())).toMatchObject({ waiting: 0, running: 0 });

  await sim.closeTogether(sim.names);
  for (const name of sim.names) sim.world.restart(name);
  await sim.untilStoreWorks();
  await expectUsableAgain(sim);
  expectNoHarm(sim);
});

test('the log takes no more than its last measurement allows, however late the next one is', async () => {
  const sim = await storeOn(6 * MIB);
  await sim.sleep(2_000);
  const late = vi.spyOn(DiskRoom.prototype, 'measure').mockReturnValue(new Promise(() => {}));
  onTestFinished(() => late.mockRestore());
  const map = sim.storeLeader().store.map('data');
  let count = 0;
  const isTaken = () =>
    map.set('k', VALUE).then(
      () => true,
      () => false,
    );
  for (; count < 130 && (await sim.run(isTaken)); count += 1) await sim.sleep(200);
  expect(count * VALUE.length).toBeGreaterThan(MIB / 2);
  expect(count * VALUE.length).toBeLessThan(3 * MIB);
  expect(await sim.failure(() => map.set('k', VALUE))).toMatchObject({ code: 'OVERLOADED' });
  late.mockRestore();
  await sim.sleep(3_000);
  await expectUsableAgain(sim);
  expectNoHarm(sim);
});

test('a copy allows for its own writes until the voters report them', async () => {
  const copy = { role: 'copy', directory: undefined, expect: undefined };
  const sim = await storeOn(6 * MIB, { storeOf: ({ name }) => (name === 'web' ? copy : {}) });
  sim.add('web');
  await sim.until(() => sim.at('web')?.store?.status().isReady, 120_000);
  await sim.sleep(3_000);
  const map = sim.at('web').store.map('data');
  const startMs = sim.nowMs();
  let count = 0;
  for (; sim.nowMs() - startMs < 250; count += 1)
    await sim.run(() => map.set('k', VALUE.repeat(4)));
  expect(count * 4 * VALUE.length).toBeLessThan(3 * MIB);
  expectNoHarm(sim);
});

test('a large write whose answers are lost is repeated only as the log has room', async () => {
  const sim = await storeOn(6 * MIB);
  await sim.sleep(2_000);
  const { send } = CommandService.prototype;
  let sentBytes = 0;
  const late = vi.spyOn(DiskRoom.prototype, 'measure').mockReturnValue(new Promise(() => {}));
  const lost = vi.spyOn(CommandService.prototype, 'send');
  lost.mockImplementation(async function* (batch, ...rest) {
    const { length } = batch.lines.join();
    sentBytes += length;
    for await (const part of send.call(this, batch, ...rest)) if (length < VALUE.length) yield part;
  });
  onTestFinished(() => void vi.restoreAllMocks());
  const writing = sim.storeFollowers()[0].store.map('data').set('k', VALUE.repeat(6));
  await sim.sleep(8_000);
  expect(sentBytes).toBeGreaterThan(12 * VALUE.length);
  expect(sentBytes).toBeLessThan(3 * MIB);
  for (const spy of [late, lost]) spy.mockRestore();
  expect(await sim.run(() => writing)).toBe(true);
  expectNoHarm(sim);
});

test('repeats that wait for room hold up no lock', async () => {
  const sim = await storeOn(1_000 * MIB);
  const { store } = sim.storeFollowers()[0];
  const lost = vi.spyOn(CommandService.prototype, 'send').mockImplementation(async function* () {});
  onTestFinished(() => void vi.restoreAllMocks());
  const writes = Array.from({ length: 8 }, (_, key) =>
    store.map('data').set(key, 'v'.repeat(270_000)),
  );
  await sim.sleep(100);
  const full = vi.spyOn(DiskLimits.prototype, 'hasRoomFor').mockReturnValue(false);
  lost.mockRestore();
  expect(await sim.run(() => store.lock('l', () => 'held', { timeoutMs: 2_000 }))).toBe('held');
  full.mockRestore();
  await sim.run(() => Promise.all(writes));
});

test("a write after another member's deletes is not refused by a copy that lacks them", async () => {
  const sim = await storeOn(6 * MIB);
  const [own, other] = [sim.storeLeader(), sim.storeFollowers()[0]].map(({ store }) =>
    store.map('data'),
  );
  await sim.sleep(2_000);
  const value = 'v'.repeat(0.51 * sim.storeLeader().store.status().bytesMax);
  await sim.run(() => own.set('a', value));
  await sim.sleep(3_000);
  onTestFinished(() => void vi.restoreAllMocks());
  const write = async () => {
    await own.delete('a');
    expect(other.peek('a')).toBeDefined();
    const full = vi.spyOn(DiskLimits.prototype, 'hasRoomFor').mockReturnValue(false);
    void sim.pause(200).then(() => full.mockRestore());
    return other.set('b', value);
  };
  expect(await sim.run(write)).toBe(true);
});

test('values that double in a snapshot leave room for it', async () => {
  const sim = await storeOn(6 * MIB);
  const write = (store, key) => store.map('data').set(key, '"'.repeat(12_000));
  expect(await fill(sim, [sim.storeLeader().store], write)).toMatchObject([{ code: 'STORE_FULL' }]);
  expect(sim.storeLeader().store.status().bytes).toBeLessThan(1.2 * MIB);
  await sim.closeTogether(sim.names);
  expect(sim.log.filter(({ message }) => message.includes('snapshot was not taken'))).toEqual([]);
});

test.each(SEEDS)(
  "the smallest voter's disk counts, also while it is down, seed %i",
  async (seed) => {
    const sim = await storeOn(24 * MIB, { seed });
    const [small, other] = sim.storeFollowers();
    await takeRoom(sim, small.name, 4 * MIB);
    await sim.sleep(12_000);
    const [error] = await fill(sim, [other.store]);
    expect(error.message).toContain(`the disk of /data/store at ${small.cluster.name}`);

    sim.world.crash(small.name);
    await sim.sleep(5_000);
    const more = () => other.store.map('data').set('more', VALUE);
    expect(await sim.failure(more)).toMatchObject({ code: 'STORE_FULL' });
    // Its disk could not take these entries, so the leader must have compacted them.
    for (let count = 0; count < 100; count += 1)
      await sim.run(() => other.store.map('data').set('0 0', VALUE));
    sim.world.restart(small.name);
    await sim.untilStoreWorks();
    await sim.run(() => sim.at(small.name).store.map('data').get('0 0'));
    // The leader's last report may still call the member silent.
    await sim.sleep(2_000);
    expectNoHarm(sim);
  },
);

test('a log without any room waits, says so, and goes on when there is room', async () => {
  const sim = await storeOn(6 * MIB);
  const { name, store, faults } = sim.storeFollowers()[0];
  await sim.sleep(1_000);
  const removeOther = await takeRoom(sim, name, 0);
  await sim.sleep(1_500);
  const heal = sim.world.disk(name).inject({ operation: 'grow', code: 'ENOSPC' });
  const map = sim.storeLeader().store.map('data');
  for (let count = 0; count < 40; count += 1) await sim.run(() => map.delete('k'.repeat(4_000)));
  await sim.until(() => store.status().problem?.includes("this server's disk is full"));
  heal();
  await removeOther();
  await sim.sleep(5_000);
  await expectUsableAgain(sim);
  expect(faults).toEqual([]);
  expect(store.status().problem).toBeUndefined();
});

test('the log of a state of its own fits itself to a small disk, too', async () => {
  const machine = () => ({ apply: () => 1, snapshot: () => 0, restore() {} });
  const sim = await storeOn(6 * MIB, { expect: 3, machine });
  await sim.settle();
  for (let count = 0; count < 130; count += 1)
    await sim.run(() => sim.leader().group.submit({ add: VALUE }));
  await expectUsableAgain(sim);
  expectNoHarm(sim);
});

test('a store at version 1 keeps to its disks, too, even with the errors of failed jobs', async () => {
  holdAtVersion1();
  const sim = await storeOn(3 * MIB);
  const { store } = sim.storeLeader();
  const queue = store.queue('jobs');
  const addSome = () => Promise.all(Array.from({ length: 50 }, () => queue.add(1)));
  expect(await fill(sim, [store], addSome)).toMatchObject([{ code: 'STORE_FULL' }]);
  const fail = () => Promise.reject(new Error('—'.repeat(1_000)));
  const stop = queue.work(fail, { attempts: 1, concurrency: 50 });
  while ((await sim.run(() => queue.counts())).waiting > 0) await sim.sleep(500);
  await sim.run(stop);
  const failed = await sim.run(() => queue.failed({ limit: 100_000 }));
  expect(failed.length).toBeGreaterThan(1_000);
  await sim.run(() => Promise.all(failed.map(({ id }) => queue.remove(id))));
  await sim.sleep(3_000);
  await expectUsableAgain(sim);
  expect(store.status().version).toBe(1);
  expectNoHarm(sim);
});
