import type { SerfMember } from '@konsul/serf';
import type { AclTokenSettings } from '../../../config/access-settings.js';
import type { CheckRegistration } from '../../../config/definitions.js';
import type { AgentAuthorizer } from '../../../request/authorizer.js';
import type { LogBuffer } from '../../../telemetry/log-buffer.js';
import type { CumulativeSummary, IntervalSummary } from '../../../telemetry/metrics-sink.js';
import type {
  CheckStatus,
  HealthCheck,
  ServiceDefinition,
  TextMap,
} from '../../data/catalog/model.js';
import type { NetworkPosition } from '../../data/coordinates/coordinate.js';
import type { ServedLeaves } from '../../mesh/authority/leaves/served-leaves.js';
import type { RecentEvents } from '../events/recent-events.js';
import type { Prober } from '../explain/server/prober.js';
import type { Recovery } from '../operator/recovery.js';

/** The current state of a local check. Its `node` is this agent's. */
export type LocalCheck = Omit<HealthCheck, 'createIndex' | 'modifyIndex'>;

/** The request to register a service on this agent. */
export interface ServiceRegistration {
  /** The service. All fields are set, except that an empty `id` stands for the service's name. */
  readonly service: ServiceDefinition;
  /** The checks of the service. Checks without an id get one from their place in this list. */
  readonly checks: readonly CheckRegistration[];
  /**
   * The token secret with which the service is registered in the catalogue. If it is empty, the
   * agent's default token is used.
   */
  readonly token: string;
  /** Whether to remove the checks of an earlier registration that are missing in this one. */
  readonly replaceExistingChecks: boolean;
  /** The sidecar proxy to register with the service. Missing fields are derived from the service. */
  readonly sidecar?: Pick<ServiceRegistration, 'service' | 'checks' | 'token'>;
}

/** The request to switch maintenance on or off. */
export interface MaintenanceRequest {
  readonly isEnabled: boolean;
  /**
   * The reason for the maintenance, which becomes the check's notes. If it is empty, a default text
   * is used.
   */
  readonly reason: string;
  /**
   * The token secret with which the check is registered in the catalogue. If it is empty, the
   * agent's own token is used.
   */
  readonly token: string;
}

/** The new status of a TTL check. */
export interface TtlReport {
  readonly status: CheckStatus;
  readonly output: string;
  /** Whether to send a new output to the catalogue at once, even if the status is the same. */
  readonly isNews?: boolean | undefined;
}

/**
 * The services and checks of this agent, which anti-entropy copies to the catalogue.
 *
 * The promise of each change resolves once this agent uses the change and has written it to disk,
 * if there is a data directory. A refused change rejects with a RequestError: `INVALID` or
 * `NOT_FOUND`, with the texts of Consul's API.
 */
export interface LocalServices {
  /** Services registered on this agent, by id, without the server's own `consul`. */
  services(): ReadonlyMap<string, ServiceDefinition>;
  /** Checks registered on this agent, maintenance included, by id. */
  checks(): ReadonlyMap<string, LocalCheck>;

  /**
   * Adds or replaces a service with its checks. Rejects `INVALID` with `Missing service name`,
   * `Invalid service address`, `Invalid Weights: ...`, `Invalid Service Meta: ...`,
   * `Invalid check: ...` or `Status for checks must 'passing', 'warning', 'critical'`.
   */
  registerService(registration: ServiceRegistration): Promise<void>;
  /**
   * Removes a service and its checks. Rejects `NOT_FOUND` with
   * `Unknown service ID "x". Ensure that the service ID is passed, not the service name.`
   */
  deregisterService(id: string): Promise<void>;
  /**
   * Switches a service's maintenance on or off; repeating it is harmless. Rejects as
   * {@link deregisterService} does.
   */
  setServiceMaintenance(id: string, request: MaintenanceRequest): Promise<void>;
  /** Switches the node's maintenance on or off; repeating it is harmless. */
  setNodeMaintenance(request: MaintenanceRequest): Promise<void>;

  /**
   * Adds or replaces a check. An existing check keeps its status. Rejects `INVALID` with
   * `Missing check name` or `Invalid check: ...`, and `NOT_FOUND` with `ServiceID "x" does not exist`.
   */
  registerCheck(check: CheckRegistration, token: string): Promise<void>;
  /**
   * Removes a check. Rejects `NOT_FOUND` with
   * `Unknown check ID "x". Ensure that the check ID is passed, not the check name.`
   */
  deregisterCheck(id: string): Promise<void>;
  /**
   * Reports a TTL check's status and restarts its TTL. Rejects `NOT_FOUND` as
   * {@link deregisterCheck} does, and `INVALID` with `CheckID "x" does not have associated TTL`.
   */
  updateTtl(id: string, report: TtlReport): Promise<void>;

  /** Calls back after each change of a service or check. @returns a function that stops the calls. */
  onChange(listener: () => void): () => void;
}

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
  /** Reads the configuration again. If it is invalid, rejects `INTERNAL` and changes nothing. */
  reload(options: { readonly isForced: boolean }): Promise<void>;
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
export type AgentTokenName = Exclude<keyof AclTokenSettings, 'initialManagement' | 'initialAgent'>;

/** Changes the tokens that the agent uses for its own requests. */
export interface AgentTokens {
  /**
   * Sets the secret of one of the agent's tokens; an empty secret removes the token. Rejects
   * `INTERNAL` if tokens are stored on disk and that write fails; the new secret is in use anyway.
   */
  set(name: AgentTokenName, secret: string): Promise<void>;
}

/** The data and functions of this agent that are available without the servers. */
export interface LocalAgent {
  readonly services: LocalServices;
  readonly control: AgentControl;
  /** User events that this agent received. */
  readonly events: RecentEvents;
  /** Decides what callers may do on this agent. */
  readonly authorizer: AgentAuthorizer;
  readonly tokens: AgentTokens;
  /** Certificates that this agent serves to local services. */
  readonly servedLeaves: ServedLeaves;
  /** Diagnoses why servers do not answer. */
  readonly prober: Pick<Prober, 'lookAt'>;
}
