import type { Endpoint } from '@konsul/runtime';
import type { TlsListenerSettings } from './network-settings.js';
import type { SecurityFile } from './security-file-fields.js';
import type { AgentSettings } from './settings.js';

/** Settings that {@link AgentConfig} replaces by resolved values. */
type Worked =
  | 'primaryDatacenter'
  | 'nodeName'
  | 'advertiseAddress'
  | 'advertiseAddressWan'
  | 'advertiseAddressIpv4'
  | 'advertiseAddressIpv6'
  | 'advertiseAddressWanIpv4'
  | 'advertiseAddressWanIpv6'
  | 'taggedAddresses'
  | 'serfLanBindAddress'
  | 'serfWanBindAddress'
  | 'clientAddress'
  | 'addresses'
  | 'segments'
  | 'wanGateway'
  | 'tls'
  | 'leaveOnTerminate'
  | 'skipLeaveOnInterrupt';

/**
 * The whole configuration of an agent, complete and checked: other code may rely on it without
 * further checks. The parts of a running agent get a live view of it, in which a reload changes
 * some settings.
 */
export interface AgentConfig extends Readonly<Omit<AgentSettings, Worked>> {
  /** Present if `data_dir` names the directory of a Consul agent. `dataDirectory` is a folder in it. */
  readonly consulDirectory?: string;
  /** The datacenter that owns global data. In a primary or single datacenter it equals `datacenter`. */
  readonly primaryDatacenter: string;
  readonly nodeName: string;
  /** The IP address at which members of this datacenter reach the agent. */
  readonly advertiseAddress: string;
  /** The IP address at which servers of other datacenters reach the agent. */
  readonly advertiseAddressWan: string;
  /** The port of WAN gossip at `advertiseAddressWan`. 0 means `ports.serfWan`. */
  readonly advertisePortWan: number;
  /**
   * The gateways through which other datacenters reach this server. Empty if they dial it directly.
   */
  readonly wanGateways: readonly Endpoint[];
  readonly serfLanBindAddress: string;
  readonly serfWanBindAddress: string;
  /** The node's addresses in the catalogue: `lan`, `wan`, `lan_ipv4` and so on. */
  readonly taggedAddresses: Readonly<Record<string, string>>;
  /** Addresses where HTTP, HTTPS and DNS listen; empty when disabled. */
  readonly listeners: ClientListeners;
  readonly segments: readonly SegmentConfig[];
  readonly tls: TlsConfig;
  /** The content of `securityFile` at the time when this configuration was read. */
  readonly security: SecurityFile | undefined;
  /** Whether the agent leaves the cluster on SIGTERM. */
  readonly leaveOnTerminate: boolean;
  /** Whether the agent stays a member on SIGINT. */
  readonly skipLeaveOnInterrupt: boolean;
  /** The settings of files and flags before they were resolved. A reload compares them to find the changes. */
  readonly settings: AgentSettings;
  /** Settings that are allowed but probably a mistake, one line each, to be logged at the start. */
  readonly warnings: readonly string[];
}

/** Listeners for clients of the agent. */
export interface ClientListeners {
  readonly http: readonly Endpoint[];
  readonly https: readonly Endpoint[];
  /** Paths of unix sockets that serve HTTP. */
  readonly httpSockets: readonly string[];
  /** The DNS listeners. Each serves both UDP and TCP. */
  readonly dns: readonly Endpoint[];
  /** The listeners of xDS, without and with TLS. Absent unless xDS is enabled. */
  readonly grpc?: readonly Endpoint[];
  readonly grpcTls?: readonly Endpoint[];
}

/** A segment with its resolved addresses. */
export interface SegmentConfig {
  readonly name: string;
  readonly bindAddress: string;
  readonly port: number;
  readonly advertiseAddress: string;
  readonly hasRpcListener: boolean;
}

/** TLS settings for each kind of listener, with defaults applied. */
export interface TlsConfig {
  readonly internalRpc: TlsListenerSettings;
  readonly https: TlsListenerSettings;
}
