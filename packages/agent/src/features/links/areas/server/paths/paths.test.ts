import {
  type ConnectionPool,
  createConnectionPool,
  createPortListener,
  createRpcServer,
  isRpcError,
  type PortListener,
  REVERSE_CONNECTION_PROTOCOL,
} from '@konsul/rpc/internal';
import {
  createEventHub,
  type Endpoint,
  seededRng,
  silentLogger,
  systemClock,
} from '@konsul/runtime/internal';
import { CountingMetrics } from '@konsul/runtime/testing/internal';
import type { SerfEvents, SerfMember } from '@konsul/serf';
import { afterEach, expect, test } from 'vitest';
import { serverMember } from '../../../../../../test/support/pool-members.js';
import type { AgentContext } from '../../../../../cluster/agent-context.js';
import { encodeDialTags } from '../../../../../cluster/gossip/member-tags.js';
import { acceptReverseConnections } from './accept-reverse.js';
import { offerReverseConnections, type ReverseOptions } from './offer-reverse.js';

const closers: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close();
});

const PLACE = '127.0.0.1';

interface Site {
  readonly options: ReverseOptions;
  readonly listener: PortListener;
  readonly connections: ConnectionPool;
  readonly endpoint: Endpoint;
  readonly metrics: CountingMetrics;
  /** Addresses that the server has joined. */
  readonly joined: readonly string[];
  /** Adds a member to the area, as this server sees it. */
  readonly meet: (member: SerfMember) => void;
}

/**
 * Starts a test server with a real server port. Its network area is a fake, to which the test adds
 * members with `meet`.
 */
async function site(datacenter: string, nodeName: string): Promise<Site> {
  const identity = { datacenter, nodeName, nodeId: `id-${nodeName}.${datacenter}` };
  const metrics = new CountingMetrics();
  const listener = createPortListener({ host: PLACE, port: 0, identity, metrics });
  const whoAmI = async (): Promise<Uint8Array> => Buffer.from(nodeName);
  const server = createRpcServer({ methods: new Map([['whoAmI', whoAmI]]) });
  listener.handle({ protocol: 'rpc' }, server.accept);
  const endpoint = await listener.listen();
  const connections = createConnectionPool({ identity, metrics });
  const hub = createEventHub<SerfEvents>(silentLogger);
  const members = new Map<string, SerfMember>();
  const joined: string[] = [];
  const pool: ReverseOptions['pool'] = {
    join: async (addresses) => joined.push(...addresses),
    on: hub.on,
    off: hub.off,
    members: () => [...members.values()],
    member: (name) => members.get(name),
  };
  const base = { clock: systemClock, rng: seededRng(1), logger: silentLogger, metrics };
  const context = { ...base, config: { datacenter } } as unknown as AgentContext;
  const memory = { wasDialOnly: (): boolean => false };
  const area = { id: 'x', peerDatacenter: datacenter === 'dc1' ? 'dc2' : 'dc1' };
  closers.push(
    () => listener.close(),
    () => connections.close(),
  );
  return {
    options: { context, area, usesTls: () => false, pool, memory, connections, listener },
    joined,
    listener,
    connections,
    endpoint,
    metrics,
    meet(member) {
      members.set(member.name, member);
      hub.emit('members-changed', [{ type: 'member-join', members: [member] }]);
    },
  };
}

function member(name: string, endpoint: Endpoint, isDialOnly: boolean): SerfMember {
  const [, datacenter = ''] = name.split('.');
  const { tags } = serverMember(name, { datacenter });
  const all = { ...tags, ...encodeDialTags(isDialOnly) };
  return serverMember(name, {}, { tags: all, endpoint }) as SerfMember;
}

const call = async (from: Site, name: string): Promise<string> => {
  // Give the peer the caller's own address, as happens when two sites use the same private
  // addresses.
  const peer = { ...from.endpoint, name, datacenter: 'dc2' };
  return Buffer.from(await from.connections.call(peer, 'whoAmI', new Uint8Array())).toString();
};

test('every server of the other side reaches a server that cannot be dialled, again and again', async () => {
  const hidden = await site('dc2', 'hidden');
  const sites = [await site('dc1', 'r1'), await site('dc1', 'r2')];
  for (const reachable of sites) {
    reachable.meet(member('hidden.dc2', reachable.endpoint, true));
    closers.push(acceptReverseConnections(reachable.options));
  }
  closers.push(offerReverseConnections(hidden.options));
  for (const [at, { endpoint }] of sites.entries())
    hidden.meet(member(`r${at + 1}.dc1`, endpoint, false));
  for (const reachable of sites) {
    expect(await call(reachable, 'hidden.dc2')).toBe('hidden');
    const peer = { ...reachable.endpoint, name: 'hidden.dc2', datacenter: 'dc2' };
    for (let count = 0; count < 5; count += 1)
      (await reachable.connections.open(peer, 'rpc')).stream.destroy();
    await reachable.metrics.reaches('rpc.pool.return_ways', 2);
  }
  await hidden.metrics.reaches('area.ways.idle', 4);
});

test('only a member of the area can leave connections, and only in its own name', async () => {
  const reachable = await site('dc1', 'r1');
  closers.push(acceptReverseConnections(reachable.options));
  reachable.meet(member('hidden.dc2', reachable.endpoint, true));
  reachable.meet(member('open.dc2', reachable.endpoint, false));
  const peer = { ...reachable.endpoint, datacenter: 'dc1' };
  const leave = async (nodeName: string, nodeId: string, datacenter = 'dc2') => {
    const pool = createConnectionPool({ identity: { datacenter, nodeName, nodeId } });
    closers.push(() => pool.close());
    try {
      closers.push(
        (await pool.open(peer, REVERSE_CONNECTION_PROTOCOL, { area: 'dc1|dc2' })).stream.destroy,
      );
      return 'taken';
    } catch (error) {
      return isRpcError(error) ? error.refusalCode : error;
    }
  };
  expect(await leave('hidden', 'id-hidden.dc2')).toBe('taken');
  expect(await leave('hidden', 'id-of-another')).toBe('UNEXPECTED_PEER');
  expect(await leave('stranger', 'id-stranger.dc2')).toBe('UNEXPECTED_PEER');
  expect(await leave('open', 'id-open.dc2')).toBe('UNEXPECTED_PEER');
  expect(await leave('hidden', 'id-hidden.dc2', 'dc3')).toBe('WRONG_DATACENTER');
  for (const reason of ['wrong-name', 'no-member', 'can-be-dialled'])
    expect(reachable.metrics.value(`area.ways.refused{${reason}}`)).toBe(1);
  expect(reachable.connections.returnWays.countOf('hidden.dc2')).toBe(1);
});

test('a server that cannot be dialled joins those that do not know it', async () => {
  const hidden = await site('dc2', 'hidden');
  const reachable = await site('dc1', 'r1');
  closers.push(
    acceptReverseConnections(reachable.options),
    offerReverseConnections(hidden.options),
  );
  hidden.meet(member('r1.dc1', reachable.endpoint, false));
  await reachable.metrics.reaches('area.ways.refused', 1);
  while (hidden.joined.length === 0) await new Promise((resolve) => setImmediate(resolve));
  expect(hidden.joined[0]).toBe(`r1.dc1/${PLACE}:${reachable.endpoint.port}`);
  reachable.meet(member('hidden.dc2', reachable.endpoint, true));
  await reachable.metrics.reaches('rpc.pool.return_ways', 2);
});
