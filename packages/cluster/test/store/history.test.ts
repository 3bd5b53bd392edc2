// Tests the calls that meet the beginning or the end of a store's history.
import { expect, test } from 'vitest';
import { loseHistory } from '../campaign/history/lost-history.js';
import { FILE, putFile } from '../simulated-restore.js';
import { NEW, restoreBehindPartition } from './cut-off-restore.js';
import { addClient } from './simulated-clients.js';
import { simulatedStore } from './simulated-store.js';
import { storeWithRoles } from './store-with-roles.js';

const SEEDS = Array.from({ length: Number(process.env.SIM_SEEDS ?? 1) }, (_, at) => at + 1);

function fillCache(store) {
  const cache = store.map('cache', { bytesMax: 10_000 });
  const value = 'x'.repeat(4_000);
  const write = (key) =>
    key < 'e' ? cache.set(key, value) : store.transaction((tx) => tx.set(cache, key, value));
  return Promise.all([...'abcdefgh'].map(write)).then(() => cache.list());
}

test.each([false, true])(
  'a restore ends leases, transactions and the positions of schedules; commits under way: %s',
  async (commitsEarly) => {
    const sim = await storeWithRoles({ count: 1 });
    const mark = async () => {
      const bytes = await sim.backUp();
      return () => sim.restore(bytes, { hasNewAddresses: commitsEarly });
    };
    await loseHistory(sim, mark, commitsEarly);
  },
);

test('restoreFrom founds no second store beside a copy while a peer is cut off', async () => {
  const sim = await storeWithRoles({ count: 1 });
  const bytes = await sim.backUp();
  await sim.run(() => sim.roles.voter.map('m').set('k', 1));
  sim.storeOptions.n2 = { restoreFrom: FILE };
  sim.add('n2');
  sim.world.crash('n2');
  await putFile(sim, 'n2', bytes);
  const heal = sim.world.partition([['n1'], ['n2', 'web']]);
  sim.world.restart('n2');
  await sim.sleep(40_000);
  expect(sim.at('n2').store.status().problem).toContain('which may hold the data');
  heal();
  await sim.untilReady(['n2']);
  expect(await sim.run(() => sim.at('n2').store.map('m').get('k'))).toBe(1);
});

test('restoreFrom beside a store that answers never says that it has not answered', async () => {
  const sim = await storeWithRoles({ count: 1 });
  const bytes = await sim.backUp();
  sim.storeOptions.n2 = { restoreFrom: FILE };
  sim.add('n2');
  sim.world.crash('n2');
  await putFile(sim, 'n2', bytes);
  sim.world.degrade({ latency: { type: 'uniform', minMs: 20, maxMs: 30 } });
  sim.world.restart('n2');
  for (let round = 0; round < 500; round += 1) {
    await sim.sleep(10);
    expect(sim.at('n2')?.store?.status().problem ?? '').not.toContain('has not answered');
  }
  await sim.untilReady(['n2']);
});

// With this seed, only the copy's answer holds the restore back.
test('no restore begins while a copy hears its leader', async () => {
  const { sim, groupIds } = await restoreBehindPartition(3, 1);
  await sim.sleep(15_000);
  expect(groupIds()).toEqual([undefined, undefined, undefined]);
});

test.each(SEEDS)(
  'a restore names the copy for which it waits, and begins once the old voters stop (seed %i)',
  async (seed) => {
    const { sim, groupIds } = await restoreBehindPartition(seed, 1);
    const problem = () => sim.at('new1').store.status().problem;
    const reason = /the copy at \S+ still hears the leader/;
    await sim.until(() => reason.test(problem()), 10_000);
    for (let round = 0; round < 12; round += 1) {
      await sim.sleep(500);
      expect(problem()).toMatch(reason);
    }
    expect(groupIds()).toEqual([undefined, undefined, undefined]);
    sim.world.crash('n1');
    await sim.untilReady(NEW);
    expect(await sim.run(() => sim.at('new1').store.map('m').list())).toEqual([]);
  },
);

test.each(['n1', 'web'])('the first writes of %s keep to the bound of their map', async (first) => {
  let [filling] = [];
  const onStore = ({ name, store }) => {
    if (name === first) filling = fillCache(store);
  };
  const sim = await storeWithRoles({ count: 1, onStore });
  expect((await sim.run(() => filling)).length).toBe(2);
});

test("a client's job waits for the command that gives a new store its version", async () => {
  const disk = { syncLatency: { type: 'uniform', minMs: 100, maxMs: 100 } };
  const settings = { count: 1, options: { expect: 1 }, isFounded: false, world: { disk } };
  const sim = await simulatedStore(settings);
  const client = await addClient(sim, 'script');
  await sim.untilStoreWorks();
  expect(sim.stores()[0].status().version).toBe(1);
  await sim.run(() => client.transaction((tx) => tx.add(client.queue('mails'), 1)));
  expect((await sim.run(() => client.queue('mails').counts())).waiting).toBe(1);
});
