import type {
  ConsistencyQuery,
  Duration,
  OverviewQuery,
  RaftIndexes,
  TextMap,
  Timestamp,
  Uint64,
} from './shared.js';

/** A member of the Raft group. */
export interface RaftServer {
  /** The id of the server's node, by which Raft knows it. */
  readonly ID: string;
  /** The name of the server's node. */
  readonly Node: string;
  /** The server port, as `host:port`. */
  readonly Address: string;
  /** Whether the answering server takes this one for the leader. */
  readonly Leader: boolean;
  /** The version of Raft's protocol, for Consul's clients. */
  readonly ProtocolVersion: string;
  /** Whether the server counts for the quorum. */
  readonly Voter: boolean;
  /** The end of the server's log; missing if it is unknown. */
  readonly LastIndex?: number;
}

/** The members of the Raft group. */
export interface RaftConfiguration {
  /** Those with and those without a vote. */
  readonly Servers: readonly RaftServer[];
  /** Always 0. */
  readonly Index: number;
}

/** The effect of letting one server continue alone after the loss of the quorum. */
export interface RaftRecoveryPlan {
  /** The end of this server's log. */
  readonly LastIndex: number;
  /** Entries of this server's log that are not known to be committed. Recovery commits them. */
  readonly UncertainEntries: number;
  /** The other voters that are not alive. */
  readonly Lost: readonly Pick<RaftServer, 'ID' | 'Node' | 'Address'>[];
  /** The other voters that are still alive. */
  readonly Alive: readonly Pick<RaftServer, 'ID' | 'Node' | 'Address'>[];
  /** Standbys and read replicas, whose logs may be longer. */
  readonly AliveWithoutVote?: readonly Pick<RaftServer, 'ID' | 'Node' | 'Address'>[];
  /** Why a recovery would be refused; empty if it is possible. */
  readonly Refusal: string;
}

/** The settings of autopilot. A write gives a missing one its default. */
export interface AutopilotSettings {
  /** Whether failed servers are removed from the Raft group. */
  readonly CleanupDeadServers: boolean;
  /** A server is unhealthy if the leader has not heard from it for this long. */
  readonly LastContactThreshold: Duration;
  /** A server is unhealthy if its log is this many entries behind the leader's. */
  readonly MaxTrailingLogs: number;
  /** Autopilot leaves at least this many voters. */
  readonly MinQuorum: number;
  /** How long a new server must be healthy before it gets a vote. */
  readonly ServerStabilizationTime: Duration;
  /** The key of the node metadata that names a server's zone; empty for no redundancy zones. */
  readonly RedundancyZoneTag: string;
  /** Whether servers vote whatever their `UpgradeVersionTag` says. */
  readonly DisableUpgradeMigration: boolean;
  /** The key of the node metadata that holds a server's version; empty for no automated upgrades. */
  readonly UpgradeVersionTag: string;
}

/** The stored settings of autopilot. */
export interface AutopilotConfiguration extends AutopilotSettings, RaftIndexes {}

/** The fields of a server in both reports of autopilot. */
export interface AutopilotServerBase {
  readonly ID: string;
  readonly Name: string;
  readonly Address: string;
  readonly Version: string;
  /** The time since the server's last contact with the leader; `-1ns` if there was none. */
  readonly LastContact: Duration;
  readonly LastTerm: number;
  readonly LastIndex: number;
  readonly Healthy: boolean;
  /** When `Healthy` last changed. */
  readonly StableSince: Timestamp;
}

/** A server in the report of health. */
export interface ServerHealth extends AutopilotServerBase {
  /** The status in the gossip pool, such as `alive` or `failed`. */
  readonly SerfStatus: string;
  readonly Leader: boolean;
  readonly Voter: boolean;
}

/** The health of the servers. */
export interface OperatorHealthReply {
  /** Whether all servers are healthy. */
  readonly Healthy: boolean;
  /** How many more voters may fail without the loss of the quorum. */
  readonly FailureTolerance: number;
  readonly Warnings?: readonly string[];
  readonly Servers: readonly ServerHealth[];
}

/** A server in the report of autopilot's state. */
export interface AutopilotServer extends AutopilotServerBase {
  /** The status in the gossip pool, such as `alive` or `failed`. */
  readonly NodeStatus: string;
  /** Only Consul reports `staging` and `none`. */
  readonly Status: 'leader' | 'voter' | 'non-voter' | 'staging' | 'none';
  /** `voter`, `read-replica`, `zone-voter`, `zone-extra-voter` or `zone-standby`. */
  readonly NodeType: string;
  readonly RedundancyZone?: string | undefined;
  /** The value of the node metadata that `UpgradeVersionTag` names. */
  readonly UpgradeVersion?: string | undefined;
  /** Whether the server is configured never to vote. */
  readonly ReadReplica?: boolean;
  /** The metadata of the server's node. */
  readonly Meta: TextMap | null;
}

/** A redundancy zone, with the ids of its servers. */
export interface AutopilotZone {
  readonly Servers: readonly string[];
  readonly Voters: readonly string[];
  /** How many servers of the zone may fail while a healthy one remains. */
  readonly FailureTolerance: number;
}

/** The ids of servers by version and vote. An empty list is left out. */
export interface AutopilotVersions {
  readonly TargetVersionVoters?: readonly string[] | undefined;
  readonly TargetVersionNonVoters?: readonly string[] | undefined;
  readonly OtherVersionVoters?: readonly string[] | undefined;
  readonly OtherVersionNonVoters?: readonly string[] | undefined;
}

/** The progress of an automated upgrade. */
export interface AutopilotUpgrade extends AutopilotVersions {
  readonly Status:
    | 'idle'
    | 'await-new-voters'
    | 'promoting'
    | 'leader-transfer'
    | 'demoting'
    | 'await-new-servers'
    | 'await-server-removal'
    | 'disabled';
  /** The newest version of the servers that may vote. */
  readonly TargetVersion?: string | undefined;
  readonly TargetVersionReadReplicas?: readonly string[] | undefined;
  readonly OtherVersionReadReplicas?: readonly string[] | undefined;
  /** By the name of the zone. */
  readonly RedundancyZones?: Readonly<Record<string, AutopilotVersions>> | undefined;
}

/** The health and the votes of the servers. */
export interface AutopilotState extends Omit<OperatorHealthReply, 'Servers'> {
  /** How many servers may fail one after the other, if standbys have the time to replace them. */
  readonly OptimisticFailureTolerance?: number;
  /** By id. */
  readonly Servers: Readonly<Record<string, AutopilotServer>>;
  /** The id of the leader; empty if there is none. */
  readonly Leader: string;
  /** The ids of the voters. */
  readonly Voters: readonly string[] | null;
  /** The ids of the servers that are configured never to vote; missing if there are none. */
  readonly ReadReplicas?: readonly string[] | undefined;
  /** By name; missing if no server has a zone. */
  readonly RedundancyZones?: Readonly<Record<string, AutopilotZone>> | undefined;
  /** Missing without `UpgradeVersionTag`. */
  readonly Upgrade?: AutopilotUpgrade | undefined;
}

/** The gossip keys of one pool. */
export interface KeyringResponse {
  readonly WAN: boolean;
  readonly Datacenter: string;
  readonly Segment: string;
  /** Remarks by the name of a member. */
  readonly Messages?: TextMap;
  /** For each key, the number of members that have it. */
  readonly Keys: Readonly<Record<string, number>> | null;
  /** For each key, the number of members that encrypt with it. */
  readonly PrimaryKeys?: Readonly<Record<string, number>> | null;
  readonly NumNodes: number;
  /** The servers that gossip lists as failed. They miss every change of the keys. */
  readonly FailedServers?: readonly string[];
  /** The same for client agents. */
  readonly FailedClients?: readonly string[];
}

/** Names a gossip key. */
export interface KeyringRequest {
  /** In Base64. */
  readonly Key: string;
}

/** The query parameter of every operation on gossip keys. */
export interface KeyringQuery {
  /** Members also send their answers through this many others: 0 to 5. */
  readonly 'relay-factor'?: number;
  /** Only the LAN pool of the agent's datacenter with its segments, or only its WAN pool. */
  readonly pool?: 'lan' | 'wan';
}

/** The routes of the Raft group, autopilot and gossip keys. */
export interface OperatorRoutes {
  'GET /v1/operator/raft/configuration': { query: ConsistencyQuery; response: RaftConfiguration };
  /** Takes either `id` or `address`. */
  'DELETE /v1/operator/raft/peer': { query: { readonly id?: string; readonly address?: string } };
  'POST /v1/operator/raft/transfer-leader': {
    query: { readonly id?: string };
    response: { readonly Success: boolean };
  };
  'PUT /v1/operator/raft/transfer-leader': {
    query: { readonly id?: string };
    response: { readonly Success: boolean };
  };
  'GET /v1/operator/raft/recover': { response: RaftRecoveryPlan };
  /** Answers 409 if the plan has a `Refusal`. */
  'PUT /v1/operator/raft/recover': { response: RaftRecoveryPlan };
  'GET /v1/operator/segment': { response: readonly string[] };
  /** Answers 429 with the same body while a server is unhealthy. */
  'GET /v1/operator/autopilot/health': {
    query: ConsistencyQuery & OverviewQuery;
    response: OperatorHealthReply;
    errorResponse: OperatorHealthReply;
  };
  'GET /v1/operator/autopilot/state': { query: ConsistencyQuery; response: AutopilotState };
  'GET /v1/operator/autopilot/configuration': {
    query: ConsistencyQuery;
    response: AutopilotConfiguration;
  };
  /** Answers false if the condition of `cas` does not hold. */
  'PUT /v1/operator/autopilot/configuration': {
    query: { readonly cas?: Uint64 };
    body: Partial<AutopilotSettings>;
    response: boolean;
  };
  'GET /v1/operator/keyring': {
    query: KeyringQuery & { readonly 'local-only'?: boolean };
    response: readonly KeyringResponse[];
  };
  'POST /v1/operator/keyring': { query: KeyringQuery; body: KeyringRequest };
  /** Without `force`, a pool in which only some members have the key stays as it is. */
  'PUT /v1/operator/keyring': {
    query: KeyringQuery & { readonly force?: boolean };
    body: KeyringRequest;
  };
  /** Without `force`, a pool in which some members encrypt with the key stays as it is. */
  'DELETE /v1/operator/keyring': {
    query: KeyringQuery & { readonly force?: boolean };
    body: KeyringRequest;
  };
}
