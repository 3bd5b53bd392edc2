import { applyFaultPlan, parseDeploymentPlan } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import type { Serf } from '../../src/index.js';
import { DeployedPools, KINDS, type MemberOptions, PORT } from '../support/deployed-pools.js';

const ABC = ['a', 'b', 'c'];
const ABCD = [...ABC, 'd'];
const SEEDED = { seeds: ['ours'], wire: { label: 'ours' } };

async function started(kind: (typeof KINDS)[number], names: string[], options: MemberOptions) {
  const pools = new DeployedPools(kind, 1);
  pools.world.dns.set('ours', names);
  pools.add(names, options);
  expect(await pools.becomePool(names, 60_000)).toBe(true);
  return pools;
}

/** Starts a second pool, without a label, whose member x has this address. */
function addStrangers(pools: DeployedPools, address: string): void {
  pools.world.dns.set('theirs', ['x', 'y']);
  pools.add(['x', 'y'], { retryJoin: ['theirs'] });
  pools.world.move('x', address);
  pools.world.restart('x');
}

describe.each(KINDS)('with %s', (kind) => {
  test.each([
    ['at once', 0],
    ['while the dead member still gets gossip', 15_000],
    ['after minutes', 120_000],
  ])('a pool stays apart from one that gets the address of a member %s', async (_, afterMs) => {
    const pools = await started(kind, ABC, { retryJoin: ['ours'] });
    await pools.run(10_000);
    const address = pools.world.addressOf('c');
    pools.world.move('c');
    await pools.run(afterMs);
    addStrangers(pools, address);
    await pools.run(afterMs === 0 ? 15_000 : 1_000);
    // The news of this member must not go to the old address.
    pools.add(['d'], { retryJoin: ['ours'] });
    await pools.run(240_000);
    expect(pools.seenBy(['a', 'b', 'd'])).toEqual(ABCD);
    expect(pools.seenBy(['x', 'y'])).toEqual(['x', 'y']);
    expect(pools.logged('a', /remembered address/)).toMatchObject([
      { level: 'warn', member: 'c', address: `${address}:${PORT}` },
    ]);
    pools.world.restart('c');
    expect(await pools.becomePool(ABCD, 30_000)).toBe(true);
    expect(pools.logged('a', /remembered address is back/)).toHaveLength(1);
  });

  test('a pool heals after a partition of an hour, without seeds', async () => {
    const pools = await started(kind, ABCD, { retryJoin: ['ours'] });
    const plan = parseDeploymentPlan('at 0ms for 1h long-partition a b | c d');
    await pools.world.runAsync(applyFaultPlan(pools.world, plan) - 1);
    expect(pools.alive('a')).toEqual(['a', 'b']);
    expect(await pools.becomePool(ABCD, 90_000)).toBe(true);
  });

  test('gossip heals a partition whose sides declared each other dead a moment ago', async () => {
    const pools = await started(kind, ABC, { retryJoin: ['ours'] });
    const plan = parseDeploymentPlan('at 0ms for 18s long-partition a b | c');
    await pools.world.runAsync(applyFaultPlan(pools.world, plan) - 1);
    expect([pools.alive('a'), pools.alive('c')]).toEqual([['a', 'b'], ['c']]);
    await pools.run(10);
    const member = pools.member('a');
    void ('userEvent' in member ? member.userEvent('deploy') : member.broadcast(new Uint8Array(1)));
    expect(await pools.becomePool(ABC, 3_000)).toBe(true);
  });

  test('an address that passes to another member of the pool is no fault', async () => {
    const pools = await started(kind, ABC, { retryJoin: ['ours'] });
    const address = pools.world.addressOf('c');
    pools.world.move('c');
    await pools.run(20_000);
    pools.add(['d'], { retryJoin: ['ours'] });
    pools.world.move('d', address);
    pools.world.restart('d');
    await pools.run(240_000);
    expect(pools.isPool(['a', 'b', 'd'])).toBe(true);
    expect(pools.lines).toEqual([]);
  });

  test('seeds merge two pairs that first saw only each other', async () => {
    const pools = new DeployedPools(kind, 1);
    pools.world.dns.set('ours', ABCD);
    const mend = pools.world.dns.split('ours', [ABCD.slice(0, 2), ABCD.slice(2)]);
    pools.add(ABCD, { ...SEEDED, seedIntervalMs: 2_000 });
    await pools.run(20_000);
    expect([pools.alive('a'), pools.alive('d')]).toEqual([ABCD.slice(0, 2), ABCD.slice(2)]);
    mend();
    expect(await pools.becomePool(ABCD, 3_000)).toBe(true);
  });

  test('seeds cost a whole pool a few lookups, and nothing after a leave or a stop', async () => {
    const names = Array.from({ length: 24 }, (_, at) => `n${at + 10}`);
    const pools = await started(kind, names, { ...SEEDED, seedIntervalMs: 500 });
    await pools.run(5_000);
    Object.assign(pools.counts, { lookups: 0, dials: 0 });
    await pools.run(10_000);
    // In twenty intervals, all members together would make 480 lookups.
    expect(pools.counts.lookups).toBeGreaterThan(100);
    expect(pools.counts.lookups).toBeLessThan(220);
    // These are the regular exchanges of state.
    expect(pools.counts.dials).toBeLessThan(names.length);
    const [leaver = '', ...others] = names;
    await pools.world.complete(Promise.all(others.map((name) => pools.member(name).stop())));
    void pools
      .member(leaver)
      .leave()
      .catch(() => undefined);
    pools.counts.lookups = 0;
    await pools.run(10_000);
    expect(pools.counts.lookups).toBe(0);
  });

  test.each([
    ['seeds', { seeds: ['late'] }, /is found/],
    ['retryJoin', { retryJoin: ['late'] }, /cluster is joined/],
  ])('%s logs a name that does not resolve and a wrong label once', async (_, options, end) => {
    const pools = new DeployedPools(kind, 1);
    pools.add(['a'], { ...options, wire: { label: 'ours' } });
    pools.add(['b'], { wire: { label: 'ours' } });
    pools.add(['x'], { wire: { label: 'theirs' } });
    await pools.run(60_000);
    pools.world.dns.set('late', ['x']);
    await pools.run(120_000);
    expect(pools.logged('a', /cannot be joined/)).toMatchObject([
      { address: `late:${PORT}`, reason: 'late does not resolve' },
      { address: `${pools.world.addressOf('x')}:${PORT}`, hint: expect.stringContaining('label') },
    ]);
    expect(pools.logged('x', /./)).toMatchObject([{ hint: 'have both sides the same label?' }]);
    pools.world.dns.set('late', ['b']);
    await pools.run(330_000);
    expect(pools.isPool(['a', 'b'])).toBe(true);
    expect(pools.logged('a', end)).toContainEqual(expect.objectContaining({ level: 'info' }));
    expect(pools.logged('x', /./).map(({ level }) => level)).toEqual(['warn', 'info']);
  });

  test('blocked UDP is logged once on each side, and so is its end', async () => {
    const pools = await started(kind, ABC, { retryJoin: ['ours'] });
    let isBlocked = true;
    pools.add(['d'], { retryJoin: ['ours'], isDeaf: () => isBlocked });
    await pools.run(60_000);
    isBlocked = false;
    await pools.run(20_000);
    const about = { member: 'd', address: `${pools.world.addressOf('d')}:${PORT}` };
    for (const node of ['a', 'd']) {
      expect(pools.logged(node, /./)).toMatchObject([
        { level: 'warn', ...about, hint: expect.stringContaining('UDP') },
        { level: 'info', ...about },
      ]);
    }
  });

  test('a member logs that nobody reaches the address that it announces', async () => {
    const pools = await started(kind, ABC, { retryJoin: ['ours'] });
    pools.add(['d'], { retryJoin: ['ours'], advertise: { host: '10.9.9.9', port: 0 } });
    await pools.run(90_000);
    const lines = pools.lines.filter(({ message }) => message.includes('none has reached it'));
    expect(lines).toMatchObject([{ node: 'd', address: `10.9.9.9:${PORT}` }]);
  });

  test('a member that announces a wrong address is told to check its own address too', async () => {
    const pools = await started(kind, ['a'], { retryJoin: ['ours'] });
    pools.add(['d'], { retryJoin: ['ours'], advertise: { host: '10.9.9.9', port: 1 } });
    await pools.run(20_000);
    const hint = expect.stringContaining('both members announce');
    expect(pools.logged('d', /not over UDP/)).toMatchObject([{ member: 'a', hint }]);
  });

  test('two members with one name are logged once, with both addresses', async () => {
    const pools = await started(kind, ABC, { retryJoin: ['ours'] });
    pools.add(['twin'], { name: 'c', retryJoin: ['ours'] });
    await pools.run(60_000);
    const [address, otherAddress] = ['c', 'twin'].map((n) => `${pools.world.addressOf(n)}:${PORT}`);
    expect(pools.logged('a', /one name/)).toMatchObject([{ member: 'c', address, otherAddress }]);
  });

  test('a healthy pool logs nothing', async () => {
    const pools = await started(kind, ABCD, SEEDED);
    await pools.run(120_000);
    expect(pools.lines).toEqual([]);
  });
});

test('Serf does not join a stranger at an address from its snapshot', async () => {
  const pools = await started('serf', ['a', 'b'], {
    snapshotPath: '/members',
    retryJoin: ['ours'],
  });
  await pools.run(5_000);
  await pools.world.complete(pools.member('a').stop());
  const address = pools.world.addressOf('b');
  pools.world.move('b');
  pools.world.crash('a');
  addStrangers(pools, address);
  await pools.run(5_000);
  pools.world.restart('a');
  await pools.run(120_000);
  expect(pools.seenBy(['x', 'y'])).toEqual(['x', 'y']);
  expect(pools.alive('a')).toEqual(['a']);
  expect(pools.logged('a', /remembered address/)).toMatchObject([{ member: 'b' }]);
  expect(pools.logged('a', /lets us join/)).toHaveLength(1);
});

test('retryJoin warns of a name that does not resolve, although another peer accepts at once', async () => {
  const pools = await started('serf', ['a'], {});
  pools.add(['b'], { retryJoin: ['ours', 'typo'] });
  expect(await pools.becomePool(['a', 'b'], 1_000)).toBe(true);
  await pools.run(5_000);
  expect(pools.logged('b', /left out of the join/)).toMatchObject([
    { level: 'warn', detail: expect.stringContaining('typo') },
  ]);
});

test.each([
  [false, ['old', 'new']],
  [true, ['new']],
])('with seedsIgnoreOldEvents %s, a new member gets %j', async (seedsIgnoreOldEvents, wanted) => {
  const pools = await started('serf', ['a', 'b'], SEEDED);
  const sender = pools.member('a') as Serf;
  await pools.world.complete(sender.userEvent('old'));
  await pools.run(10_000);
  pools.add(['c'], { ...SEEDED, seedsIgnoreOldEvents });
  await pools.run(0);
  const names: string[] = [];
  (pools.member('c') as Serf).on('user-event', ({ name }) => names.push(name));
  await pools.run(5_000);
  await pools.world.complete(sender.userEvent('new'));
  await pools.run(60_000);
  expect(names).toEqual(wanted);
});
