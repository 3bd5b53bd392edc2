// Translates the plan of an upstream. Each target is a cluster, since it has its own server name and
// identity. Each share is an aggregate of its targets, so that a new failover changes no listener.
import type {
  ListeningUpstream,
  Place,
  SharePlan,
  TargetPlan,
  UpstreamPlan,
} from '@konsul/mesh/core/internal';
import type { Message } from './envoy-fields.js';
import {
  type AddressesOf,
  breakersOf,
  endpointsOf,
  httpManager,
  listenerAt,
  meshTls,
  plugin,
  protocolOptionsOf,
  SAME_STREAM,
  serviceManager,
  statNameOf,
  virtualHostOf,
} from './envoy-parts.js';
import { CLUSTER_KEEPALIVE } from './keepalive.js';
import type { Resource } from './resource.js';
import { CONNECT_ATTEMPT_COUNT, clientRoutesOf, envoyRouteOf, weightOf } from './route-messages.js';
import { hashKeysOf, tunedCluster } from './tuning-messages.js';
import { anyOf, resourceOf } from './xds-wire.js';

const BY_EDS = 3;
const CLUSTER_PROVIDED = 6;
const SERVER_NAME_BYTES_MAX = 255;
/** A cluster whose list cannot be read holds back other changes this long. */
const ENDPOINTS_WAIT_MS = 5000;

/** The settings that a proxy adds to the clusters of a gRPC client. */
interface ProxySettings {
  readonly ofTarget: (target: TargetPlan) => Message<'Cluster'>;
  readonly ofShare: Message<'Cluster'>;
}

export function upstreamResources(
  upstream: ListeningUpstream,
  addressesOf: AddressesOf,
): readonly Resource[] {
  const { name, protocol, routes } = upstream;
  const clusterOf = (share: SharePlan): string => shareName(name, share);
  const clusters = clustersOf(name, upstream, addressesOf, {
    ofShare: { lbPolicy: CLUSTER_PROVIDED, circuitBreakers: breakersOf() },
    ofTarget: ({ serverName: sni, identity, connectTimeoutMs, balancing }) => ({
      connectTimeout: connectTimeoutMs,
      ...tunedCluster(upstream, balancing),
      ...protocolOptionsOf(protocol),
      ...CLUSTER_KEEPALIVE,
      // A resumed session would skip the check of the peer's certificate.
      transportSocket: plugin('TlsOut', {
        sni: isServerName(sni) ? sni : undefined,
        maxSessionKeys: 0,
        commonTlsContext: meshTls('roots', { exact: identity, ignoreCase: true }),
      }),
    }),
  });
  const listener = (filters: Message<'Filter'>): Resource =>
    resourceOf('Listener', name, listenerAt(upstream.listen, { filters }, addressesOf));
  if (protocol === 'tcp') {
    return [...clusters, listener(tcpProxyOf(name, routes[0]?.shares ?? []))];
  }
  const table = virtualHostOf(routes.map((route) => envoyRouteOf(route, clusterOf)));
  const http1 = { defaultHostForHttp_10: encodeURIComponent(upstream.service) };
  return [
    ...clusters,
    // Only the caller's proxy adds `x-request-id`, so that intentions see the header as it was sent.
    listener(
      plugin('Http', { ...serviceManager(name, protocol, { http1 }), generateRequestId: true }),
    ),
    { ...resourceOf('Routes', name, table), needsClusters: true },
  ];
}

/** The resources by which a gRPC client without a proxy finds `xds:///NAME`. */
export function clientResources(
  upstream: UpstreamPlan,
  addressesOf: AddressesOf,
): readonly Resource[] {
  const { service: name, routes } = upstream;
  const table = routes.flatMap((route) => clientRoutesOf(route, (share) => shareName(name, share)));
  return [
    ...clustersOf(name, upstream, addressesOf, { ofTarget: () => ({}), ofShare: {} }),
    resourceOf('Listener', name, {
      apiListener: { apiListener: anyOf('Http', httpManager(name)) },
    }),
    resourceOf('Routes', name, virtualHostOf(table)),
  ];
}

/** The hosts of all instances and gateways of an upstream. */
export function hostsOf({ routes }: UpstreamPlan): readonly string[] {
  const targets = routes.flatMap(({ shares }) => shares.flatMap((share) => share.targets));
  return [...new Set(targets)].flatMap(({ addresses }) => addresses.map(({ host }) => host));
}

/** Envoy refuses all clusters for another name. Only a gateway needs it; an instance answers without. */
function isServerName(name: string): boolean {
  return Buffer.byteLength(name) <= SERVER_NAME_BYTES_MAX && !name.includes('\0');
}

function tcpProxyOf(upstream: string, shares: readonly SharePlan[]): Message<'Filter'> {
  const clusters = shares.map((one) => ({ name: shareName(upstream, one), weight: weightOf(one) }));
  const isHashed = hashKeysOf(shares).some(({ type }) => type === 'source_ip');
  return plugin('Tcp', {
    statPrefix: statNameOf(upstream),
    maxConnectAttempts: CONNECT_ATTEMPT_COUNT,
    // Envoy's default ends a connection that is silent for an hour.
    idleTimeout: 0,
    weightedClusters: { clusters },
    hashPolicy: isHashed ? { sourceIp: {} } : undefined,
  });
}

/**
 * For one bad address, Envoy refuses the endpoints of all services in the response. The zone of an
 * IPv6 address names an interface of another machine.
 */
function isEndpoint({ host, port }: Place): boolean {
  return !(port < 0 || port > 65_535 || host.includes('%'));
}

function shareName(upstream: string, { name }: SharePlan): string {
  return `${upstream}/share/${name}`;
}

function clustersOf(
  upstream: string,
  { routes }: UpstreamPlan,
  addressesOf: AddressesOf,
  settings: ProxySettings,
): readonly Resource[] {
  const shares = new Map(routes.flatMap((route) => route.shares).map((one) => [one.name, one]));
  const targets = new Map<string, TargetPlan | undefined>();
  const aggregates = [...shares.values()].map((share): Resource => {
    // An aggregate needs a member, so a share without targets gets an empty one.
    const clusters = (share.targets.length > 0 ? share.targets : [undefined]).map((target) => {
      const name = `${upstream}/target/${target?.name ?? 'none'}`;
      targets.set(name, target);
      return name;
    });
    const clusterType = {
      name: 'envoy.clusters.aggregate',
      typedConfig: anyOf('Aggregate', { clusters }),
    };
    const cluster = resourceOf('Cluster', shareName(upstream, share), {
      clusterType,
      altStatName: statNameOf(share.name),
      ...settings.ofShare,
    });
    return { ...cluster, needsClusters: true };
  });
  const edsClusterConfig = {
    edsConfig: { ...SAME_STREAM, initialFetchTimeout: ENDPOINTS_WAIT_MS },
  };
  const members = [...targets].flatMap(([name, target]) => {
    const { addresses = [], isKnown = true } = target ?? {};
    const usable = addresses.filter(isEndpoint);
    const endpoints = resourceOf('Endpoints', name, endpointsOf(usable, addressesOf));
    return [
      resourceOf('Cluster', name, {
        type: BY_EDS,
        altStatName: statNameOf(target?.name ?? 'none'),
        edsClusterConfig,
        ...(target && settings.ofTarget(target)),
      }),
      { ...endpoints, isPlaceholder: !isKnown && addresses.length === 0 },
    ];
  });
  return [...members, ...aggregates];
}
