import type { RaftIndexes, TextMap } from './shared.js';

/** An instance of a service. */
export interface AgentService {
  /** The kind of proxy or gateway, such as `connect-proxy`. Absent for an ordinary service. */
  readonly Kind?: string;
  /** Unique on the instance's node. */
  readonly ID: string;
  /** The name of the service. */
  readonly Service: string;
  readonly Tags: readonly string[] | null;
  readonly Meta: TextMap | null;
  /** With named ports, the default one. 0 for none. */
  readonly Port: number;
  readonly Ports?: readonly ServicePort[];
  /** Empty if the instance has the address of its node. */
  readonly Address: string;
  /** Further addresses by purpose, such as `lan` and `wan`. */
  readonly TaggedAddresses?: Readonly<Record<string, ServiceAddress>>;
  readonly Weights: ServiceWeights;
  /** The path of the instance's Unix socket. */
  readonly SocketPath?: string;
  /** Whether other programs may change the tags in the catalog. */
  readonly EnableTagOverride: boolean;
  readonly Proxy?: ServiceProxy;
  readonly Connect?: ServiceConnect;
  /** Only in the answers of the instance's own agent. */
  readonly Datacenter?: string;
  readonly Locality?: Locality | null;
  /** The datacenters that take over, in this order, while the service has no healthy instance. */
  readonly Failover?: readonly ServiceFailover[];
  /** The `hash` for a blocking query. Only in the answer of an agent about one service. */
  readonly ContentHash?: string;
}

/** An instance of a service in the catalog. */
export interface NodeService extends Omit<AgentService, 'ContentHash'>, RaftIndexes {
  /** Empty, since Konsul has no cluster peering. */
  readonly PeerName?: string;
}

/** One of several ports of a service. */
export interface ServicePort {
  readonly Name: string;
  readonly Port: number;
  /** Whether clients that name no port get this one. Exactly one port is the default. */
  readonly Default: boolean;
}

/** An address of a service for one purpose. */
export interface ServiceAddress {
  readonly Address: string;
  readonly Port: number;
}

/** The share of DNS answers that an instance gets, by its health. */
export interface ServiceWeights {
  readonly Passing: number;
  readonly Warning: number;
}

/** The region and zone of a service. Konsul stores them, and does not use them. */
export interface Locality {
  readonly Region: string;
  readonly Zone: string;
}

/** A datacenter that takes over for a service. */
export interface ServiceFailover {
  readonly Datacenter: string;
  /** The largest number of its instances in one answer; 0 for no limit. */
  readonly Targets: number;
}

/** How a service takes part in the mesh. */
export interface ServiceConnect {
  /** Whether the service speaks the mesh's protocol itself, without a proxy. */
  readonly Native?: boolean;
}

/** The settings of a proxy. Other services have only empty ones. */
export interface ServiceProxy {
  /** The service that the proxy serves. */
  readonly DestinationServiceName?: string;
  /** The instance that the proxy serves. */
  readonly DestinationServiceID?: string;
  /** Where the proxy reaches that instance. */
  readonly LocalServiceAddress?: string;
  readonly LocalServicePort?: number;
  readonly LocalServiceSocketPath?: string;
  /** `direct`, `transparent` or empty. */
  readonly Mode?: string;
  /** Free-form settings, whose meaning depends on the proxy program. */
  readonly Config?: Readonly<Record<string, unknown>>;
  readonly Upstreams?: readonly Upstream[];
  readonly MeshGateway?: MeshGatewayConfig;
  readonly Expose?: ExposeConfig;
  readonly TransparentProxy?: TransparentProxyConfig;
  /** Stored and shown; no proxy acts on it. */
  readonly AccessLogs?: Readonly<Record<string, unknown>>;
  /** Stored and shown; no proxy acts on it. */
  readonly EnvoyExtensions?: readonly Readonly<Record<string, unknown>>[];
}

/** Another service that a proxy gives access to. */
export interface Upstream {
  /** `service`, `prepared_query`, or empty for a service. */
  readonly DestinationType?: string;
  readonly DestinationPeer?: string;
  /** The name of the service or query. */
  readonly DestinationName?: string;
  /** The datacenter of the destination. Default: that of the proxy. */
  readonly Datacenter?: string;
  /** Where the proxy accepts calls for the destination. */
  readonly LocalBindAddress?: string;
  readonly LocalBindPort?: number;
  readonly LocalBindSocketPath?: string;
  /** The permissions of that socket, in octal digits. */
  readonly LocalBindSocketMode?: string;
  /** Free-form settings, whose meaning depends on the proxy program. */
  readonly Config?: Readonly<Record<string, unknown>> | null;
  readonly MeshGateway?: MeshGatewayConfig;
}

/** Whether calls to other datacenters go through a gateway. */
export interface MeshGatewayConfig {
  /** `local`, `remote`, `none`, or empty for the default. */
  readonly Mode?: string;
}

/** The paths of a service that can be called from outside the mesh. */
export interface ExposeConfig {
  /** Whether to expose the paths of the service's checks. */
  readonly Checks?: boolean;
  readonly Paths?: readonly ExposePath[];
}

/** A path that can be called from outside the mesh. */
export interface ExposePath {
  /** The port on which the proxy accepts calls for the path. */
  readonly ListenerPort?: number;
  readonly Path?: string;
  /** The port on which the service serves the path. */
  readonly LocalPathPort?: number;
  /** `http` or `http2`. */
  readonly Protocol?: string;
  /** Whether the path is that of a check. */
  readonly ParsedFromCheck?: boolean;
}

/** The settings of a proxy in the mode `transparent`. */
export interface TransparentProxyConfig {
  /** The port to which outgoing calls are redirected. */
  readonly OutboundListenerPort?: number;
  /** Whether instances may be called by their own address. */
  readonly DialedDirectly?: boolean;
}
