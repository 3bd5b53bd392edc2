import { describe, expect, test } from 'vitest';
import { listMachine, simulatedCluster } from './simulated-cluster.js';
import { simulatedStore } from './store/simulated-store.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);
const hasStore = ({ store }) => store?.status().isReady === true;

describe("the store's isReady", () => {
  test.each(SEEDS)('means that any two members can go on: seed %i', async (seed) => {
    const sim = await simulatedStore({ seed, isFounded: false });
    await sim.world.runUntilAsync(
      () => sim.names.some((name) => hasStore(sim.at(name) ?? {})),
      60_000,
    );
    for (const name of sim.names) sim.world.crash(name, { type: 'power' });
    for (const name of sim.names.filter((_, at) => at !== seed % 3)) sim.world.restart(name);
    await sim.until(() => sim.running().every(hasStore));
    await sim.run(() => sim.stores()[0].map('m').set('key', 1));
  });

  test('is false at a replacement that reaches nobody, and at a member that closes', async () => {
    const sim = await simulatedStore();
    await sim.until(() => sim.running().every(hasStore));
    sim.world.loseDisk('n3');
    const heal = sim.world.partition([['n3'], ['n1', 'n2']]);
    sim.world.restart('n3');
    await sim.until(() => sim.isReady('n3'));
    expect(sim.running().map(hasStore)).toEqual([true, true, false]);
    heal();
    await sim.until(() => hasStore(sim.at('n3')));
    void sim.at('n3').cluster.close();
    expect(hasStore(sim.at('n3'))).toBe(false);
  });
});

test('members whose peers lead only to themselves say so once', async () => {
  const lookupOf = (node) => () => Promise.resolve([node.address]);
  const sim = simulatedCluster({ expect: 0, count: 2, lookupOf });
  await sim.sleep(25_000);
  const warnings = sim.log.filter(({ message }) => message.includes('balanced virtual address'));
  expect(warnings.map(({ node }) => node).sort()).toEqual(['n1', 'n2']);
});

test('a member whose peers have left is not told of a virtual address', async () => {
  const sim = await simulatedCluster({ expect: 0, count: 2 }).settle();
  await sim.close('n2');
  sim.remove('n2');
  await sim.sleep(25_000);
  expect(sim.log.filter(({ level }) => level === 'warn')).toEqual([]);
});

test('a damaged log names the cure for a cluster', async () => {
  const sim = await simulatedCluster({ count: 1, expect: 1, keepsRefusals: true }).settle();
  const { group, node } = sim.at('n1');
  await sim.run(async () => {
    for (const add of 'abc') await group.submit({ add });
    const folder = `/data/raft-${group.status().groupId}/log`;
    for (const name of await node.disk.list(folder)) {
      const at = Buffer.from(await node.disk.readFile(`${folder}/${name}`)).indexOf('"add"');
      if (at < 0) continue;
      const file = await node.disk.open(`${folder}/${name}`);
      await file.writeDurably(at, Buffer.from('????'));
    }
  });
  sim.world.crash('n1');
  sim.world.restart('n1');
  await sim.until(() => sim.at('n1').refusal);
  const { code, message } = sim.at('n1').refusal;
  expect(code).toBe('DIRECTORY_UNUSABLE');
  expect(message).toMatch(/directory aside.*restoreFrom$/);
  expect(message).not.toMatch(/remove this server|restore\(\)/i);
});

test('a directory from an unset variable is refused by its name', async () => {
  const sim = await simulatedCluster({ count: 1, expect: 0 }).settle();
  const { cluster } = sim.at('n1');
  const place = { directory: undefined, expect: 1 };
  const refusal = { code: 'INVALID_CONFIG', message: expect.stringMatching(/directory (is|must)/) };
  await expect(cluster.openStore(place)).rejects.toMatchObject(refusal);
  await expect(cluster.replicate({ machine: listMachine(), ...place })).rejects.toMatchObject(
    refusal,
  );
});
