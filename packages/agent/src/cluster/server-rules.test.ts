import { fc, test as property } from '@fast-check/vitest';
import { describe, expect, test } from 'vitest';
import { clientMember, serverMember, serverTags } from '../../test/support/pool-members.js';
import {
  type CatalogView,
  catalogActionFor,
  reapedNodes,
} from '../features/data/catalog/server/catalog-rule.js';
import { planAreas, type RunningArea } from '../features/links/areas/server/area-rule.js';
import type { Area } from '../features/links/areas/table.js';
import { awaitedBeginning, decideBootstrap } from './bootstrap-rule.js';
import { serversToFlood } from './flood-rule.js';
import { decodeServerTags, encodeServerTags, type ServerTags } from './gossip/member-tags.js';
import type { PoolMember, PoolMemberStatus } from './gossip/pool-member.js';

const server = (
  name: string,
  changes: Partial<ServerTags> = {},
  status: PoolMemberStatus = 'alive',
): PoolMember =>
  serverMember(
    name,
    { wanJoinPort: 8302, expectCount: 3, ...changes },
    { status, endpoint: { host: '127.0.0.1', port: 8301 } },
  );

const client = (name: string, status: PoolMemberStatus = 'alive'): PoolMember =>
  clientMember(name, { status, endpoint: { host: '127.0.0.9', port: 8301 } });

describe('member tags', () => {
  test('the tags of a server are read back unchanged', () => {
    const tags = serverTags({ isBootstrap: true, isNonVoter: true, usesTls: true, expectCount: 0 });
    expect(decodeServerTags(encodeServerTags(tags))).toEqual(tags);
  });

  test('a client does not count as a server, nor does a server without a valid port', () => {
    expect(decodeServerTags(client('c').tags)).toBeUndefined();
    expect(decodeServerTags({ role: 'consul', dc: 'dc1', port: '70000' })).toBeUndefined();
    expect(decodeServerTags({ role: 'consul', dc: 'dc1', port: 'x' })).toBeUndefined();
  });
});

describe('founding a cluster', () => {
  const expected = { datacenter: 'dc1', count: 3 };

  test('waits until the expected servers are known', () => {
    expect(decideBootstrap([server('a'), server('b'), client('c')], expected)).toEqual({
      type: 'wait',
      knownCount: 2,
    });
  });

  test('every server finds the same founders in the same order', () => {
    const members = [server('b'), server('c'), server('a')];
    const decision = decideBootstrap(members, expected);
    expect(decision).toEqual(decideBootstrap([...members].reverse(), expected));
    expect(decision).toMatchObject({
      type: 'found',
      servers: [{ id: 'id-a' }, { id: 'id-b' }, { id: 'id-c' }],
    });
  });

  test('servers that do not answer are named, because the founding waits for them', () => {
    const members = [server('a'), server('old', {}, 'failed'), server('b'), server('c')];
    expect(decideBootstrap(members, expected)).toMatchObject({
      type: 'found',
      lostNames: ['old'],
    });
    const without = members.map((member) =>
      member.name === 'old' ? { ...member, status: 'left' as const } : member,
    );
    expect(decideBootstrap(without, expected)).toMatchObject({ type: 'found', lostNames: [] });
  });

  test('is refused if one server expects another number of servers', () => {
    const decision = decideBootstrap(
      [server('a'), server('b'), server('c', { expectCount: 5 })],
      expected,
    );
    expect(decision).toEqual({ type: 'refuse', reason: 'member c expects 5 servers, not 3' });
  });

  test('is refused while only some servers have access control', () => {
    const guarded = ['a', 'b', 'c'].map((name) => server(name, { hasAcls: true }));
    expect(decideBootstrap([server('open'), ...guarded], expected)).toEqual({
      type: 'refuse',
      reason: expect.stringContaining('a has access control, but open has none'),
    });
    const replica = server('replica', { isNonVoter: true });
    expect(decideBootstrap([replica, ...guarded], expected).type).toBe('found');
  });

  test('is refused if one server would found a cluster alone', () => {
    const decision = decideBootstrap([server('a'), server('b', { isBootstrap: true })], expected);
    expect(decision.type).toBe('refuse');
  });

  test('servers of other datacenters, non-voters and those that left do not count', () => {
    const others = [
      server('x', { datacenter: 'dc2' }),
      server('y', { isNonVoter: true }),
      server('z', {}, 'left'),
    ];
    expect(decideBootstrap([server('a'), server('b'), ...others], expected)).toEqual({
      type: 'wait',
      knownCount: 2,
    });
  });

  test('a server that came back under another name counts only once', () => {
    const former = { ...server('b', {}, 'failed'), name: 'former' };
    const decision = decideBootstrap([server('a'), server('b'), former], expected);
    expect(decision).toEqual({ type: 'wait', knownCount: 2 });
  });
});

describe('a server that belongs to no cluster', () => {
  const nothing = { bootstrapExpect: 0, startJoin: [], retryJoin: [] };

  test.each([
    [nothing, true, 'set bootstrap_expect to bootstrap a new one, or retry_join to join one'],
    [{ ...nothing, retryJoin: ['s1'] }, false, 'waiting to be added to a cluster'],
    [{ ...nothing, bootstrapExpect: 3 }, false, 'once bootstrap_expect servers know each other: 3'],
  ])('says what it waits for: %j', (config, isStuck, text) => {
    expect(awaitedBeginning(config)).toEqual({ isStuck, text: expect.stringContaining(text) });
  });
});

describe('joining the servers of this datacenter to a wider pool', () => {
  test('names the servers that are missing there, at the port of that pool', () => {
    const lan = [server('a'), server('b'), client('c'), server('d', {}, 'failed')];
    const wan = [{ ...server('a'), name: 'a.dc1' }];
    expect(serversToFlood(lan, wan, { datacenter: 'dc1', port: 'wan' })).toEqual([
      'b.dc1/127.0.0.1:8302',
    ]);
    expect(serversToFlood(lan, wan, { datacenter: 'dc1', port: 'rpc' })).toEqual([
      'b.dc1/127.0.0.1:8300',
    ]);
  });

  test('leaves out servers that announce no port for that pool', () => {
    const lan = [server('b', { wanJoinPort: undefined })];
    expect(serversToFlood(lan, [], { datacenter: 'dc1', port: 'wan' })).toEqual([]);
  });
});

describe('areas', () => {
  const area = fc.record({
    id: fc.constantFrom('a', 'b', 'c', 'd'),
    peerDatacenter: fc.constantFrom('dc2', 'dc3'),
  });
  const areas = fc.uniqueArray(area, { selector: ({ id }) => id });
  const asArea = (running: RunningArea): Area => ({
    ...running,
    useTls: false,
    retryJoin: [],
    createIndex: 1,
    modifyIndex: 1,
  });

  property.prop([areas, areas])(
    'after a plan was carried out, the next plan is empty',
    (wanted, running) => {
      const plan = planAreas(wanted.map(asArea), running);
      const after = [...running.filter(({ id }) => !plan.stop.includes(id)), ...plan.start];
      expect(planAreas(wanted.map(asArea), after)).toEqual({ start: [], stop: [] });
      expect(new Set(after.map(({ id }) => id)).size).toBe(after.length);
    },
  );
});

describe('copying gossip members into the catalogue', () => {
  const level: CatalogView = {
    id: 'id-a',
    address: '127.0.0.1',
    serfStatus: 'passing',
    serverPort: 8300,
  };

  test('registers an unknown member, and leaves a known member alone', () => {
    expect(catalogActionFor(server('a'), undefined, 'leader')).toMatchObject({
      type: 'register-alive',
      serverPort: 8300,
    });
    expect(catalogActionFor(server('a'), level, 'leader')).toBeUndefined();
  });

  test.each<[string, Partial<CatalogView>]>([
    ['its address', { address: '10.0.0.1' }],
    ['its id', { id: 'other' }],
    ['its health', { serfStatus: 'critical' }],
    ['its server port', { serverPort: 1 }],
  ])('registers a member again if %s differs', (_, difference) => {
    expect(catalogActionFor(server('a'), { ...level, ...difference }, 'leader')?.type).toBe(
      'register-alive',
    );
  });

  test('keeps a failed member, with a critical check', () => {
    expect(catalogActionFor(server('a', {}, 'failed'), level, 'leader')?.type).toBe(
      'register-failed',
    );
    expect(
      catalogActionFor(server('a', {}, 'failed'), { ...level, serfStatus: 'critical' }, 'leader'),
    ).toBeUndefined();
  });

  test('removes a member that left, except the leader itself', () => {
    expect(catalogActionFor(server('a', {}, 'left'), level, 'leader')).toEqual({
      type: 'deregister',
      node: 'a',
    });
    expect(catalogActionFor(server('a', {}, 'left'), level, 'a')).toBeUndefined();
  });

  test('removes nodes that gossip has forgotten, but not external nodes', () => {
    const nodes = [
      { node: 'a', hasSerfCheck: true },
      { node: 'gone', hasSerfCheck: true },
      { node: 'external', hasSerfCheck: false },
      { node: 'leader', hasSerfCheck: true },
    ];
    const reaped = [...reapedNodes(nodes, [server('A')], 'leader')];
    expect(reaped.filter((node) => node !== undefined)).toEqual(['gone']);
  });
});
