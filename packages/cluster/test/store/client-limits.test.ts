// Tests the bounds of a member's clients, and of the ids by which their writes run once.
import { afterEach, expect, test, vi } from 'vitest';
import { AnswerTable } from '../../src/core/answer-table.js';
import { ClientCommand } from '../../src/store/clients/client-command.js';
import { addClient, memberOf } from './simulated-clients.js';
import { expectNoHarm, fill, MIB, storeOn, takeRoom, VALUE } from './simulated-disks.js';
import { simulatedStore } from './simulated-store.js';

const { execArgv } = process;
const { texts } = ClientCommand.prototype;

afterEach(() => {
  process.execArgv = execArgv;
  vi.restoreAllMocks();
});

/** Lets every table forget the ids that it has at this moment, as it does after 100,000 further ones. */
function forgetIds(sim) {
  const lastIndex = sim.storeLeader().store.status().raft.lastIndex;
  const { once } = AnswerTable.prototype;
  vi.spyOn(AnswerTable.prototype, 'knowsIdsAfter').mockImplementation(
    (index) => index >= lastIndex,
  );
  vi.spyOn(AnswerTable.prototype, 'once').mockImplementation(function (command, index, run) {
    const id = command.id !== null && index > lastIndex ? `${command.id} again` : command.id;
    return once.call(this, { ...command, id }, index, run);
  });
}

async function withClient(seed) {
  const sim = await simulatedStore({ seed });
  const map = (await addClient(sim, 'script')).map('counts');
  return { sim, map, count: () => sim.run(() => sim.storeLeader().store.map('counts').get('k')) };
}

test.each([1, 2, 3])(
  'a frozen member does not run an attempt whose id is forgotten: seed %i',
  async (seed) => {
    const sim = await simulatedStore({ seed });
    const [frozen] = sim.storeFollowers();
    const others = sim.names.filter((name) => name !== frozen.name);
    const client = await addClient(sim, 'script');
    const unblock = sim.world.block(['script'], others);
    await sim.run(() => client.map('counts').increment('k'));
    unblock();
    expect(memberOf(sim, client)).toBe(frozen);
    // The member gets the attempt, and freezes with it before the leader does.
    const reconnect = sim.world.block([frozen.name], others);
    const second = client.map('counts').increment('k');
    await sim.sleep(20);
    sim.world.pause(frozen.name);
    expect(await sim.run(() => second)).toBe(2);
    forgetIds(sim);
    reconnect();
    sim.world.resume(frozen.name);
    await sim.sleep(15_000);
    expect(await sim.run(() => sim.storeLeader().store.map('counts').get('k'))).toBe(2);
    expect(AnswerTable.prototype.knowsIdsAfter).toHaveReturnedWith(false);
  },
);

test('a repeat after the ids are forgotten fails, and a first attempt does not', async () => {
  const { sim, map, count } = await withClient(1);
  await sim.run(() => map.increment('k'));
  await sim.run(() => sim.storeLeader().store.map('counts').set('other', 1));
  forgetIds(sim);
  expect(await sim.run(() => map.increment('k'))).toBe(2);
  vi.restoreAllMocks();
  const latency = { type: 'uniform', minMs: 5_000, maxMs: 5_000 };
  const heal = sim.world.degrade({ latency }, { to: ['script'] });
  const repeated = map.increment('k').catch((error) => error);
  await sim.sleep(1_000);
  forgetIds(sim);
  heal();
  expect(await sim.run(() => repeated)).toMatchObject({ code: 'ANSWER_LOST', mayHaveRun: true });
  expect(await count()).toBe(3);
});

test('a member refuses such a repeat by itself, since the log of version 1 does not', async () => {
  const { sim, map, count } = await withClient(1);
  vi.spyOn(ClientCommand.prototype, 'texts').mockImplementation(function (_, jobCountMax) {
    return texts.call(this, 1, jobCountMax);
  });
  await sim.run(() => map.increment('k'));
  const latency = { type: 'uniform', minMs: 5_000, maxMs: 5_000 };
  const heal = sim.world.degrade({ latency }, { to: ['script'] });
  const repeated = map.increment('k').catch((error) => error);
  await sim.sleep(1_000);
  forgetIds(sim);
  heal();
  expect(await sim.run(() => repeated)).toMatchObject({ code: 'ANSWER_LOST' });
  expect(await count()).toBe(2);
});

test.each(['frozen', 'cut off'])(
  'calls with a short timeout leave a member that is %s',
  async (fault) => {
    const sim = await simulatedStore();
    const [{ name }] = sim.storeFollowers();
    const others = sim.names.filter((one) => one !== name);
    const client = await addClient(sim, 'script');
    const call = () => client.map('counts').increment('k', { timeoutMs: 500 });
    const unblock = sim.world.block(['script'], others);
    await sim.run(() => client.map('counts').get('k'));
    unblock();
    if (fault === 'frozen') sim.world.pause(name);
    else sim.world.block([name], others);
    let failedCount = 0;
    while (failedCount < 20 && (await sim.run(() => call().catch(() => 0))) === 0) failedCount += 1;
    expect(failedCount).toBeGreaterThan(0);
    expect(failedCount).toBeLessThan(9);
  },
);

test('a load that the function never awaits is no unhandled rejection', async () => {
  const { sim, map } = await withClient(1);
  const client = await addClient(sim, 'other');
  const counts = client.map('counts');
  await sim.run(() => map.set('a', 1));
  const read = async (tx) => {
    tx.list(counts, { limit: 1 });
    const [first, second] = [tx.load(counts, ['a']), tx.load(counts, ['b'])];
    return [await first, await second];
  };
  expect(await sim.run(() => client.transaction(read))).toEqual([[1], [undefined]]);
});

test('a transaction that fetches key after key is told about tx.load', async () => {
  const sim = await simulatedStore();
  const client = await addClient(sim, 'script');
  const items = client.map('items');
  const keys = Array.from({ length: 300 }, (_, at) => `k${at}`);
  await sim.run(() => Promise.all(keys.map((key) => items.set(key, { count: 1 }))));
  const latency = { type: 'uniform', minMs: 10, maxMs: 10 };
  sim.world.degrade({ latency }, { to: ['script'] });
  const counts = (tx) => keys.map((key) => tx.get(items, key).count);
  const error = await sim.failure(() => client.transaction(counts, { timeoutMs: 1_000 }));
  expect(error.message).toMatch(/^\[TIMEOUT].*tx\.load/);
  const lines = sim.log.filter(({ message }) => message.includes('tx.load'));
  expect(lines).toMatchObject([{ node: 'script', level: 'warn' }]);
});

test('a write after a long silence finds a dead member before it is sent', async () => {
  const sim = await simulatedStore();
  const client = await addClient(sim, 'script');
  await sim.run(() => client.map('counts').increment('k'));
  await sim.sleep(31_000);
  sim.world.pause(memberOf(sim, client).name);
  const error = await sim.failure(() => client.map('counts').increment('k', { timeoutMs: 1_000 }));
  expect(error).toMatchObject({ code: 'TIMEOUT', mayHaveRun: false });
});

test('the open calls of clients take an eighth of the heap, and a burst of one client waits at home', async () => {
  process.execArgv = ['--max-old-space-size=96'];
  const sim = await simulatedStore();
  const { store, cluster } = sim.storeFollowers()[0];
  process.execArgv = execArgv;
  const clients = [];
  for (const name of ['c1', 'c2', 'c3'])
    clients.push(await addClient(sim, name, { peers: cluster.name, port: 1 }));
  const large = 'x'.repeat(900_000);
  const burst = (client) =>
    Promise.allSettled([1, 2, 3, 4].map((key) => client.map('m').set(key, large)));
  await sim.run(() => Promise.all(clients.map((client) => client.map('m').get('k'))));
  expect((await sim.run(() => burst(clients[0]))).map(({ value }) => value)).toEqual([
    true,
    true,
    true,
    true,
  ]);
  const resume = sim.hangDisk(sim.storeLeader().name);
  const resumeOwn = sim.hangDisk(sim.storeFollowers()[0].name);
  const bursts = Promise.all(clients.map(burst));
  await sim.sleep(300);
  const own = store.map('m').set('own', large);
  resume();
  resumeOwn();
  const errors = (await sim.run(() => bursts)).flat().flatMap(({ reason }) => reason ?? []);
  expect(errors[0]).toMatchObject({
    code: 'OVERLOADED',
    mayHaveRun: false,
    message: expect.stringContaining('12582912 bytes'),
  });
  expect(await sim.run(() => own)).toBe(true);
});

test('a transaction whose version is dropped reads all again from a newer one', async () => {
  const { sim, map } = await withClient(1);
  const client = await addClient(sim, 'slow');
  const own = client.map('counts');
  const setBoth = (value) => Promise.all([map.set('a', value), map.set('b', value)]);
  await sim.run(() => setBoth(1));
  let runCount = 0;
  const read = async (tx) => {
    runCount += 1;
    const [a] = await tx.load(own, ['a']);
    if (runCount === 1) await Promise.all([setBoth(2), sim.pause(10_100)]);
    return [a, ...(await tx.load(own, ['b']))];
  };
  expect([await sim.run(() => client.transaction(read)), runCount]).toEqual([[2, 2], 2]);
});

test('a full disk refuses the data of a client, but not the delete that shares its command', async () => {
  const sim = await storeOn(6 * MIB);
  const client = await addClient(sim, 'script');
  const map = client.map('data');
  await takeRoom(sim, sim.storeLeader().name, 2 * MIB);
  await sim.sleep(2_000);
  const [error] = await fill(sim, [client]);
  expect(error.message).toMatch(/^\[STORE_FULL].*the disk of/);
  // No bound can save a snapshot whose room is taken while it is written.
  await sim.sleep(2_000);
  await takeRoom(sim, sim.storeFollowers()[0].name, MIB / 4);
  await sim.sleep(3_000);
  const calls = [map.set('a', VALUE), map.delete('0 0'), map.set('b', VALUE), map.delete('b0')];
  const results = await sim.run(() =>
    Promise.all(calls.map((call) => call.catch(({ code }) => code))),
  );
  expect(results).toEqual(['STORE_FULL', true, 'STORE_FULL', false]);
  expectNoHarm(sim);
});
