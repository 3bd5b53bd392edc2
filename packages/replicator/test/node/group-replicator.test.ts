import { expect, test } from 'vitest';
import { createGroupReplicator, type GroupReplicatorOptions } from '../../src/index.js';
import { federation, twoDatacenters } from './lone-groups.js';

test('a replicator runs only while its server leads', async () => {
  const { eu, until, set } = await twoDatacenters();
  expect(eu.replicator.serving()).toBe('serving');
  expect(eu.group.hasReturned).toBe(false);
  const former = eu.replicator.onLeader();

  eu.group.depose();
  expect(eu.replicator.serving()).toBe('not-serving');
  expect(eu.replicator.current()).toBeUndefined();
  expect(() => eu.replicator.onLeader()).toThrow('this server does not lead eu');
  await expect(former.set('k', 'late')).rejects.toThrow();

  eu.group.elect();
  await until(() => eu.replicator.current() !== undefined);
  await set(2);
  eu.replicator.stop();
  expect(eu.replicator.current()).toBeUndefined();
});

test('a leader without a quorum gives an empty datacenter no copy', async () => {
  const { world, eu, start, until } = await twoDatacenters();
  eu.group.hasQuorum = false;
  const emptied = start('us');
  await world.runForAsync(30_000);
  expect(emptied.read()).toBe('not ready');
  eu.group.hasQuorum = true;
  await until(() => emptied.read() === '1');
});

test.each(['eu', 'us'] as const)('%s hides a backup until it has caught up', async (name) => {
  const { world, cut, start, until, set, ...sites } = await twoDatacenters();
  const backup = structuredClone(sites[name].store.machine.snapshot());
  await set(2);
  cut.add(name);
  const restored = start(name, backup);
  await world.runForAsync(10_000);
  expect(restored.read()).toBe('not ready');
  cut.clear();
  await until(() => restored.read() !== 'not ready');
  expect(restored.read()).toBe('2');
});

test('a group that reports a backup needs no option, and is told when it has caught up', async () => {
  const { world, cut, start, until, set, us } = await twoDatacenters();
  const backup = structuredClone(us.store.machine.snapshot());
  await set(2);
  cut.add('us');
  const restored = start('us', backup, { isRestored: false, isFromBackup: true });
  await world.runForAsync(10_000);
  expect([restored.read(), restored.group.isFromBackup]).toEqual(['not ready', true]);
  cut.clear();
  await until(() => restored.read() !== 'not ready');
  expect([restored.read(), restored.group.isFromBackup]).toEqual(['2', false]);
});

test('a leader runs no replicator without a confirmed read, or once it is deposed', async () => {
  const { world, eu } = await twoDatacenters();
  eu.group.depose();
  eu.group.elect();
  eu.group.depose();
  await world.runForAsync(100);
  expect(eu.replicator.current()).toBeUndefined();
  eu.group.hasQuorum = false;
  eu.group.elect();
  await world.runForAsync(100);
  expect(eu.replicator.current()).toBeUndefined();
});

test('a restarted server hides its data until a read proves that its log is replayed', async () => {
  const { world, us, start, until } = await twoDatacenters();
  const saved = structuredClone(us.store.machine.snapshot());
  const restarted = start('us', saved, { isRestored: false, hasQuorum: false });
  await world.runForAsync(5_000);
  expect(restarted.read()).toBe('not ready');
  restarted.group.hasQuorum = true;
  await until(() => restarted.read() === '1');
});

test.each(['ahead', 'empty'])('a backup stays hidden while the primary is %s', async (state) => {
  const { world, lostMethods, us, start, set } = await twoDatacenters();
  const backup = structuredClone(us.store.machine.snapshot());
  await set(2);
  lostMethods.add('replicate');
  if (state === 'empty') start('eu');
  const restored = start('us', backup);
  await world.runForAsync(70_000);
  expect(restored.read()).toBe('not ready');
});

test('wrong options and a second start are refused at once', () => {
  const { start, serverOf } = federation();
  const { store, group, replicator } = start('eu');
  const create = (options: object) => () =>
    createGroupReplicator({
      datacenter: 'eu',
      store,
      group,
      mayJoin: () => true,
      ...options,
    } as GroupReplicatorOptions);
  expect(create({ group: {} })).toThrow(/group/);
  expect(create({ mayWrite: true })).toThrow(/mayWrite/);
  expect(create({ mayJoin: true })).toThrow(/mayJoin/);
  expect(create({ mayJoin: undefined })).toThrow('mayJoin is missing');
  const elections = { part: () => 'voter', confirmLeadership: async () => undefined };
  expect(create({ elections })).toThrow(/acknowledgement: 'durable'.* acknowledgement: 'primary'/);
  expect(create({ elections: { ...elections, acknowledgement: true } })).toThrow('one of durable');
  expect(create({ config: { waitMs: -1 } })).toThrow(/waitMs/);
  expect(() => create({})().start(undefined as never)).toThrow(/the server/);
  expect(() => replicator.start(serverOf('eu'))).toThrow('starts only once');
});
