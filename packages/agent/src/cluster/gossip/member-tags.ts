import { type Endpoint, formatEndpoint, parseEndpoint } from '@konsul/runtime/internal';
import { parseGateways } from '../../config/gateway-addresses.js';

/** The facts that a server announces in its gossip tags. The tags' names are Consul's. */
export interface ServerTags {
  readonly datacenter: string;
  readonly id: string;
  /** The server port, on which the server accepts calls. */
  readonly rpcPort: number;
  /**
   * The server's port in the WAN pool, if it is a member there. With it, one join between two
   * datacenters is enough to connect all their servers.
   */
  readonly wanJoinPort: number | undefined;
  /** Whether the server is configured to bootstrap the cluster alone. */
  readonly isBootstrap: boolean;
  /** The number of servers to wait for before bootstrapping, or 0 if it is not configured. */
  readonly expectCount: number;
  readonly build: string;
  readonly raftVersion: number;
  readonly isNonVoter: boolean;
  readonly usesTls: boolean;
  /** Whether access control is on. */
  readonly hasAcls: boolean;
  readonly segment: string;
  /** The id of the server's cluster; undefined until it is known. Consul has no such tag. */
  readonly clusterId: string | undefined;
  /** The newest format of log entries that the server can read. Without this tag: 1. */
  readonly logFormat: number;
}

export interface ClientTags {
  readonly datacenter: string;
  readonly id: string;
  readonly build: string;
  readonly hasAcls: boolean;
  readonly segment: string;
}

/** The tag that distinguishes members of pools between datacenters from those of a LAN pool. */
export const POOL_TAG = 'pool';

/**
 * Tag in pools between datacenters, which Consul does not have: the server accepts no connections
 * from other datacenters.
 */
const DIAL_ONLY_TAGS = { dial: 'out' } as const;

/** Tag in the LAN pool: gateways pass connections on only to servers that have it. */
export const BEHIND_GATEWAY_TAGS = { wan_gateway: '1' } as const;
/** Tag in pools between datacenters: the addresses of the gateways in front of a server. */
const GATEWAYS_TAG = 'gateways';

/** The tag `konsul` tells our agents from Consul's, which have all the other ones, too. */
const PROTOCOL_TAGS = { vsn: '2', vsn_min: '2', vsn_max: '3', konsul: '1' } as const;

/**
 * Returns the version of Consul that a member runs; undefined for an agent of Konsul. Our releases
 * before the tag `konsul` have versions below 0.6, and no Consul in use is that old.
 * An upgrade from such a release must find them, and must not refuse them as Consul's.
 */
export function consulVersionOf(tags: Readonly<Record<string, string>>): string | undefined {
  const build = buildOf(tags);
  const isOurs = tags['konsul'] !== undefined || /^0\.[0-5]\./.test(build);
  return isOurs || !/^v?\d+\.\d+/.test(build) ? undefined : build;
}

export function encodeServerTags(tags: ServerTags): Record<string, string> {
  return {
    role: 'consul',
    dc: tags.datacenter,
    segment: tags.segment,
    id: tags.id,
    ...PROTOCOL_TAGS,
    raft_vsn: String(tags.raftVersion),
    build: `${tags.build}:`,
    port: String(tags.rpcPort),
    acls: tags.hasAcls ? '1' : '0',
    ...(tags.wanJoinPort === undefined ? {} : { wan_join_port: String(tags.wanJoinPort) }),
    ...(tags.isBootstrap ? { bootstrap: '1' } : {}),
    ...(tags.expectCount > 0 ? { expect: String(tags.expectCount) } : {}),
    ...(tags.isNonVoter ? { nonvoter: '1', read_replica: '1' } : {}),
    ...(tags.usesTls ? { use_tls: '1' } : {}),
    ...(tags.clusterId === undefined ? {} : { cluster: tags.clusterId }),
    ...(tags.logFormat > 1 ? { log_format: String(tags.logFormat) } : {}),
  };
}

/** The tags that tell other datacenters whether they can dial a server. */
export function encodeDialTags(isDialOnly: boolean): Readonly<Record<string, string>> {
  return isDialOnly ? DIAL_ONLY_TAGS : {};
}

/** Whether a server can dial other datacenters and cannot be dialled by them. */
export function isDialOnly(tags: Readonly<Record<string, string>>): boolean {
  return tags['dial'] === DIAL_ONLY_TAGS.dial;
}

/** The tag that tells other datacenters through which gateways they reach a server. */
export function encodeGatewayTags(gateways: readonly Endpoint[]): Readonly<Record<string, string>> {
  return gateways.length === 0 ? {} : { [GATEWAYS_TAG]: gateways.map(formatEndpoint).join() };
}

/**
 * The gateways through which other datacenters reach a server. Empty if they dial the server
 * directly.
 */
export function gatewaysOf(tags: Readonly<Record<string, string>>): readonly Endpoint[] {
  const text = tags[GATEWAYS_TAG];
  return text === undefined ? [] : parseGateways(text).flatMap((endpoint) => endpoint ?? []);
}

export function encodeClientTags(tags: ClientTags): Record<string, string> {
  return {
    role: 'node',
    dc: tags.datacenter,
    segment: tags.segment,
    id: tags.id,
    ...PROTOCOL_TAGS,
    build: `${tags.build}:`,
    acls: tags.hasAcls ? '1' : '0',
  };
}

/**
 * Reads the tags of a server.
 *
 * @returns undefined for a client, and for tags that lack a required one.
 */
export function decodeServerTags(tags: Readonly<Record<string, string>>): ServerTags | undefined {
  if (tags['role'] !== 'consul') return undefined;
  const datacenter = tags['dc'];
  const rpcPort = portOf(tags['port']);
  if (datacenter === undefined || datacenter === '' || rpcPort === undefined) return undefined;
  return {
    datacenter,
    id: tags['id'] ?? '',
    rpcPort,
    wanJoinPort: portOf(tags['wan_join_port']),
    isBootstrap: tags['bootstrap'] === '1',
    expectCount: countOf(tags['expect']),
    build: buildOf(tags),
    raftVersion: countOf(tags['raft_vsn']),
    isNonVoter: tags['nonvoter'] === '1' || tags['read_replica'] === '1',
    usesTls: tags['use_tls'] === '1',
    hasAcls: tags['acls'] === '1',
    segment: tags['segment'] ?? '',
    clusterId: tags['cluster'],
    logFormat: Math.max(1, countOf(tags['log_format'])),
  };
}

/** The version of a member in its short form: the `build` tag up to the colon. */
export function buildOf(tags: Readonly<Record<string, string>>): string {
  return (tags['build'] ?? '').split(':')[0] ?? '';
}

/**
 * Reads from a server's tags the address at which it gossips in the pool of a segment; undefined if
 * the server is not in that segment.
 */
export function segmentEndpoint(
  tags: Readonly<Record<string, string>>,
  segment: string,
): Endpoint | undefined {
  const text = tags[`sl_${segment}`];
  return text === undefined ? undefined : parseEndpoint(text, 0);
}

function portOf(text: string | undefined): number | undefined {
  const port = countOf(text);
  return port >= 1 && port <= 65_535 ? port : undefined;
}

function countOf(text: string | undefined): number {
  return text !== undefined && /^\d{1,6}$/.test(text) ? Number(text) : 0;
}
