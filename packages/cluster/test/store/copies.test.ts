// Tests members with the role `copy`.
import { afterEach, expect, test, vi } from 'vitest';
import { startCluster } from '../../src/index.js';
import { operatorOf } from '../cli/run-command.js';
import { addClient } from './simulated-clients.js';
import { simulatedStore } from './simulated-store.js';

const COPY = { role: 'copy', directory: undefined, expect: undefined };
const { execArgv } = process;

afterEach(() => {
  process.execArgv = execArgv;
  vi.restoreAllMocks();
});

/** The members whose names begin with `web` are copies. `options` has further ones, by name. */
async function withCopies(settings = {}) {
  const options = {};
  const storeOf = ({ name }) => ({ ...(name.startsWith('web') && COPY), ...options[name] });
  const sim = await simulatedStore({ storeOf, ...settings });
  const untilReady = (name) => sim.until(() => sim.at(name)?.store?.status().isReady, 120_000);
  const addCopy = async (name) => {
    sim.add(name);
    await untilReady(name);
    return sim.at(name).store;
  };
  return Object.assign(sim, { storeOptions: options, addCopy, untilReady });
}

test('a copy has the whole store but backup, serves clients, and touches no disk', async () => {
  const sim = await withCopies();
  await sim.run(() => sim.at('n1').store.map('things').set('old', 1));
  const copy = await sim.addCopy('web');
  const [map, seen] = [copy.map('things'), []];
  map.watch((key) => seen.push(key));
  copy.queue('jobs').work((data) => seen.push(data));
  const stop = copy.schedule('s', 500, () => {
    seen.push('tick');
    stop();
  });
  const client = await addClient(sim, 'script', { peers: sim.at('web').cluster.name, port: 1 });
  await sim.run(() => copy.lock('l', (signal) => map.increment('old', { signal })));
  await sim.run(() => client.queue('jobs').add('job'));
  await sim.until(() => seen.length === 3);
  expect([map.peek('old'), seen.sort()]).toEqual([2, ['job', 'old', 'tick']]);
  expect(sim.stores().map((store) => store.status().role)).toEqual([
    'voter',
    'voter',
    'voter',
    'copy',
  ]);
  expect((await sim.failure(() => copy.backup('/b'))).message).toMatch(
    /BACKUP_FAILED.*member with a directory/,
  );
  expect(await sim.run(() => sim.world.disk('web').session().list('/'))).toEqual([]);

  const { run } = await operatorOf(sim);
  const peers = ['-peers', sim.at('web').cluster.name, '-port', '1'];
  expect((await sim.run(() => run(['status', ...peers]))).stdout).toMatch(
    / copy .*\n\nNo problems/,
  );
  const { member } = JSON.parse(
    (await sim.run(() => run(['backup', '-json', '/saved', ...peers]))).stdout,
  );
  expect(member).not.toBe(sim.at('web').cluster.name);
});

test('a copy takes no vote, can always stop, and is ready while a voter is missing', async () => {
  const sim = await withCopies();
  await sim.addCopy('web1');
  const { voters } = sim.storeLeader().store.status();
  sim.world.crash(sim.storeFollowers()[0].name);
  await sim.sleep(40_000);
  await sim.addCopy('web2');
  expect(sim.storeLeader().store.status().voters).toEqual(voters);
  sim.world.crash(sim.storeLeader().name);
  await sim.sleep(20_000);
  expect(sim.at('web1').store.status().problem).toMatch(/^the group has no majority(?!.*recover)/);
  expect(sim.at('web1').cluster.status()).toMatchObject({ canStop: true, isReady: true });
  const voter = sim.running().find(({ name }) => name.startsWith('n'));
  expect(voter.store.status().problem).toContain('restart this server with the option recover');
});

test.each([1, 2])('copies neither found a store nor delay its founding: seed %i', async (seed) => {
  const sim = await withCopies({ seed, count: 2, isFounded: false });
  for (const name of ['web1', 'web2']) sim.add(name);
  await sim.sleep(15_000);
  expect(sim.stores().map((store) => store.status().groupId)).toEqual(Array(4).fill(undefined));
  expect(sim.at('n1').store.status().problem).toContain('2 of 3 expected machines');
  expect([sim.at('web1').store.status().problem, sim.isReady('web1')]).toEqual([
    expect.stringContaining('waits for the members with directories'),
    true,
  ]);
  sim.add('n3');
  for (let count = 0; count < 10; count += 1) {
    await sim.sleep(250);
    await sim.close(`web${1 + (count % 2)}`);
    sim.world.restart(`web${1 + (count % 2)}`);
    if (sim.storeLeader() !== undefined) break;
  }
  expect(sim.storeLeader()?.store.status().voters.sort()).toEqual(
    ['n1', 'n2', 'n3'].map((name) => sim.at(name).cluster.name).sort(),
  );
});

test('after a recover, a copy drops the lost writes by itself', async () => {
  const sim = await withCopies();
  const copy = await sim.addCopy('web');
  const map = copy.map('things');
  await sim.run(() => map.set('kept', 1));
  await sim.sleep(500);
  sim.world.crash('n1');
  await sim.run(() => map.set('lost', 1));
  const gaps = [];
  map.watch(() => undefined, { onGap: () => gaps.push(true) });
  await sim.sleep(500);
  const heard = [];
  map.watch((key, value) => heard.push([key, value]));
  for (const name of ['n2', 'n3']) sim.remove(name);
  sim.world.restart('n1');
  const advised = () => /recover: '(.*?)'/.exec(sim.at('n1').store?.status().problem ?? '')?.[1];
  await sim.until(advised, 120_000);
  sim.storeOptions.n1 = { recover: advised() };
  await sim.close('n1');
  sim.world.restart('n1');
  for (const name of ['n4', 'n5']) sim.add(name);
  expect(await sim.run(() => map.list({ timeoutMs: 100_000 }))).toEqual([['kept', 1]]);
  await sim.untilReady('web');
  expect([map.peek('lost'), gaps.length > 0]).toEqual([undefined, true]);
  await sim.until(() => heard.length > 0);
  expect(heard).toEqual([['lost', undefined]]);
  expect(await sim.run(() => copy.lock('l', () => map.set('new', 1)))).toBe(true);
});

test.each(['a restore', 'the loss of all disks'])(
  'after %s, a copy and a client go on with the new store',
  async (kind) => {
    const sim = await withCopies();
    const copy = await sim.addCopy('web');
    const [map, remote] = [copy.map('things'), (await addClient(sim, 'script')).map('things')];
    await sim.run(() => map.set('saved', 1, { ttlMs: 3_600_000 }));
    await sim.run(() => sim.at('n1').store.backup('/backup'));
    const bytes = await sim.run(() => sim.world.disk('n1').session().readFile('/backup'));
    await sim.run(() => remote.set('later', 1));
    const voters = ['n1', 'n2', 'n3'];
    for (const name of voters) sim.world.crash(name);
    for (const name of voters) sim.world.loseDisk(name);
    if (kind === 'a restore') {
      for (const name of voters) sim.storeOptions[name] = { restoreFrom: '/backup' };
      await sim.run(async () => {
        const file = await sim.world.disk('n1').session().open('/backup', { create: true });
        await file.writeDurably(0, bytes).finally(() => file.close());
      });
    }
    await sim.sleep(30_000);
    for (const name of voters) sim.world.restart(name);
    const expected = kind === 'a restore' ? [['saved', 1]] : [];
    expect(await sim.run(() => map.list({ timeoutMs: 100_000 }))).toEqual(expected);
    expect(await sim.run(() => Promise.all([remote.set('new', 1), remote.get('later')]))).toEqual([
      true,
      undefined,
    ]);
    await sim.untilReady('web');
    const warnings = (node) =>
      sim.log.filter(
        (line) => line.node === node && /starts again|another store/.test(line.message),
      );
    expect([warnings('web').length, warnings('script').length]).toEqual([1, 1]);
  },
);

test('a copy refuses a store that its heap cannot hold, and stops when the store outgrows it', async () => {
  const sim = await withCopies();
  process.execArgv = ['--max-old-space-size=1'];
  const copy = await sim.addCopy('web');
  const write = (key) =>
    sim.run(() => sim.at('n1').store.map('files').set(key, 'x'.repeat(450_000)));
  await write('a');
  await sim.until(() => copy.status().warning?.includes('this copy stops at 512 KiB'));
  expect(sim.at('n1').store.status().bytesMax).toBe(256 * 1024 * 1024);
  await write('b');
  await sim.until(() => sim.at('web').faults.length > 0);
  expect(copy.status().problem).toMatch(/has stopped: the store has 879 KiB.*--max-old-space-size/);
  const refusals = [];
  sim.world.addNode('late', async ({ address: host, clock, rng, network, lookup }) => {
    const logger = { debug() {}, info() {}, warn() {}, error() {} };
    const cluster = await startCluster({
      name: 'app',
      peers: 'app',
      host,
      clock,
      rng,
      network,
      lookup,
      logger,
    });
    for (const options of [
      { role: 'copy' },
      { role: 'copy', directory: '/d' },
      { role: 'Copy' },
      { expect: 3 },
    ])
      refusals.push(await cluster.openStore(options).catch(({ message }) => message));
  });
  await sim.until(() => refusals.length === 4);
  expect(refusals).toEqual(
    [
      '[STORE_FULL] the store has 879 KiB',
      'takes no option directory',
      "role must be 'copy'",
      "role: 'copy' instead, or connectStore",
    ].map((text) => expect.stringContaining(text)),
  );
});
