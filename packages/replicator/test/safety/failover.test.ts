import { beforeEach, expect, test } from 'vitest';
import { finish, held, outcomeOf, pass } from '../../../../test/support/steps.js';
import { homeOf } from '../../src/core/record.js';
import { Datacenter, RunningFederation } from './running-federation.js';

const SWITCH = { type: 'freeze', to: 'dc2', token: '0123456789abcdef', epoch: 1 } as const;
const REMOVAL = { type: 'remove', datacenter: 'dc2', epoch: 1, secret: '0'.repeat(32) } as const;

let federation: RunningFederation;

beforeEach(async () => {
  federation = await RunningFederation.start();
});

test('a primary that is cut off stops before its successor opens with all durable writes', async () => {
  const { clock, dc1, dc2 } = federation;
  federation.isLost = ({ from, type }) => from === 'dc2' && type === 'pull';
  const version = await dc1.write('durable');
  expect(await finish(clock, dc1.replicator.whenDurable(version, 2_000))).toBe(true);
  expect(await finish(clock, dc2.replicator.whenHeld(version, 100))).toBe(false);

  federation.isolate('dc1');
  const stale = outcomeOf(dc1.replicator.whenDurable(version, 20_000));
  const disk = held();
  dc1.beforeCommit = disk;
  const slow = outcomeOf(dc1.write('slow'));
  dc1.beforeCommit = undefined;
  // The voters keep their promise for 4 s, on clocks that may be 5 % faster.
  await pass(clock, 4_000 / 1.05);
  expect(dc1.replicator.hasLease()).toBe(false);
  await expect(dc1.write('late')).rejects.toMatchObject({ refusal: 'no-majority' });
  for (const action of [SWITCH, REMOVAL])
    expect(dc1.replicator.refusalOf(action)).toBe('no-majority');
  expect(dc1.replicator.refusalOf({ type: 'promote', epoch: 1, without: 'nobody' })).toBe(
    'elected',
  );
  await disk.calls[0]!.resolve();
  expect(slow.error).toMatchObject({ code: 'UNREACHABLE' });

  await federation.until(() => dc2.isServing);
  expect([...dc2.values().keys()]).toEqual(['durable']);
  expect(homeOf(dc2.state.record!)).toBe('dc1');
  dc1.replicator.stop();
  await pass(clock);
  expect([stale.value, await dc1.replicator.whenDurable(version, 1)]).toEqual([false, false]);
});

test('the lease ends in a process that runs no timers', () => {
  const { clock, dc1 } = federation;
  const laterMs = clock.nowMs() + 4_000 / 1.05;
  expect(dc1.replicator.hasLease()).toBe(true);
  clock.nowMs = () => laterMs;
  expect(dc1.replicator.hasLease()).toBe(false);
});

test('while a majority lacks a write, writes stop, and the voters change at most once', async () => {
  const { clock, dc1, dc3 } = federation;
  federation.isLost = ({ type }) => type === 'pull';
  const version = await dc1.write('a');
  dc3.part = 'non-voter';
  expect(await finish(clock, dc1.replicator.whenDurable(version, 5_200))).toBe(false);
  await expect(dc1.write('b')).rejects.toMatchObject({ refusal: 'majority-behind' });
  expect(dc1.voters).toHaveLength(2);
});

test('a new member gets its vote only with the data', async () => {
  const { clock, dc1 } = federation;
  federation.isLost = ({ from, type }) => from === 'dc4' && type === 'pull';
  await finish(clock, federation.run(new Datacenter('dc4')).join('dc1'));
  await pass(clock, 3_000);
  expect(dc1.voters).not.toContain('dc4');
  federation.isLost = () => false;
  await federation.until(() => dc1.voters.includes('dc4'));
});

test.each([
  ['a deposed leader', { isDeposed: true }],
  ['a primary with a full disk', { logBlocker: 'the disk is full' }],
])('%s cannot renew the lease', async (_, fault) => {
  Object.assign(federation.dc1, fault);
  await pass(federation.clock, 4_000);
  expect(federation.dc1.replicator.hasLease()).toBe(false);
});

test.each([
  ['hangs', held()],
  ['fails', () => Promise.reject(new Error('the log has no leader'))],
])('a vote is not given while its save %s', async (_, save) => {
  const { clock, dc2, dc3 } = federation;
  dc3.beforeCommit = ({ action }) => (action.type === 'save-voter' ? save() : undefined);
  federation.isolate('dc1');
  await pass(clock, 9_000);
  expect(dc2.state.record?.primary).toBe('dc1');
});

test('the winner has no lease before its claim is committed, and a witness makes no claim', async () => {
  const { clock, dc2, dc3 } = federation;
  const disk = held();
  dc2.beforeCommit = ({ action }) => (action.type === 'lead' ? disk() : undefined);
  federation.isolate('dc1');
  await federation.until(() => disk.calls.length > 0);
  expect(dc2.replicator.hasLease()).toBe(false);
  dc2.part = 'witness';
  await pass(clock, 2_000);
  await disk.calls[0]!.reject(new Error('not committed'));
  await pass(clock, 1_000);
  expect([disk.calls.length, dc3.state.record?.primary]).toEqual([1, 'dc1']);
});

test('a voter that starts from an older disk gives up its id', async () => {
  const { clock, dc1, dc2 } = federation;
  const older = new Datacenter('dc2');
  for (const command of dc2.log) await older.commit(command);
  await dc1.write('a');
  await pass(clock, 2_000);
  federation.isLost = ({ type }) => type === 'pull';
  federation.run(older);
  await pass(clock, 2_000);
  expect(older.state.voter?.id).not.toBe(dc2.state.voter?.id);
});

test('a switch waits until its target has all writes, and moves the home', async () => {
  const { clock, dc1, dc2 } = federation;
  expect(dc1.replicator.refusalOf({ ...SWITCH, to: 'dc3' })).toBe('not-voter');
  federation.isLost = ({ from, type }) => from === 'dc2' && type === 'pull';
  await dc1.write('a');
  await dc1.replicator.propose(SWITCH);
  await pass(clock, 1_500);
  expect(dc2.state.record?.primary).toBe('dc1');
  federation.isLost = () => false;
  await federation.until(() => dc2.isServing);
  expect([homeOf(dc2.state.record!), ...dc2.values().keys()]).toEqual(['dc2', 'a']);
});

test('a removal that would leave no majority is refused', async () => {
  const { clock, dc1 } = federation;
  federation.isolate('dc3');
  await pass(clock, 5_000);
  expect(dc1.replicator.refusalOf(REMOVAL)).toBe('no-majority');
  expect(dc1.replicator.refusalOf({ ...REMOVAL, datacenter: 'dc3' })).toBeUndefined();
});
