import { seededRng } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import * as present from '../../src/index.js';
import {
  createFileSnapshotStore,
  createWalLogStore,
  type KnownLogs,
  recoverCluster,
} from '../../src/index.js';
import { EmptiedGroup } from './emptied-group.js';
import { type Library, named, StreamGroup } from './stream-group.js';

async function restart(group: EmptiedGroup, id: string): Promise<void> {
  group.world.crash(id);
  group.world.restart(id);
  await group.pass(3000);
}

/** Expects that the group commits without each of its servers in turn, and has lost nothing. */
async function expectSpare(group: EmptiedGroup): Promise<void> {
  for (const id of group.ids) {
    group.world.crash(id);
    expect(await group.write(), `without ${id}`).toBe(true);
    await restart(group, id);
  }
  expect(group.ids.flatMap((id) => group.missingAt(id))).toEqual([]);
}

describe('beside the last release', () => {
  test.each([
    ['the leader', ['a']],
    ['the other follower', ['b']],
    ['the emptied server', ['c']],
    ['both others', ['a', 'b']],
  ])('an emptied server is filled and counts, if %s runs that', async (_, older) => {
    const group = await new EmptiedGroup({ size: 3, isGrown: true, older }).begin();
    group.empty('c');
    await group.pass(3000);
    await expectSpare(group);
  });

  test('an upgrade makes the servers meet, and a rollback with an empty disk works', async () => {
    const group = await new EmptiedGroup({ size: 3, older: ['a', 'b', 'c'] }).begin();
    for (const id of group.ids) {
      group.older.delete(id);
      await restart(group, id);
    }
    expect(group.ids.every((id) => group.ids.every((peer) => group.hasMet(id, peer)))).toBe(true);
    for (const id of group.ids) {
      group.older.add(id);
      group.empty(id);
      await group.pass(3000);
      await expectSpare(group);
    }
  });
});

test('a late founder counts at once', async () => {
  const group = new EmptiedGroup({ size: 3 });
  for (const id of ['a', 'b']) group.add(id, named(...group.ids));
  expect(await group.write()).toBe(true);
  group.world.crash(group.roles()[0]);
  group.add('c');
  expect(await group.write()).toBe(true);
});

test('a server that was started without its volume counts again with it', async () => {
  const group = await new EmptiedGroup({ size: 3 }).begin();
  const [leader, other, moved] = group.roles();
  for (const id of [leader, moved]) group.world.crash(id);
  const volume = group.world.disk(moved).save();
  group.empty(moved);
  expect(await group.write(3000)).toBe(false);
  expect(group.raft(other).status().emptiedVoters).toEqual([moved]);
  group.world.restoreDisk(moved, volume);
  group.world.restart(moved);
  expect(await group.write()).toBe(true);
});

test('recoverCluster ends the loss of two disks', async () => {
  const group = await new EmptiedGroup({ size: 3, isGrown: true }).begin();
  group.empty('b', 'c');
  expect(await group.write(3000)).toBe(false);
  group.world.crash('a');
  const owner = { clusterId: 'test', nodeId: 'a', disk: group.world.disk('a').session() };
  const recovery = recoverCluster({
    id: 'a',
    logStore: createWalLogStore({ ...owner, directory: '/log', segmentBytes: 8192 }),
    snapshotStore: createFileSnapshotStore({ ...owner, directory: '/snapshots' }),
    configuration: { voters: named('a') },
    rng: seededRng(1),
  });
  await group.world.complete(recovery);
  group.world.restart('a');
  expect(await group.write()).toBe(true);
  for (const server of named('b', 'c')) {
    await group.world.complete(group.raft('a').addVoter(server));
  }
  await group.pass(3000);
  await expectSpare(group);
});

test('a greeting leaves no connection that could swallow a vote', async () => {
  const group = await new EmptiedGroup({ size: 3 }).begin();
  const [leader, one, other] = group.roles();
  expect(group.hasMet(one, other)).toBe(true);
  // A power failure closes no connection.
  await restart(group, other);
  const { term } = group.raft(leader).status();
  group.world.crash(leader);
  expect(await group.write()).toBe(true);
  expect(group.raft(one).status().term).toBe(term + 1);
});

test('a server that cannot save the logs of its peers goes on, and saves them later', async () => {
  let isFailing = true;
  const saved: KnownLogs[] = [];
  const library: Library = {
    ...present,
    createWalLogStore: (options) =>
      Object.assign(createWalLogStore(options), {
        async saveKnownLogs(logs: KnownLogs) {
          if (isFailing) throw new Error('no space');
          saved.push(logs);
        },
      }),
  };
  const group = new StreamGroup({ libraryOf: (id) => (id === 'a' ? library : present) });
  for (const id of ['a', 'b']) group.add(id, named('a', 'b'));
  await group.pass(5000);
  expect(group.leader()).toBeDefined();
  expect(group.takeLines('a').filter(({ level }) => level === 'warn')).toMatchObject([
    { error: 'no space' },
  ]);
  isFailing = false;
  await group.pass(1000);
  expect(saved.map((logs) => Object.keys(logs).sort())).toEqual([['a', 'b']]);
});

test('a damaged file of known logs stops no server', async () => {
  const disk = new VirtualDisk({ rng: seededRng(1) }).session();
  const options = { directory: '/log', clusterId: 'test', nodeId: 'a', segmentBytes: 4096, disk };
  const first = createWalLogStore(options);
  await first.open();
  await first.saveKnownLogs?.({ b: '1f' });
  await first.close();
  await expect(first.saveKnownLogs?.({})).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
  const second = createWalLogStore(options);
  expect((await second.open()).knownLogs).toEqual({ b: '1f' });
  await second.close();
  const file = await disk.open('/log/known-logs.json', {});
  await file.truncate(3);
  await file.close();
  await using third = createWalLogStore(options);
  expect((await third.open()).knownLogs).toBeUndefined();
});
