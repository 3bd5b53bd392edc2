import { expect, test, vi } from 'vitest';
import { StoreStorage } from '../../src/store/replica/store-storage.js';
import { recoverValueIn } from '../campaign/advice.js';
import { operatorOf } from '../cli/run-command.js';
import { FILE, putFile } from '../simulated-restore.js';
import { simulatedStore } from './simulated-store.js';

const containing = (text) => expect.stringContaining(text);
const get = (sim, key) => sim.run(() => sim.stores()[0].map('m').get(key));
const set = (sim, key, value) => sim.run(() => sim.stores()[0].map('m').set(key, value));

async function roll(sim, change) {
  for (const name of sim.names) {
    await sim.close(name);
    change(name);
    sim.world.restart(name);
    await sim.until(() => sim.isReady(name), 30_000);
  }
}

test('a rolling deployment adds the store, takes it away, and brings it back', async () => {
  const withStore = new Set();
  const storeOf = ({ name }) => (withStore.has(name) ? {} : undefined);
  const sim = await simulatedStore({ expect: 3, storeOf, isFounded: false });
  await sim.settle();
  await sim.close('n1');
  withStore.add('n1');
  sim.world.restart('n1');
  await sim.settle();
  const error = await sim.failure(() => sim.at('n1').store.map('m').get('k', { timeoutMs: 500 }));
  expect(error.message).toContain('must call openStore, too');
  await sim.until(() => sim.at('n1').cluster.status().canStop);
  expect(sim.at('n1').cluster.status().problem).toContain('in the store, ');
  expect((await sim.run(() => sim.at('n1').group.backup(FILE))).sections).toEqual(['state']);

  const { run } = await operatorOf(sim);
  expect(await sim.run(() => run(['status']))).toMatchObject({
    code: 0,
    stdout: containing('is bootstrapped once'),
  });

  await roll(sim, (name) => withStore.add(name));
  let wasUnready = false;
  sim.world.check('ready', () => {
    wasUnready ||= !sim.names.every(sim.isReady);
  });
  await set(sim, 'k', 1);
  await sim.sleep(2_000);
  expect(wasUnready).toBe(false);

  await roll(sim, (name) => withStore.delete(name));
  await roll(sim, (name) => withStore.add(name));
  expect(await get(sim, 'k')).toBe(1);
});

test('ready makes a deployment on empty disks safe for both groups', async () => {
  const sim = await simulatedStore({ expect: 3 });
  await set(sim, 'k', 1);
  await sim.run(() => sim.at('n1').group.submit({ add: 'a' }));
  for (const name of sim.names) {
    sim.world.loseDisk(name);
    sim.world.restart(name);
    await sim.world.runUntilAsync(() => sim.isReady(name), 60_000);
    expect(sim.at(name).store.map('m').peek('k')).toBe(1);
  }
  expect([await get(sim, 'k'), sim.at('n1').machine.items]).toEqual([1, ['a']]);
  expect(sim.at('n1').gauges).toMatchObject({
    'cluster.group.works': 1,
    'cluster.store.works': 1,
    'cluster.store.bytes': sim.at('n1').store.status().bytes,
  });
});

test('canStop is false while the store needs the member', async () => {
  const sim = await simulatedStore();
  await sim.until(() => sim.at('n1').cluster.status().canStop);
  sim.world.crash('n3');
  await sim.sleep(3_000);
  expect(sim.at('n1').cluster.status()).toMatchObject({ isReady: true, canStop: false });
});

test('one text for recover brings both groups back', async () => {
  const options = {};
  const sim = await simulatedStore({ expect: 3, options });
  await sim.run(() => sim.at('n1').group.submit({ add: 'a' }));
  await set(sim, 'k', 1);
  await sim.sleep(1_000);
  for (const name of ['n2', 'n3']) sim.world.loseDisk(name);
  const values = () => [
    ...sim
      .at('n1')
      .cluster.status()
      .problem.matchAll(/recover: '[^']+'/g),
  ];
  await sim.sleep(5_000);
  await sim.until(() => values().length === 2);
  options.recover = values().map(([text]) => recoverValueIn(text));
  options.recover = options.recover.join(', ');
  for (const name of sim.names) sim.options.replicate[name] = options;
  await sim.close('n1');
  for (const name of sim.names) sim.world.restart(name);
  await sim.settle();
  expect([await get(sim, 'k'), sim.at('n2').machine.items]).toEqual([1, ['a']]);
  expect(sim.log.filter(({ message }) => message.includes('recover has no effect'))).toEqual([]);
});

test('konsul-cluster shows the store, and its backup restores both groups', async () => {
  const lost = await simulatedStore({ expect: 3 });
  await lost.settle();
  const tokenOf = (sim) => sim.run(() => sim.stores()[0].lock('l', (_, token) => token));
  await lost.run(() => lost.leader().group.submit({ add: 'a' }));
  await lost.run(() => lost.stores()[0].map('m').set('k', 1n, { ttlMs: 3_600_000 }));
  await lost.run(() => lost.stores()[0].queue('q').add('job'));
  const { run, disk } = await operatorOf(lost);
  expect(await lost.run(() => run(['status']))).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(`Store's leader +${lost.storeLeader().cluster.name}`),
  });
  expect(await lost.run(() => run(['backup', '/all']))).toMatchObject({
    code: 0,
    stdout: containing('with its store'),
  });
  const bytes = await lost.run(() => disk.readFile('/all'));
  const lastToken = await tokenOf(lost);
  lost.world.crash('n3');
  await lost.sleep(3_000);
  expect((await lost.run(() => run(['status']))).stdout).toContain('the store lacks the voter');

  const options = { restoreFrom: FILE };
  const sim = await simulatedStore({ expect: 3, options, isFounded: false, seed: 2 });
  for (const name of sim.names) {
    sim.world.loseDisk(name);
    sim.options.replicate[name] = options;
  }
  await putFile(sim, 'n2', bytes);
  for (const name of sim.names) sim.world.restart(name);
  await sim.untilStoreWorks();
  await sim.settle();
  expect([await get(sim, 'k'), sim.at('n1').machine.items]).toEqual([1n, ['a']]);
  expect(await sim.run(() => sim.stores()[0].queue('q').counts())).toMatchObject({ waiting: 1 });
  expect(await tokenOf(sim)).toBeGreaterThan(lastToken);
  expect(sim.log.filter(({ message }) => message.includes('lacks restoreFrom'))).toEqual([]);
});

test.each([false, true])('a damaged copy is found and replaced: leader %s', async (isLeader) => {
  const onChange = vi.spyOn(StoreStorage.prototype, 'onChange');
  const sim = await simulatedStore();
  const storages = new Set(onChange.mock.contexts);
  onChange.mockRestore();
  const keys = Array.from({ length: 9_000 }, (_, at) => at);
  await sim.run(() => Promise.all(keys.map((key) => sim.stores()[0].map('m').set(key, 'right'))));
  await sim.sleep(5_000);
  const { store } = isLeader ? sim.storeLeader() : sim.storeFollowers()[0];
  for (const { state } of storages) {
    if (store.map('m').peek(999) === 'wrong') break;
    const row = state.rows.get('m1:m999');
    row.value = '"wrong"';
    if (store.map('m').peek(999) !== 'wrong') row.value = '"right"';
  }
  expect(store.map('m').peek(999)).toBe('wrong');
  await set(sim, 'other', 1);
  await sim.until(() => store.map('m').peek(999) === 'right', 10_000);
  expect(sim.stores().map((one) => one.map('m').peek(999))).toEqual(Array(3).fill('right'));
});

test('a second store, and more voters than gossip can name, are refused', async () => {
  const sim = await simulatedStore({ options: { expect: 9 }, count: 1, isFounded: false });
  await sim.settle();
  const { cluster, machine } = sim.at('n1');
  const place = { directory: '/other', expect: 5 };
  expect((await sim.failure(() => cluster.openStore(place))).message).toContain('one store');
  const error = await sim.failure(() => cluster.replicate({ ...place, machine }));
  expect(error.message).toContain('may add up to 12');
});

test('a replacement that finds no peer yet is not ready, but a first member becomes so', async () => {
  const sim = await simulatedStore();
  sim.world.loseDisk('n1');
  sim.world.move('n1');
  const heal = sim.world.partition([['n1'], ['n2', 'n3']]);
  sim.world.restart('n1');
  // `openStore` waits 5 s for a peer.
  await sim.until(() => sim.at('n1').store !== undefined);
  expect(sim.isReady('n1')).toBe(false);
  heal();
  await sim.until(() => sim.isReady('n1'));

  const first = await simulatedStore({ count: 1, isFounded: false });
  await first.until(() => first.isReady('n1'), 1_000);
});
