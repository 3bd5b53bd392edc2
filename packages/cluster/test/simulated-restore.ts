import { expect } from 'vitest';
import { simulatedCluster } from './simulated-cluster.js';

export const FILE = '/data/backup';

/** The backup of a list with `a` and `b`, of which `b` had an id. */
export async function takeBackup(seed = 1_000) {
  const sim = await simulatedCluster({ seed }).settle();
  const [{ name, group }] = sim.followers();
  await sim.run(() => sim.leader().group.submit({ add: 'a' }));
  await sim.run(() => sim.leader().group.submit({ add: 'b' }, { id: 'second' }));
  const info = await sim.run(() => group.backup(FILE));
  return { info, bytes: Buffer.from(await sim.world.disk(name).readFile(FILE)) };
}

export async function putFile(sim, name, bytes) {
  const disk = sim.world.disk(name);
  await sim.run(async () => {
    await disk.makeDirectory('/data');
    const file = await disk.open(FILE, { create: true });
    await file.truncate(0);
    await file.writeDurably(0, bytes);
    await file.close();
    await disk.syncDirectory('/data');
  });
}

/** Empty members of another cluster name. `optionAt` names those with `restoreFrom`; default all. */
export async function restoringCluster({ files, optionAt = undefined, ...settings }) {
  const sim = simulatedCluster({ isStarted: false, keepsRefusals: true, ...settings });
  for (const name of sim.names) {
    sim.options.cluster[name] = { name: 'staging' };
    sim.options.replicate[name] = { restoreFrom: optionAt?.includes(name) === false ? '' : FILE };
    sim.add(name);
    sim.world.crash(name);
  }
  for (const [name, bytes] of Object.entries(files)) await putFile(sim, name, bytes);
  for (const name of sim.names) sim.world.restart(name);
  return sim;
}

export async function expectRestored(sim, { info }) {
  await sim.settle();
  for (const { group, machine } of sim.running())
    expect(await sim.run(() => group.read(() => [...machine.items]))).toEqual(['a', 'b']);
  const { group } = sim.at('n1');
  expect(await sim.run(() => group.submit({ add: 'b' }, { id: 'second' }))).toBe(1);
  expect(await sim.run(() => group.submit({ add: 'c' }))).toBe(2);
  expect(group.status().raft.lastIndex).toBeGreaterThan(info.index + 2);
  const token = await sim.run(
    () => new Promise((resolve) => sim.leader().group.whileLeader((_, token) => resolve(token))),
  );
  expect(token).toBeGreaterThan(info.fencingToken);
}
