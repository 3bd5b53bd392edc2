import { expect, test } from 'vitest';
import { replaySnapshot } from '../src/core/snapshot-replay.js';
import type { Serf } from '../src/index.js';
import { DeployedPools, type MemberOptions } from './support/deployed-pools.js';
import { saidEvent } from './support/said-messages.js';
import { endpointOf, SerfBench } from './support/serf-bench.js';

/** The member a has got the event `old`, and has restarted while b still gossips that event. */
async function restartDuringGossip(options: MemberOptions = {}) {
  const pools = new DeployedPools('serf', 1);
  const { world } = pools;
  const serf = (name: string): Serf => pools.member(name) as Serf;
  const join = (from: string, to: string, how = {}): Promise<number> =>
    world.complete(serf(from).join([world.addressOf(to)], how));
  const send = async (name: string): Promise<void> => {
    await world.complete(serf('b').userEvent(name));
    await pools.run(1_000);
  };
  const listen = (): string[] => {
    const names: string[] = [];
    serf('a').on('user-event', ({ name }) => names.push(name));
    return names;
  };
  pools.add(['a'], options);
  pools.add(['b']);
  await pools.run(100);
  await join('a', 'b');
  await pools.run(5_000);
  const earlier = listen();
  await world.complete(serf('b').userEvent('old'));
  for (let step = 0; step < 100 && earlier.length === 0; step += 1) await pools.run(10);
  expect(earlier).toEqual(['old']);
  world.crash('a', { type: 'process' });
  world.restart('a');
  const names = listen();
  await pools.run(1_000);
  return { serf, join, send, names };
}

test.each([
  ['a', 'b', {}, ['new']],
  ['b', 'a', {}, ['new']],
  ['a', 'b', { ignoreOldEvents: false }, ['old', 'new']],
])('after early gossip, a join from %s to %s with %j gives %j', async (from, to, how, wanted) => {
  const { serf, join, send, names } = await restartDuringGossip();
  expect(serf('a').stats().eventTime).toBe(serf('b').stats().eventTime);
  await join(from, to, how);
  await send('new');
  expect(names).toEqual(wanted);
});

test('a member that joins nobody gets new events once the gossip of old ones has ended', async () => {
  const { send, names } = await restartDuringGossip();
  for (let second = 1; second < 5; second += 1) await send('early');
  const later = Array.from({ length: 60 }, (_, index) => `event ${index}`);
  for (const name of later) await send(name);
  expect(names.filter((name) => name !== 'early')).toEqual(later);
});

test('a member that replays old events gets them before any join', async () => {
  const { names } = await restartDuringGossip({ replaysOldEvents: true });
  expect(names).toEqual(['old']);
});

test('a member whose snapshot has kept its pool gets gossip at once', () => {
  const alive = new Map([['m1', { ...endpointOf('m1'), name: 'm1' }]]);
  const recovered = { ...replaySnapshot('', { isRejoinAfterLeave: false }), alive };
  const bench = new SerfBench({}, { replaysOldEvents: false }, recovered);
  bench.arrive('m1');
  bench.takeEvents();
  bench.hear('m1', saidEvent({ time: 1, name: 'missed' }));
  expect(bench.takeEvents()).toEqual(['user-event missed']);
});
