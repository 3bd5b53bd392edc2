import { formatEndpoint } from '@konsul/runtime/internal';
import { decodeServerTags, segmentEndpoint } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';

/**
 * Which port of a server is joined: its WAN gossip port for the WAN pool, or its server port for an
 * area.
 */
export type FloodPort = 'wan' | 'rpc';

/**
 * Returns the join addresses of this datacenter's servers that are missing from a cross-datacenter
 * pool (the WAN pool or an area).
 *
 * Every server joins its datacenter's other servers into the pool in this way, so one join by one
 * server is enough to connect all of them. In these pools a server is called `name.datacenter`.
 */
export function serversToFlood(
  lanServers: readonly PoolMember[],
  poolMembers: readonly PoolMember[],
  into: { readonly datacenter: string; readonly port: FloodPort },
): string[] {
  const known = livingNames(poolMembers);
  return lanServers.flatMap((member) => {
    if (member.status !== 'alive') return [];
    const tags = decodeServerTags(member.tags);
    if (tags === undefined || tags.datacenter !== into.datacenter) return [];
    const name = `${member.name}.${into.datacenter}`;
    const port = into.port === 'wan' ? tags.wanJoinPort : tags.rpcPort;
    if (port === undefined || known.has(name)) return [];
    return [`${name}/${formatEndpoint({ host: member.endpoint.host, port })}`];
  });
}

/**
 * Returns the join addresses of the servers that connect a segment but are missing from its pool.
 * Without these joins, the leader would not see a client that has joined only another server.
 */
export function serversForSegment(
  lanServers: readonly PoolMember[],
  segmentMembers: readonly PoolMember[],
  segment: string,
): string[] {
  const known = livingNames(segmentMembers);
  return lanServers.flatMap(({ name, status, tags }) => {
    if (status !== 'alive' || known.has(name)) return [];
    const endpoint = segmentEndpoint(tags, segment);
    return endpoint !== undefined && endpoint.port > 0
      ? [`${name}/${formatEndpoint(endpoint)}`]
      : [];
  });
}

/**
 * Returns the members of a cross-datacenter pool that have stopped being servers of this datacenter
 * without leaving that pool: they run as clients, or have failed and were removed, as by autopilot.
 */
export function formerServers(
  poolMembers: readonly PoolMember[],
  datacenter: string,
  ownMember: (name: string) => PoolMember | undefined,
): string[] {
  const suffix = `.${datacenter}`;
  return poolMembers.flatMap(({ name, status, tags }) => {
    if (tags['dc'] !== datacenter || !name.endsWith(suffix)) return [];
    const own = ownMember(name.slice(0, -suffix.length));
    const isClient = own?.status === 'alive' && own.tags['role'] === 'node';
    const isGone = status === 'failed' && own?.status === 'left';
    return isGone || (isClient && (status === 'alive' || status === 'failed')) ? [name] : [];
  });
}

function livingNames(members: readonly PoolMember[]): ReadonlySet<string> {
  return new Set(members.filter(({ status }) => status === 'alive').map(({ name }) => name));
}
