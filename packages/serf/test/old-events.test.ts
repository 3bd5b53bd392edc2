import { describe, expect, test } from 'vitest';
import { createSerf, type Serf } from '../src/index.js';
import { DeployedPools, type MemberOptions } from './support/deployed-pools.js';

/** The members a and b, which have both got the event `old`. Only a has the options. */
async function poolWithEvent(options: MemberOptions = {}) {
  const pools = new DeployedPools('serf', 1);
  const { world } = pools;
  const serf = (name: string): Serf => pools.member(name) as Serf;
  const send = async (name: string): Promise<void> => {
    await world.complete(serf('b').userEvent(name));
    await pools.run(5_000);
  };
  /** @returns the names of the events that a gets from now on. */
  const listen = (): string[] => {
    const names: string[] = [];
    serf('a').on('user-event', ({ name }) => names.push(name));
    return names;
  };
  const restart = async (): Promise<string[]> => {
    world.restart('a');
    const names = listen();
    await pools.run(100);
    return names;
  };
  const join = (from: string, to: string, how = {}): Promise<number> =>
    world.complete(serf(from).join([world.addressOf(to)], how));
  const leave = async (): Promise<void> => {
    await world.complete(serf('a').leave());
    await world.complete(serf('a').stop());
    world.crash('a', { type: 'process' });
  };
  pools.add(['a'], options);
  pools.add(['b']);
  await pools.run(100);
  await join('a', 'b');
  await send('old');
  return { pools, world, send, listen, restart, join, leave };
}

describe('a restarted member', () => {
  test.each([
    ['it joins', {}, 'a', 'b'],
    ['it is joined', {}, 'b', 'a'],
    ['its snapshot has left the pool', { snapshotPath: '/serf' }, 'b', 'a'],
  ])('gets no old event again if %s', async (_, options, from, to) => {
    const { pools, send, restart, join, leave } = await poolWithEvent(options);
    await leave();
    const names = await restart();
    await join(from, to);
    await send('new');
    await pools.run(60_000);
    expect(names).toEqual(['new']);
  });

  test('does not take a join with itself for the meeting with its pool', async () => {
    const { restart, join, leave } = await poolWithEvent();
    await leave();
    const names = await restart();
    await join('a', 'a');
    await join('a', 'b');
    expect(names).toEqual([]);
  });

  test.each([
    [{ replaysOldEvents: true }, 'b', 'a', {}],
    [{}, 'a', 'b', { ignoreOldEvents: false }],
  ])('gets old events on request (%#)', async (options, from, to, how) => {
    const { pools, restart, join, leave } = await poolWithEvent(options);
    await leave();
    const names = await restart();
    await join(from, to, how);
    await pools.run(100);
    expect(names).toEqual(['old']);
  });

  test('gets the events that it has missed if its snapshot has kept the pool', async () => {
    const { pools, world, send, restart } = await poolWithEvent({ snapshotPath: '/serf' });
    world.crash('a', { type: 'process' });
    await send('missed');
    await pools.run(60_000);
    const names = await restart();
    await pools.run(60_000);
    expect(names).toEqual(['missed']);
  });
});

test('a member gets the events of a partition once it has healed', async () => {
  const { pools, world, send, listen } = await poolWithEvent();
  const names = listen();
  const heal = world.partition([['a'], ['b']]);
  await send('missed');
  await pools.run(120_000);
  heal();
  await pools.run(120_000);
  expect(names).toEqual(['missed']);
});

test('a member off loopback needs a label or a key', () => {
  expect(() => createSerf({ name: 'a' })).toThrow(
    expect.objectContaining({ name: 'SerfError', code: 'INVALID_CONFIG' }),
  );
  for (const options of [{ wire: { label: '' } }, { keyring: new Uint8Array(16) }])
    expect(createSerf({ name: 'a', ...options }).state).toBe('new');
});
