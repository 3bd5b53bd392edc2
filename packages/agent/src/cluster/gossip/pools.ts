import { type AreaTransportOptions, createAreaTransport } from '@konsul/area-transport';
import { attachPool, type FederationRouter, type RouterServer } from '@konsul/federation-router';
import { formatEndpoint, type MetricLabels } from '@konsul/runtime/internal';
import type { Serf, SerfMember, SerfOptions } from '@konsul/serf';
import type { AgentConfig, SegmentConfig } from '../../config/agent-config.js';
import { listenHost } from '../../kit/open-listener.js';
import type { AgentContext } from '../agent-context.js';
import { lanTags, wideTags } from './agent-tags.js';
import { announcedClusterId, clusterConflict, namesakeConflict } from './cluster-identity.js';
import type { PersistedKeyring } from './keyrings.js';
import { KnownServers, type LanPool } from './known-servers.js';
import type { ClusterChecks } from './member-guard.js';
import { decodeServerTags, gatewaysOf, isDialOnly } from './member-tags.js';
import { isLiving, lanRefusal, type MemberRefusal, serverPoolRefusal } from './merge-rule.js';
import { NodeIdGuard } from './node-id-guard.js';
import { encryptionOf, snapshotOf, swimTuningOf, tuningOf } from './pool-settings.js';
import { createReportedPool } from './reported-pool.js';

/** The router's id for the LAN pool. */
export const LAN_AREA_ID = 'lan';
export const WAN_AREA_ID = 'wan';

/** Returns the id of this agent's cluster; undefined until it is known. */
export type ClusterIdSource = () => string | undefined;

/** The data about this agent's cluster that its LAN pool announces and checks. */
export interface LanPoolOptions {
  /** This server's port in the WAN pool, or undefined if it is not in that pool. */
  readonly wanPort: number | undefined;
  /** Default: the id that the servers in the pool announce. */
  readonly clusterId?: ClusterIdSource;
}

/** Creates the LAN pool of this datacenter or, on a client agent, of its segment. */
export function createLanPool(context: AgentContext, options: LanPoolOptions): LanPool {
  const { config } = context;
  const segment = config.segments.length > 0 || config.isServer ? '' : config.segment;
  const labels = { network: 'lan', ...(segment === '' ? {} : { segment }) };
  const ids = new NodeIdGuard(context);
  const known = new KnownServers(config.nodeName);
  const servers = (): readonly SerfMember[] => known.in(pool);
  const { wanPort, clusterId = () => announcedClusterId(servers(), config.datacenter) } = options;
  const pool: Serf = createReportedPool(
    {
      ...lanPoolOptions(context, segment, { clusterId, ids, known }),
      tags: lanTags(context, wanPort, options.clusterId?.()),
      bind: { host: listenHost(config.serfLanBindAddress), port: config.ports.serfLan },
      advertise: { host: config.advertiseAddress, port: 0 },
      defaultPort: config.ports.serfLan,
      ...snapshotOf(config, 'local'),
    },
    { ...context, poolName: 'LAN', labels },
  );
  ids.watch(pool);
  pool.on('member-join', (members) => {
    for (const member of members) context.conditions.clear('rival-cluster', joinOf(member));
  });
  return Object.assign(confirming(context.keyrings.lan, pool), { servers });
}

/** Creates the pool of one segment on a server. Its other members are the segment's clients. */
export function createSegmentPool(
  context: AgentContext,
  segment: SegmentConfig,
  clusterId: ClusterIdSource,
): Serf {
  const { config } = context;
  const ids = new NodeIdGuard(context);
  const pool = createReportedPool(
    {
      ...lanPoolOptions(context, segment.name, { clusterId, ids }),
      tags: lanTags(context, undefined, clusterId()),
      bind: { host: listenHost(segment.bindAddress), port: segment.port },
      advertise: { host: segment.advertiseAddress, port: 0 },
      defaultPort: segment.port,
      ...snapshotOf(config, `local-${segment.name}`),
    },
    {
      ...context,
      poolName: `segment ${segment.name}`,
      labels: { network: 'lan', segment: segment.name },
    },
  );
  ids.watch(pool);
  return confirming(context.keyrings.lan, pool);
}

/**
 * Creates the WAN pool, which contains the servers of all datacenters.
 *
 * @param linkRefusal - while it returns a reason, the pool takes no new member. Even a new server of
 * this datacenter may have joined others, and would pass our addresses on.
 */
export function createWanPool(
  context: AgentContext,
  checks: ClusterChecks,
  linkRefusal: () => string | undefined,
): Serf {
  const { config, keyrings } = context;
  const pool: Serf = createWidePool(
    context,
    {
      bind: { host: listenHost(config.serfWanBindAddress), port: config.ports.serfWan },
      advertise: { host: config.advertiseAddressWan, port: config.advertisePortWan },
      defaultPort: config.ports.serfWan,
      ...encryptionOf(config, keyrings.wan),
      ...snapshotOf(config, 'remote'),
      validateRequest: (names) => {
        const refusal = linkRefusal();
        const isOwn = (name: string): boolean =>
          name.endsWith(`.${config.datacenter}`) && poolKnows(pool, name);
        return refusal === undefined || names.every(isOwn) ? undefined : refusal;
      },
    },
    { poolName: 'WAN', labels: { network: 'wan' }, datacenters: undefined, checks, linkRefusal },
  );
  const join = pool.join.bind(pool);
  pool.join = (addresses, options) => {
    const refusal = linkRefusal();
    return refusal === undefined ? join(addresses, options) : Promise.reject(new Error(refusal));
  };
  return confirming(keyrings.wan, pool);
}

/** Whether a pool lists a member, or still looks for it after a restart. */
export function poolKnows(pool: Serf, name: string): boolean {
  return pool.member(name) !== undefined || pool.missingNames?.().includes(name) === true;
}

/** Confirms a pool's keys as soon as another member with the same keys has joined. */
function confirming({ confirm }: PersistedKeyring, pool: Serf): Serf {
  pool.on('member-join', (members) => {
    const own = pool.localMember().name;
    if (members.some(({ name }) => name !== own)) void confirm();
  });
  return pool;
}

/**
 * Creates the pool of a network area: the servers of this datacenter and of one other. Its messages
 * use the server port.
 */
export function createAreaPool(
  context: AgentContext,
  area: Omit<AreaTransportOptions, 'clock' | 'logger' | 'metrics'>,
  checks: ClusterChecks,
  tenant?: TenantLimits,
): Serf {
  const { config, clock, logger, metrics } = context;
  const { peerDatacenter } = area.area;
  return createWidePool(
    context,
    {
      transport: createAreaTransport({ ...area, clock, logger, metrics }),
      defaultPort: config.ports.server,
    },
    {
      poolName: `area ${peerDatacenter}`,
      labels: { network: 'wan', area: peerDatacenter },
      datacenters: new Set([config.datacenter, peerDatacenter]),
      checks,
      tenant,
    },
  );
}

/** The limits of a pool whose other datacenter is not trusted. Such a pool takes no events or queries. */
export interface TenantLimits {
  readonly memberCountMax: number;
  readonly validateMember: (member: SerfMember) => string | undefined;
}

interface WidePool {
  readonly poolName: string;
  readonly labels: MetricLabels;
  /** The datacenters whose servers belong in this pool; undefined: all datacenters. */
  readonly datacenters: ReadonlySet<string> | undefined;
  readonly checks: ClusterChecks;
  readonly tenant?: TenantLimits | undefined;
  readonly linkRefusal?: () => string | undefined;
}

function createWidePool(
  context: AgentContext,
  place: Partial<SerfOptions>,
  {
    poolName,
    labels,
    datacenters,
    checks: { clusterId, memberGuard },
    tenant,
    linkRefusal,
  }: WidePool,
): Serf {
  const { datacenter } = context.config;
  const name = wideNameOf(context.config);
  const outsiderAmong = (members: readonly SerfMember[]): string | undefined =>
    members.some((one) => isLiving(one) && one.tags['dc'] !== datacenter)
      ? linkRefusal?.()
      : undefined;
  const namesakeAmong = (members: readonly SerfMember[]): MemberRefusal | undefined =>
    namesakeConflict(members, pool.members(), { name, datacenter, clusterId: clusterId() });
  const misfitOf = (member: SerfMember): MemberRefusal | string | undefined =>
    serverPoolRefusal(member, datacenters) ??
    outsiderAmong([member]) ??
    tenant?.validateMember(member);
  const pool: Serf = createReportedPool(
    {
      ...widePoolOptions(context, clusterId(), tenant),
      ...place,
      validateMember: (member) =>
        misfitOf(member) ?? namesakeAmong([member]) ?? memberGuard().refusalOf(member, pool),
      validateMerge: (members) => outsiderAmong(members) ?? namesakeAmong(members),
      onMergeRefused(members) {
        const fitting = members.slice(0, tenant?.memberCountMax).filter((one) => !misfitOf(one));
        memberGuard().joinRefused(fitting, pool);
      },
    },
    { ...context, poolName, labels },
  );
  return pool;
}

/**
 * Options that say which servers of a pool are added to the router, and whether they are called
 * with TLS.
 */
export interface RoutedServers {
  /** Asked for each server that is added. Default: the agent's TLS settings decide. */
  readonly requiresTls?: () => boolean;
  /**
   * A datacenter whose servers are left out. In cross-datacenter pools this is the local
   * datacenter: its servers are called through the LAN pool, and their addresses in the
   * cross-datacenter pool may only work from outside.
   */
  readonly except?: string;
  /** Spreads the first calls of many agents over the servers. */
  readonly rng?: AgentContext['rng'];
  readonly clock?: AgentContext['clock'];
  /** The number of agents that call these servers. Default: the members of the pool. */
  readonly memberCount?: () => number;
}

/**
 * Adds the servers of a gossip pool to the router as an area.
 *
 * @returns a function that removes the area.
 */
export function routeThrough(
  router: FederationRouter,
  areaId: string,
  pool: Serf,
  { except, rng, clock, memberCount, requiresTls }: RoutedServers = {},
): () => void {
  const toServer = (member: SerfMember): RouterServer | undefined => {
    const server = routerServerOf(member);
    if (server === undefined || server.datacenter === except) return undefined;
    return requiresTls?.() === true ? { ...server, useTls: true } : server;
  };
  return attachPool({ router, areaId, pool, toServer, rng, clock, memberCount });
}

function routerServerOf({ name, tags, endpoint }: SerfMember): RouterServer | undefined {
  const server = decodeServerTags(tags);
  if (server === undefined) return undefined;
  return {
    name,
    datacenter: server.datacenter,
    id: server.id,
    endpoint: {
      host: endpoint.host,
      port: server.rpcPort,
      // Add the name of a server that is dial-only or behind gateways. It cannot be dialled at its
      // address, so connections to it are found by name.
      ...(isDialOnly(tags) || gatewaysOf(tags).length > 0 ? { name } : {}),
    },
  };
}

function joinOf({ name }: Pick<SerfMember, 'name'>): string {
  return `the join with ${name}`;
}

interface LanGuards {
  readonly clusterId: ClusterIdSource;
  readonly ids: NodeIdGuard;
  readonly known?: KnownServers;
}

function lanPoolOptions(
  context: AgentContext,
  segment: string,
  { clusterId, ids, known }: LanGuards,
): SerfOptions {
  const { config, keyrings, clock, rng, logger, metrics } = context;
  const { datacenter } = config;
  const foreignMemberAmong = (members: readonly SerfMember[]): MemberRefusal | undefined => {
    const conflict = clusterConflict(
      members.filter(({ name }) => name !== config.nodeName),
      { datacenter, clusterId: clusterId() },
    );
    if (conflict === undefined) return undefined;
    const { member, reason } = conflict;
    const evidence = `${reason}, at ${formatEndpoint(member.endpoint)}`;
    context.conditions.raise('rival-cluster', { subject: joinOf(member), evidence });
    return conflict;
  };
  return {
    name: config.nodeName,
    profile: 'lan',
    tuning: tuningOf(config.reconnectTimeoutMs, config),
    swim: swimTuningOf(config.gossipLan, config.serfLanAllowedCidrs),
    validateMember: (member) => {
      const misplaced = lanRefusal(member, { datacenter, segment });
      // Only servers announce a cluster.
      if (misplaced !== undefined || !decodeServerTags(member.tags)) return misplaced;
      const refusal = foreignMemberAmong([member]);
      if (refusal === undefined) known?.note(member);
      return refusal;
    },
    validateMerge: (members) => ids.refusalOf(members) ?? foreignMemberAmong(members),
    ...encryptionOf(config, keyrings.lan),
    clock,
    rng,
    logger,
    metrics,
  };
}

/** The name of this server in pools that several datacenters share. */
function wideNameOf({ nodeName, datacenter }: AgentConfig): string {
  return `${nodeName}.${datacenter}`;
}

function widePoolOptions(
  context: AgentContext,
  clusterId: string | undefined,
  tenant: TenantLimits | undefined,
): SerfOptions {
  const { config, clock, rng, logger, metrics } = context;
  const { memberCountMax } = tenant ?? config.gossipWan;
  return {
    name: wideNameOf(config),
    tags: wideTags(context, clusterId),
    profile: 'wan',
    tuning: {
      ...tuningOf(config.reconnectTimeoutWanMs, config),
      areEventsAccepted: tenant === undefined,
    },
    swim: swimTuningOf({ ...config.gossipWan, memberCountMax }, config.serfWanAllowedCidrs),
    clock,
    rng,
    logger,
    metrics,
  };
}
