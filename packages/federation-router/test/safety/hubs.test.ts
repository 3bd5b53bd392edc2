import { type Metrics, silentMetrics } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { addressOf, fail, HUB, hang, network, SPOKE, who } from './federation.js';

test('a hub relays from the first call on, with the origin, metadata, errors and time limit', async () => {
  const serving = () => 'not-serving' as const;
  const { at, wait, end, ask, hung, world } = network({
    hub: { serving, ...HUB },
    east: SPOKE,
    west: { serving, ...SPOKE },
  });
  await wait(0);
  const metadata = { user: 'ann' };
  const direct = at('hub').call('east', who, 0);
  expect(await end(at('east').call('west', who, 0, { metadata }))).toEqual({
    origin: 'east',
    peer: 'hub',
    method: 'who',
    metadata,
  });
  expect(await end(direct)).toMatchObject({ origin: 'hub', peer: 'hub' });
  expect(await end(at('east').callAll(who, 0))).toMatchObject(
    ['east', 'hub', 'west'].map((datacenter) => ({ datacenter, status: 'fulfilled' })),
  );
  for (const isNotRun of [true, false]) {
    expect(await end(at('east').call('west', fail, isNotRun))).toMatchObject({
      remote: { code: 'MINE' },
      mayHaveRun: !isNotRun,
    });
  }
  expect(await end(at('east').call('west', 'none', ''))).toMatchObject({ code: 'UNKNOWN_METHOD' });
  expect(await end(at('east').call('west', hang, 0, { timeoutMs: 500 }))).toMatchObject({
    code: 'DEADLINE_EXCEEDED',
  });
  world.crash('east');
  await wait(6_000);
  expect(hung.map(({ aborted }) => aborted)).toEqual([true]);
  expect(await ask('west', 'east')).toMatchObject({ code: 'DATACENTER_UNREACHABLE' });
});

test('mayRelay decides each call, and only a hub vouches for an origin', async () => {
  const mayRelay = vi.fn((from: string): boolean => from === 'east');
  const { at, wait, end, ask } = network({ hub: { ...HUB, mayRelay }, east: SPOKE, west: SPOKE });
  await wait(0);
  expect(await end(at('east').whenReachable(['west']))).toBeUndefined();
  expect(await ask('west', 'east')).toMatchObject({ code: 'NO_PATH_TO_DATACENTER' });
  const denied = { remote: { code: 'RELAY_DENIED' }, mayHaveRun: false };
  const send = (method: string, envelope: unknown) =>
    end(
      at('east').call('hub', method, '', {
        metadata: { 'konsul.relay': JSON.stringify(envelope) },
      }),
    );
  expect(await send('konsul.relayed/who', { to: 'hub', passed: ['west'] })).toMatchObject(denied);
  expect(await send('konsul.relay/who', { to: 'west', passed: ['north'] })).toMatchObject(denied);
  expect(await send('konsul.relay/who', null)).toMatchObject({ remote: { code: 'INVALID_BODY' } });
  for (const refuse of [() => false, () => expect.unreachable(), async () => false]) {
    mayRelay.mockImplementation(refuse as never);
    expect(await send('konsul.relay/who', { to: 'west', passed: [] })).toMatchObject(denied);
  }
});

test('a second hub gets the calls of a lost one, except a write that may have run', async () => {
  const spoke = { peers: { spare: [addressOf('spare')], ...SPOKE.peers }, hubs: ['hub', 'spare'] };
  const { at, wait, end, ask, hung, world } = network({
    hub: HUB,
    spare: HUB,
    east: spoke,
    west: spoke,
  });
  await wait(3_000);
  const { peer } = (await ask('east', 'west')) as { peer: string };
  const write = at('east').call('west', hang, 0, { timeoutMs: 3_000 });
  await world.runUntilAsync(() => hung.length > 0, 1_000);
  world.crash(peer, { type: 'process' });
  expect(await end(write)).toMatchObject({ mayHaveRun: true });
  expect(hung).toHaveLength(1);
  expect(await ask('east', 'west')).toMatchObject({ peer: peer === 'hub' ? 'spare' : 'hub' });
});

test.each([
  [false, 1],
  [true, 2],
])('a hub repeats a call of a lost server only if it may: %s', async (isRepeatable, runCount) => {
  const hungAt: string[] = [];
  const target = (name: string) => ({
    methods: [hang.handle(() => new Promise(() => hungAt.push(name)))],
    ...SPOKE,
  });
  const { at, wait, end, world } = network({
    hub: HUB,
    east: SPOKE,
    west: target('west'),
    west2: target('west2'),
  });
  await wait(3_000);
  const call = at('east').call('west', hang, 0, { isRepeatable, timeoutMs: 3_000 });
  await world.runUntilAsync(() => hungAt.length > 0, 1_000);
  world.crash(hungAt[0] ?? '', { type: 'process' });
  expect(await end(call)).toMatchObject({ mayHaveRun: true });
  expect(hungAt).toHaveLength(runCount);
});

test.each(['hub', 'spare'])('a call finds the only hub that its target trusts: %s', async (hub) => {
  const peers = { spare: [addressOf('spare')], ...SPOKE.peers };
  const { wait, ask } = network({
    hub: HUB,
    spare: HUB,
    east: { peers, hubs: ['hub', 'spare'] },
    west: { peers, hubs: [hub] },
  });
  await wait(3_000);
  expect(await ask('east', 'west')).toMatchObject({ origin: 'east', peer: hub });
});

test('callAll reports a lost datacenter behind a hub, until it is unlinked', async () => {
  const { at, wait, end, world } = network({ hub: HUB, east: SPOKE, west: SPOKE });
  await wait(3_000);
  world.crash('west');
  await wait(6_000);
  expect(await end(at('east').callAll(who, 0))).toMatchObject([
    { status: 'fulfilled' },
    { status: 'fulfilled' },
    { datacenter: 'west', reason: { code: 'DATACENTER_UNREACHABLE' } },
  ]);
  await end(at('east').unlink('west'));
  expect(await end(at('east').callAll(who, 0))).toHaveLength(3);
  await end(at('hub').unlink('west'));
  expect(await end(at('east').callAll(who, 0))).toHaveLength(2);
});

test('a hub does not pass on the routes that a spoke offers', async () => {
  const { at, wait, end } = network({
    hub: HUB,
    east: SPOKE,
    west: { ...SPOKE, peers: { spare: [], ...SPOKE.peers }, mayRelay: () => true },
    spare: { peers: { west: [addressOf('west')] }, hubs: ['west'] },
  });
  await wait(3_000);
  expect(await end(at('east').callAll(who, 0))).toMatchObject(
    ['east', 'hub', 'west'].map((datacenter) => ({ datacenter })),
  );
  expect(await end(at('hub').callAll(who, 0))).toHaveLength(3);
});

test('a hub links no datacenter whose name a route cannot hold', async () => {
  const { at, wait, end } = network({ hub: { mayRelay: () => true } });
  await wait(0);
  expect(String(await end(at('hub').link('a'.repeat(64))))).toContain('with mayRelay or hubs');
});

test.each([undefined, false])(
  'links change while a server runs; refusesUnlinked: %s',
  async (refusesUnlinked) => {
    const { at, wait, end, ask } = network({
      hub: { refusesUnlinked },
      east: { peers: SPOKE.peers },
    });
    await wait(0);
    const hub = at('hub');
    expect(String(await end(at('east').whenReachable(undefined, { timeoutMs: 500 })))).toContain(
      'no route to hub',
    );
    expect(await end(hub.link('east', ['a:port']))).toMatchObject({ code: 'INVALID_ADDRESS' });
    expect(await end(hub.link('hub'))).toMatchObject({ code: 'INVALID_CONFIG' });
    expect(hub.areas.size).toBe(0);
    await end(hub.link('east'));
    expect(await ask('hub', 'east')).toMatchObject({ origin: 'hub' });
    expect(await ask('east', 'hub')).toMatchObject({ origin: 'east' });

    const unlinked = hub.unlink('east');
    expect(await ask('hub', 'east')).toMatchObject({ code: 'NO_PATH_TO_DATACENTER' });
    for (let round = 0; round < 2; round += 1) {
      const result = await end(
        at('east').pool.call({ datacenter: 'hub', ...hub.endpoint }, who, 0),
      );
      expect(result).toMatchObject(
        refusesUnlinked === false
          ? { origin: 'east' }
          : {
              remote: {
                code: 'NOT_LINKED',
                message: expect.stringContaining('refusesUnlinked: false'),
              },
            },
      );
    }

    await end(Promise.all([unlinked, hub.link('east')]));
    expect(await ask('hub', 'east')).toMatchObject({ origin: 'hub' });
    expect(await end(at('east').whenReachable(['hub'], { timeoutMs: 6_000 }))).toBeUndefined();
    const waiting = hub.whenReachable(['west'], { timeoutMs: 0 }).catch(String);
    await end(Promise.allSettled([hub.unlink('east'), hub.link('west'), hub.close()]));
    expect(await waiting).toContain('no route to west');
    expect(await end(hub.link('east'))).toMatchObject({ code: 'CLOSED' });
  },
);

test('each area has its own gauges, which end with the link', async () => {
  const values = new Map<string, number>();
  const gauge: Metrics['gauge'] = (name, value, labels) => {
    if (/^(serf|memberlist)/.test(name)) values.set(String(labels?.['area']), value);
  };
  const { at, wait, end } = network({
    hub: { peers: HUB.peers, metrics: { ...silentMetrics, gauge } },
    east: { peers: SPOKE.peers },
    west: { peers: SPOKE.peers },
  });
  await wait(31_000);
  await end(at('hub').unlink('east'));
  expect(Object.fromEntries(values)).toEqual({
    east: Number.NaN,
    west: expect.toSatisfy(Number.isFinite),
  });
});

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 2) }, (_, at) => at + 1);

test.each(SEEDS)(
  'a restarted server without addresses is linked in seconds, seed %i',
  async (seed) => {
    const hub = { peers: { east: [] } };
    const east = { peers: { hub: ['hub', 'hub2', 'hub3'].map(addressOf) } };
    const { at, wait, end, ask, world } = network({ hub, hub2: hub, hub3: hub, east }, seed);
    for (const [how, downMs] of [
      ['process', 8_000],
      ['process', 100],
      ['power', 100],
      ['leave', 5_000],
      ['power', 60_000],
    ] as const) {
      if (how === 'leave') await end(at('hub2').leave());
      world.crash('hub2', { type: how === 'power' ? how : 'process' });
      await wait(downMs);
      world.restart('hub2');
      await wait(0);
      expect(
        await end(at('hub2').whenReachable(undefined, { timeoutMs: 10_000 })),
        `${how} ${downMs}`,
      ).toBeUndefined();
      expect(await ask('hub2', 'east')).toMatchObject({ origin: 'hub' });
      await wait(5_000);
      expect(at('east').router.servers('hub', 'hub')).toHaveLength(3);
    }
  },
);
