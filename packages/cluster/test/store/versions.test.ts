import { afterEach, expect, test, vi } from 'vitest';
import { Replica } from '../../src/node/group/replica.js';
import { Batch } from '../../src/store/sending/batch.js';
import { addClient } from './simulated-clients.js';
import { simulatedStore } from './simulated-store.js';

afterEach(() => vi.restoreAllMocks());

/** A store whose third member announces version 1 for as long as `old.name` is set. */
async function mixedStore() {
  const old = { name: undefined };
  const viewOf = Object.getOwnPropertyDescriptor(Replica.prototype, 'view').get;
  vi.spyOn(Replica.prototype, 'view', 'get').mockImplementation(function () {
    const view = viewOf.call(this);
    if (view === undefined || old.name === undefined) return view;
    // The old member itself would never send version 2.
    const isOld = ({ name }) =>
      name === old.name || view.servers.get(view.own.id).name === old.name;
    const servers = [...view.servers].map(([id, one]) => [
      id,
      isOld(one) ? { ...one, storeVersion: 1 } : one,
    ]);
    return { ...view, servers: new Map(servers) };
  });
  const onStart = ({ name, cluster }) => {
    if (name === 'n3' && !('wasSet' in old))
      Object.assign(old, { name: cluster.name, wasSet: true });
  };
  const sim = await simulatedStore({ onStart });
  const versions = () => sim.stores().map((store) => store.status().version);
  const warnings = () => sim.log.filter(({ message }) => message.includes('has version 1'));
  return { sim, old, versions, warnings };
}

test('a new store begins at version 2, also with a write that waits for its founding', async () => {
  const writes = [];
  const onStore = ({ store }) =>
    writes.push(store.map('things').increment('k', { timeoutMs: 60_000 }));
  const sim = await simulatedStore({ onStore });
  expect((await sim.run(() => Promise.all(writes))).sort()).toEqual([1, 2, 3]);
  await sim.sleep(2_000);
  expect(sim.stores().map((store) => store.status().version)).toEqual([2, 2, 2]);
  expect(sim.log.filter(({ message }) => message.includes('version'))).toEqual([]);
});

test('a member that waits for the founding holds no write whose caller has left', async () => {
  const sim = await simulatedStore({ count: 1, isFounded: false });
  await sim.until(() => sim.stores()[0] !== undefined);
  // A batch that is still to be sent stays in memory.
  const send = vi.spyOn(Batch.prototype, 'send');
  const write = () => sim.stores()[0].map('things').set('k', 1, { timeoutMs: 100 });
  expect(await sim.failure(write)).toMatchObject({ code: 'TIMEOUT', mayHaveRun: false });
  expect(send).toHaveBeenCalled();
});

test('a store of version 1 says once what is off, and moves unasked as soon as it may', async () => {
  const { sim, old, versions, warnings } = await mixedStore();
  const { store } = sim.at('n1');
  await sim.run(() => store.lock('l', (signal) => store.map('things').set('k', 1, { signal })));
  await sim.sleep(15_000);
  expect(versions()).toEqual([1, 1, 1]);
  expect(
    warnings()
      .map(({ node }) => node)
      .sort(),
  ).toEqual(['n1', 'n2', 'n3']);
  expect(warnings()[0].message).toMatch(/not fenced.*not known to apply version 2/);
  old.name = undefined;
  await sim.until(() => versions().join() === '2,2,2');
  expect(await sim.run(() => sim.at('n2').store.map('things').get('k'))).toBe(1);
});

test('the move, and so the bound of a map, waits for an old server, also one that is down', async () => {
  const { sim, old, versions, warnings } = await mixedStore();
  await sim.sleep(2_000);
  const cache = sim.at('n1').store.map('cache', { bytesMax: 1_024 });
  const fill = async () => {
    for (let key = 0; key < 20; key += 1) await cache.set(key, 0);
    return (await cache.list()).length;
  };
  sim.world.crash('n3');
  await sim.sleep(15_000);
  expect([await sim.run(fill), versions()]).toEqual([20, [1, 1]]);
  expect(warnings().find(({ node }) => node === 'n1')).toMatchObject({
    message: expect.stringContaining(old.name),
  });
  sim.world.restart('n3');
  old.name = undefined;
  await sim.untilStoreWorks();
  await sim.until(() => versions().join() === '2,2,2');
  expect(await sim.run(fill)).toBe(9);
});

test('a new call of a queue names the awaited members, and the store moves with its jobs', async () => {
  const { sim, old, versions } = await mixedStore();
  const [queue, script] = [sim.at('n1').store.queue('q'), await addClient(sim, 'script')];
  const ran = [];
  queue.work((data) => sim.pause(6_000).then(() => ran.push(data)));
  await sim.run(async () => {
    for (const id of 'abc') await script.queue('q').add(id, { id });
    for (const call of [(own) => own.add(0, { priority: 1 }), (own) => own.get('a')])
      await expect(call(script.queue('q'))).rejects.toThrow(/INVALID_CONFIG.*needs version 2/);
    queue.work((data) => ran.push(data), { keepDone: { count: 9 } });
    await expect(queue.pause({ timeoutMs: 2_500 })).rejects.toThrow(old.name);
    expect([ran, versions()]).toEqual([[], [1, 1, 1]]);
    old.name = undefined;
    expect(await queue.result('c')).toBe(2);
    expect(await script.queue('q').get('a')).toMatchObject({ state: 'running', attempt: 1 });
    await sim.pause(4_000);
    expect([ran, await queue.counts()]).toEqual([
      [...'bca'],
      { waiting: 0, running: 0, failed: 0 },
    ]);
  });
});
