import type { SerfMember } from '@konsul/serf';
import type { AclTokenSettings } from '../../../config/access-settings.js';
import type { RightsSource } from '../../../kit/http/cached-rights.js';
import type { AgentAuthorizer } from '../../../request/authorizer.js';
import type { LogBuffer } from '../../../telemetry/log-buffer.js';
import type { CumulativeSummary, IntervalSummary } from '../../../telemetry/metrics-sink.js';
import type { NetworkPosition } from '../../data/catalog/coordinates.js';
import type { LocalServices } from '../../data/catalog/local-services.js';
import type { TextMap } from '../../data/catalog/model.js';
import type { ServedLeaves } from '../../mesh/authority/leaves/served-leaves.js';
import type { RouteContext } from '../../route-context.js';
import type { RecentEvents } from '../events/recent-events.js';
import type { ExplainingAgent } from '../explain/agent/inquiry.js';
import type { Recovery } from '../operator/recovery.js';

/** A member of one of this agent's gossip pools. */
export type AgentMember = Pick<
  SerfMember,
  'name' | 'endpoint' | 'tags' | 'status' | 'gossipVersions' | 'serfVersions'
>;

/** Selects the members to list. */
export interface MembersRequest {
  /** Selects the servers of all datacenters instead of this datacenter's agents. */
  readonly isWan: boolean;
  /** Selects one segment; absent: all segments that this agent is in. */
  readonly segment?: string;
}

/** The agent's description of itself. */
export interface AgentSelf {
  readonly datacenter: string;
  readonly primaryDatacenter: string;
  readonly nodeName: string;
  readonly nodeId: string;
  readonly isServer: boolean;
  readonly version: string;
  readonly meta: TextMap;
  /** The coordinate in the LAN pool; undefined where coordinates are off. */
  readonly coordinate: NetworkPosition | undefined;
  readonly member: AgentMember;
  /** The agent's current settings, under Consul's `DebugConfig` names and without secrets. */
  readonly debugConfig: Readonly<Record<string, unknown>>;
  readonly servesXds?: boolean;
  /**
   * Groups `agent`, `build`, `consul`, `raft`, `runtime`, `serf_lan` and `serf_wan`, each with
   * texts by name.
   */
  readonly stats: Readonly<Record<string, TextMap>>;
}

/** The request to declare a failed member as left. */
export interface ForceLeaveRequest {
  readonly name: string;
  /** Whether to remove the member from the list at once. */
  readonly isPruned: boolean;
  /** Whether to do so only in the WAN pool, which contains the servers of all datacenters. */
  readonly isWan: boolean;
}

/** The agent as a member of the cluster and as a process. */
export interface AgentControl {
  self(): AgentSelf;
  /** The members of a gossip pool; undefined if this agent is not in it. */
  members(request: MembersRequest): readonly AgentMember[] | undefined;
  /**
   * Joins a pool by one address. Rejects `INTERNAL` with Consul's text: `1 error occurred: ...`, or
   * `Must be a server to join WAN cluster`.
   * @returns a notice for the caller, if there is one.
   */
  join(address: string, options: { readonly isWan: boolean }): Promise<string | undefined>;
  /** Leaves the cluster, and waits for a server's `leave_drain_time`. The process then exits. */
  leave(): Promise<void>;
  /**
   * Declares a failed member as left. Rejects `INTERNAL` with `agent: No node found with name 'x'`.
   */
  forceLeave(request: ForceLeaveRequest): Promise<void>;
  /**
   * Reads the configuration again. If it is invalid, rejects `INTERNAL` and changes nothing.
   * @returns the changed keys that need a restart.
   */
  reload(options: { readonly isForced: boolean }): Promise<readonly string[]>;
  /** Recovers the Raft group after the loss of most servers. Absent on a client agent. */
  readonly recovery?: Recovery | undefined;
  /** The metrics of the last complete interval, or of the current one if none is complete yet. */
  metrics(): IntervalSummary;
  /**
   * All metrics since the start, for Prometheus; undefined unless `prometheus_retention_time` is
   * positive.
   */
  prometheus(): CumulativeSummary | undefined;
  /** All metrics since the start as Prometheus's text, under Konsul's own names. */
  scrape(): string;
  /** Recent log lines, and a subscription to new ones. */
  readonly logs: Pick<LogBuffer, 'recent' | 'subscribe'>;
}

/** The agent's own tokens, by purpose. */
export type AgentTokenName = Exclude<
  keyof AclTokenSettings,
  'initialManagement' | 'initialAgent' | 'dnsByDatacenter'
>;

/** Changes the tokens that the agent uses for its own requests. */
export interface AgentTokens {
  /**
   * Sets the secret of one of the agent's tokens; an empty secret removes the token. Rejects
   * `INTERNAL` if tokens are stored on disk and that write fails; the new secret is in use anyway.
   */
  set(name: AgentTokenName, secret: string): Promise<void>;
}

/** The data and functions of this agent that are available without the servers. */
export interface LocalAgent extends ExplainingAgent {
  /** Tells `?cached` of revocations. Absent without access control. */
  readonly rights?: RightsSource | undefined;
  readonly services: LocalServices;
  readonly control: AgentControl;
  /** User events that this agent received. */
  readonly events: RecentEvents;
  /** Decides what callers may do on this agent. */
  readonly authorizer: AgentAuthorizer;
  readonly tokens: AgentTokens;
  /** Certificates that this agent serves to local services. */
  readonly servedLeaves: ServedLeaves;
}

/** The context of routes that may use all parts of the local agent. */
export type AgentRouteContext = RouteContext<LocalAgent>;
