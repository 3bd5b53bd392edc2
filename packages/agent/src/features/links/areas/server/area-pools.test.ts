import { createFederationRouter, type FederationRouter } from '@konsul/federation-router';
import {
  createEventHub,
  type Endpoint,
  type EventHub,
  seededRng,
  silentLogger,
} from '@konsul/runtime/internal';
import { type Serf, SerfError, type SerfEvents, type SerfMember } from '@konsul/serf';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { serverMember } from '../../../../../test/support/pool-members.js';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import type { Area } from '../table.js';
import { createAreaMemory } from './area-memory.js';
import { AreaPools } from './area-pools.js';
import { FirstJoins } from './first-joins.js';

const OTHER_SIDE = '10.2.0.1:8300';

function server(name: string, datacenter: string): SerfMember {
  return serverMember(name, { datacenter }) as SerfMember;
}

/** A gossip pool whose answers the test chooses. */
class FakePool {
  readonly hub: EventHub<SerfEvents> = createEventHub<SerfEvents>(silentLogger);
  readonly on: EventHub<SerfEvents>['on'] = this.hub.on;
  readonly off: EventHub<SerfEvents>['off'] = this.hub.off;
  readonly listed: SerfMember[] = [server('a.dc1', 'dc1')];
  readonly joins: { readonly atMs: number; readonly addresses: readonly string[] }[] = [];
  readonly refused = new Set<string>();
  /** Addresses of servers that do not have the area yet. */
  readonly lacking = new Set<string>();
  starting: Promise<void> = Promise.resolve();
  state = 'new';
  readonly #clock: VirtualClock;

  constructor(clock: VirtualClock) {
    this.#clock = clock;
  }

  members = (): readonly SerfMember[] => this.listed;
  localMember = (): SerfMember => server('a.dc1', 'dc1');
  coordinate = (): undefined => undefined;
  coordinateOf = (): undefined => undefined;
  get memberCount(): number {
    return this.listed.length;
  }
  async start(): Promise<void> {
    await this.starting;
    this.state = 'running';
  }
  async stop(): Promise<void> {
    this.state = 'stopped';
  }
  async leave(): Promise<void> {
    this.state = 'left';
  }
  async join(addresses: readonly string[]): Promise<number> {
    this.joins.push({ atMs: this.#clock.nowMs(), addresses });
    if (addresses.some((address) => this.refused.has(address))) throw new Error('refused');
    if (addresses.some((address) => this.lacking.has(address))) {
      const detail = 'nobody here takes gossip of area dc1|dc2';
      const peer = { host: '10.2.0.1', port: 8300 };
      const failure = { peer, reason: 'unreachable', detail, codes: ['UNKNOWN_PROTOCOL'] } as const;
      throw new SerfError('JOIN_FAILED', detail, { joinFailures: [failure] });
    }
    if (addresses.includes(OTHER_SIDE)) this.listed.push(server('b.dc2', 'dc2'));
    return addresses.length;
  }
}

interface Rig {
  readonly clock: VirtualClock;
  readonly pools: AreaPools;
  readonly firstJoins: FirstJoins;
  readonly router: FederationRouter;
  readonly wanted: Area[];
  readonly lan: SerfMember[];
  /** All gossip pools that were created so far, by area. */
  readonly made: Map<string, FakePool[]>;
  /** A hook with which a test sets up each new fake pool before it is started. */
  prepare: (pool: FakePool, area: Area) => void;
}

function rig(wanGateways: readonly Endpoint[] = []): Rig {
  const clock = new VirtualClock();
  const rng = seededRng(1);
  const wanted: Area[] = [];
  const lan: SerfMember[] = [];
  const made = new Map<string, FakePool[]>();
  const world: Omit<Rig, 'pools' | 'router' | 'firstJoins'> = {
    clock,
    wanted,
    lan,
    made,
    prepare: () => undefined,
  };
  const router = createFederationRouter({
    localDatacenter: 'dc1',
    ping: async () => true,
    clock,
    rng,
  });
  const config = { datacenter: 'dc1', ports: { server: 8300 }, wanGateways };
  const log = () => ({ appliedIndex: 1, lastIndex: 1 });
  const firstJoins = new FirstJoins({ clock, waitMs: 4000, wantedAreas: () => wanted, log });
  firstJoins.start();
  const pools = new AreaPools({
    context: { config, clock, rng, logger: silentLogger } as unknown as AgentContext,
    router,
    createPool: (area) => {
      const pool = new FakePool(clock);
      world.prepare(pool, area);
      made.set(area.id, [...(made.get(area.id) ?? []), pool]);
      return pool as unknown as Serf;
    },
    wantedAreas: () => wanted,
    lanServers: () => lan,
    memory: createAreaMemory({ directory: undefined, logger: silentLogger }),
    firstJoins,
    openPaths: () => () => undefined,
  });
  return Object.assign(world, { pools, router, firstJoins });
}

function area(id: string, retryJoin: readonly string[] = []): Area {
  const peerDatacenter = `peer-of-${id}`;
  return { id, peerDatacenter, retryJoin, useTls: false, createIndex: 1, modifyIndex: 1 };
}

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function advance({ clock }: Rig, byMs: number): Promise<void> {
  for (const endMs = clock.nowMs() + byMs; clock.nowMs() < endMs;) {
    clock.advanceBy(100);
    await settled();
  }
}

async function changed(world: Rig): Promise<void> {
  world.pools.changed();
  await settled();
}

describe('network areas', () => {
  test('a refused join is repeated within a second, and then after growing pauses', async () => {
    const world = rig();
    world.wanted.push({ ...area('x', [OTHER_SIDE]), peerDatacenter: 'dc2' });
    world.prepare = (pool) => pool.refused.add(OTHER_SIDE);
    await changed(world);
    const [pool] = world.made.get('x') ?? [];
    await advance(world, 20_000);
    const atMs = pool?.joins.map((join) => join.atMs) ?? [];
    expect(atMs[0]).toBe(0);
    expect(atMs[1]).toBeLessThanOrEqual(1100);
    expect(atMs.length).toBeGreaterThanOrEqual(4);
    expect(atMs.length).toBeLessThanOrEqual(7);
    pool?.refused.clear();
    await advance(world, 30_000);
    const joined = pool?.joins.length;
    await advance(world, 60_000);
    expect(pool?.joins.length).toBe(joined);
    expect(pool?.members().map(({ name }) => name)).toContain('b.dc2');
  });

  test('requests stop waiting for a datacenter as soon as its join is refused', async () => {
    const world = rig();
    world.wanted.push({ ...area('x', [OTHER_SIDE]), peerDatacenter: 'dc2' });
    world.prepare = (pool) => pool.refused.add(OTHER_SIDE);
    expect(world.firstJoins.isAwaited('dc2')).toBe(true);
    await changed(world);
    expect(world.firstJoins.isAwaited('dc2')).toBe(false);
  });

  test('a refusal by a server of this side does not prevent the join of the other side', async () => {
    const world = rig();
    world.lan.push(server('c', 'dc1'));
    world.wanted.push({ ...area('x', [OTHER_SIDE]), peerDatacenter: 'dc2' });
    world.prepare = (pool) => pool.refused.add('c.dc1/10.1.0.1:8300');
    await changed(world);
    const [pool] = world.made.get('x') ?? [];
    expect(pool?.members().map(({ name }) => name)).toContain('b.dc2');
  });

  test('no server is called by the address that it has for other datacenters, except from there', async () => {
    const world = rig();
    world.wanted.push({ ...area('x'), peerDatacenter: 'dc2' });
    world.prepare = (pool) => pool.listed.push(server('c.dc1', 'dc1'), server('b.dc2', 'dc2'));
    await changed(world);
    const known = world.router.datacenters().map(({ datacenter }) => datacenter);
    expect(known).toEqual(['dc2']);
  });

  test('an area that does not start is tried again, and does not prevent others from starting', async () => {
    const world = rig();
    world.wanted.push(area('bad'), area('good'));
    world.prepare = (pool, { id }) => {
      if (id === 'bad' && world.made.get('bad') === undefined) {
        pool.starting = Promise.reject(new Error('no address'));
      }
    };
    await changed(world);
    expect(world.pools.byId.get('good')).toBeDefined();
    expect(world.pools.byId.get('bad')).toBeUndefined();
    expect(world.made.get('bad')?.[0]?.state).toBe('stopped');
    await advance(world, 1100);
    expect(world.pools.byId.get('bad')).toBeDefined();
    expect(world.made.get('good')).toHaveLength(1);
  });

  test('an area is found by its id in any letter case', async () => {
    const world = rig();
    world.wanted.push(area('ab12'));
    await changed(world);
    expect(await world.pools.members('AB12')).toMatchObject([{ name: 'a.dc1' }]);
  });

  test('a join waits for an area that was created a moment before', async () => {
    const world = rig();
    let finish = (): void => undefined;
    world.prepare = (pool) => {
      pool.starting = new Promise((resolve) => {
        finish = resolve;
      });
    };
    // Ask for the join before this server has heard of the area. The area only appears 900 ms
    // later.
    const joined = world.pools.join('x', [OTHER_SIDE]);
    const members = world.pools.members('x');
    await advance(world, 900);
    world.wanted.push({ ...area('x'), peerDatacenter: 'dc2' });
    await changed(world);
    await advance(world, 5000);
    finish();
    expect(await joined).toEqual([{ address: OTHER_SIDE, isJoined: true, error: '' }]);
    expect(await members).toContainEqual(expect.objectContaining({ name: 'a.dc1' }));
  });

  test('a join to an area that was never created is refused after a second, and to one that cannot start later', async () => {
    const world = rig();
    const unknown = expect(world.pools.members('x')).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await advance(world, 1000);
    await unknown;
    world.wanted.push(area('y'));
    world.prepare = (pool) => {
      pool.starting = new Promise(() => undefined);
    };
    await changed(world);
    const stuck = expect(world.pools.members('y')).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await advance(world, 15_000);
    await stuck;
  });

  test('a join waits until the other side runs the area that was just created there', async () => {
    const world = rig();
    world.wanted.push({ ...area('x'), peerDatacenter: 'dc2' });
    world.prepare = (pool) => pool.lacking.add(OTHER_SIDE);
    await changed(world);
    const [pool] = world.made.get('x') ?? [];
    const joined = world.pools.join('x', [OTHER_SIDE]);
    await advance(world, 2000);
    pool?.lacking.clear();
    await advance(world, 300);
    expect(await joined).toMatchObject([{ isJoined: true }]);
    pool?.lacking.add(OTHER_SIDE);
    const refused = world.pools.join('x', [OTHER_SIDE]);
    await advance(world, 4000);
    expect(await refused).toMatchObject([
      { isJoined: false, error: expect.stringContaining('create it') },
    ]);
  });

  test('a failed join at the port of WAN gossip names the server port', async () => {
    const world = rig();
    world.wanted.push(area('x'));
    world.prepare = (pool) => pool.refused.add('10.2.0.1:8302').add(OTHER_SIDE);
    await changed(world);
    const [wrong, right] = await world.pools.join('x', ['10.2.0.1:8302', OTHER_SIDE]);
    expect(wrong?.error).toContain('a network area uses the server port, by default 8300');
    expect(right?.error).toBe('refused');
  });

  test("a failed join without a port names the gateway's port if this server uses a gateway", async () => {
    const world = rig([{ host: 'gw.dc1.test', port: 8443 }]);
    world.wanted.push(area('x'));
    world.prepare = (pool) => pool.refused.add(OTHER_SIDE);
    await changed(world);
    const [without, withPort] = await world.pools.join('x', ['10.2.0.1', OTHER_SIDE]);
    expect(without?.error).toContain("name the gateway's port: 10.2.0.1:8443");
    expect(withPort?.error).toBe('refused');
  });

  test('a stop also stops the pool that is just being started', async () => {
    const world = rig();
    world.wanted.push(area('x'));
    let finish = (): void => undefined;
    world.prepare = (pool) => {
      pool.starting = new Promise((resolve) => {
        finish = resolve;
      });
    };
    await changed(world);
    await world.pools.stop();
    finish();
    await settled();
    expect(world.made.get('x')?.[0]?.state).toBe('stopped');
    expect(world.pools.byId.get('x')).toBeUndefined();
  });

  test('a join that reaches only servers of this side does not count as a join of the other side', async () => {
    const world = rig();
    world.wanted.push(area('x'));
    world.lan.push(server('s1', 'dc1'));
    await changed(world);
    const [pool] = world.made.get('x') ?? [];
    const joinCount = pool?.joins.length;
    expect(await world.pools.join('x', ['10.1.0.1'])).toEqual([
      {
        address: '10.1.0.1',
        isJoined: false,
        error: '"s1" is a server of this datacenter (dc1), not of peer-of-x',
      },
    ]);
    expect(pool?.joins).toHaveLength(joinCount ?? 0);
  });

  test('a request to join with too many addresses is refused before any of them is dialled', async () => {
    const world = rig();
    world.wanted.push(area('x'));
    await changed(world);
    const [pool] = world.made.get('x') ?? [];
    const addresses = Array.from({ length: 257 }, (_, at) => `10.9.0.1:${at + 1}`);
    await expect(world.pools.join('x', addresses)).rejects.toMatchObject({ code: 'INVALID' });
    expect(pool?.joins).toEqual([]);
    expect(await world.pools.join('x', addresses.slice(1))).toHaveLength(256);
  });

  test('a pool that fails is replaced by a new one', async () => {
    const world = rig();
    world.wanted.push(area('x'));
    await changed(world);
    const [first] = world.made.get('x') ?? [];
    first?.hub.emit('fault', new Error('defect'));
    await settled();
    const [, second] = world.made.get('x') ?? [];
    expect([first?.state, second?.state]).toEqual(['stopped', 'running']);
    expect(world.pools.byId.get('x')).toBe(second);
  });
});
