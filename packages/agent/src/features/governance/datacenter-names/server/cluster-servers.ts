import type { Peer, PeerIdentity } from '@konsul/rpc';
import { formatEndpoint, parseEndpoint } from '@konsul/runtime/internal';
import type { Serf } from '@konsul/serf';
import {
  decodeServerTags,
  gatewaysOf,
  isDialOnly,
} from '../../../../cluster/gossip/member-tags.js';
import { isLiving } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { dialsWithTls } from '../../../../config/tls-material.js';
import { readValues } from '../../../../store/read-table.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { areaServer } from '../../../links/areas/server/area-server.js';
import { areaTable, areaWith } from '../../../links/areas/table.js';
import type { ClusterServer } from '../record.js';

/** Ids are shown to operators, who type them. */
const CLUSTER_ID = /^[a-z0-9_-]{1,64}$/;

export type Node = Pick<PeerIdentity, 'datacenter' | 'nodeId'>;

export interface Announced {
  readonly datacenter: string;
  /** Undefined until the server belongs to a cluster. */
  readonly clusterId: string | undefined;
  readonly server: ClusterServer;
}

/** Undefined unless the member is a living server. */
export function announcedBy(member: PoolMember): Announced | undefined {
  const { name, endpoint, tags } = member;
  const decoded = isLiving(member) ? decodeServerTags(tags) : undefined;
  if (decoded === undefined) return undefined;
  const { datacenter, id, rpcPort: port, clusterId = '' } = decoded;
  const address = formatEndpoint({ host: endpoint.host, port });
  const gateways = gatewaysOf(tags).map(formatEndpoint);
  return {
    datacenter,
    clusterId: CLUSTER_ID.test(clusterId) ? clusterId : undefined,
    server: { id, name, address, gateways, isDialOnly: isDialOnly(tags) },
  };
}

/** The WAN pool and the pools of all areas, except those of deleted areas that are still leaving. */
export function linkPools({ wan, holder, use }: ServerParts): readonly Serf[] {
  const { byId } = use(areaServer).pools;
  const areas = readValues(holder.state, areaTable, ignoredWatches).value;
  return [wan, ...areas.map(({ id }) => byId.get(id))].flatMap((pool) => pool ?? []);
}

/** The living servers of other datacenters in these pools. */
export function linkedServers(parts: ServerParts): readonly Announced[] {
  return linkPools(parts)
    .flatMap((pool) => pool.members().flatMap((member) => announcedBy(member) ?? []))
    .filter(({ datacenter }) => datacenter !== parts.context.config.datacenter);
}

/** How to dial a server, whether or not a pool lists it. */
export function peerOf(
  { context, holder }: ServerParts,
  datacenter: string,
  server: ClusterServer,
): Peer {
  const { host = '', port = 0 } = parseEndpoint(server.address, 0) ?? {};
  const gateways = server.gateways.flatMap((address) => parseEndpoint(address, 0) ?? []);
  return {
    host,
    port,
    datacenter,
    useTls: dialsWithTls(context.config) || areaWith(holder.state, datacenter)?.useTls === true,
    ...((server.isDialOnly || gateways.length > 0) && { name: server.name }),
    ...(gateways.length > 0 && { gateways }),
  };
}
