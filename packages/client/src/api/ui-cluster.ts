import type { ReachedDatacenter } from './areas.js';
import type { Verdict } from './explain.js';
import type { VoterLink } from './federation.js';
import type { Rollout } from './rollouts.js';
import type { Float64, Timestamp } from './shared.js';

/** A part of an answer that may be missing. `Value` is null if, and only if, there is an `Error`. */
export interface UiPart {
  /** Why the part is missing; empty if it is there. */
  readonly Error: string;
  /** Whether the caller lacks the permission to see the part. */
  readonly Denied: boolean;
  /** Whether the datacenter was not asked, since it must not get the token. `Error` says why. */
  readonly LeftOut?: boolean;
}

/** A server as the leader sees it, or as one server does while there is no leader. */
export interface UiServer {
  /** The name of the server's node. */
  readonly Name: string;
  /** The server port, as `host:port`. */
  readonly Address: string;
  /** The version of the server's program. */
  readonly Version: string;
  /** The status in the gossip pool. */
  readonly Status: string;
  /** Whether this server leads. It is false for all while there is no leader. */
  readonly Leader: boolean;
  /** Whether the server counts for the quorum. */
  readonly Voter: boolean;
  /** Whether the server has no vote, and can replace a voter that fails. */
  readonly Standby: boolean;
  /** The redundancy zone; empty if the server has none. */
  readonly Zone: string;
  /** The version for automated upgrades; empty if the server has none. */
  readonly UpgradeVersion: string;
  /** Autopilot's judgement, by gossip, the last contact and the length of the log. */
  readonly Healthy: boolean;
  /** The milliseconds since the server's last contact with the leader; null if there was none. */
  readonly LastContactMs: number | null;
  /** The end of the server's Raft log. */
  readonly LastIndex: number;
  /** When `Healthy` last changed. */
  readonly StableSince: Timestamp;
}

/** The Raft group. */
export interface UiRaft {
  /** Autopilot's remarks on the group and on the placement of its servers, in words. */
  readonly Warnings: readonly string[];
  /** Those with and those without a vote. */
  readonly Servers: readonly UiServer[];
}

/** A server as another one sees it. */
export interface UiSeenServer {
  /** The name of the server's node. */
  readonly Name: string;
  /** The status in the observer's gossip pool. */
  readonly Gossip: string;
  /** Why a call failed; empty if it did not. */
  readonly Failure: string;
  /** The milliseconds that the observer's call took; null without an answer. */
  readonly CallMs: Float64 | null;
}

/** One server's view of the others. */
export interface UiOpinion {
  /** The name of the server that was asked. */
  readonly Observer: string;
  /** Why the observer could not be asked; empty if it answered. */
  readonly Error: string;
  /** The name of the leader that the observer knows; empty for none. */
  readonly Leader: string;
  /** The results of its calls to the other servers. */
  readonly Others: readonly UiSeenServer[];
}

/** The servers of a datacenter. */
export interface UiServers {
  /** Whether the datacenter has a leader, and how many servers it may lose. */
  readonly Verdict: Verdict;
  /** The address of the leader; empty for none. */
  readonly Leader: UiPart & { readonly Value: string | null };
  /** Autopilot's report on the servers, or the reason why there is none. */
  readonly Raft: UiPart & { readonly Value: UiRaft | null };
  /** Each server's view of the others, which shows a broken link. Empty if they were not asked. */
  readonly Opinions: readonly UiOpinion[];
}

/** Another datacenter, and the route to it. */
export interface UiReachedDatacenter extends ReachedDatacenter {
  /** The time since the last answer over the route. */
  readonly AgeMs: Float64 | null;
}

/** The state of global data in a datacenter; see `FederationStatus`. */
export interface UiGlobalData {
  /** Empty if the datacenter belongs to no federation. */
  readonly Primary: string;
  /** The datacenter whose permissions apply to global data. Absent outside a federation. */
  readonly Home?: string;
  /** One of the words of `State` in `FederationStatus`, such as `open` or `level`. */
  readonly State: string;
  /** Why a primary is closed, or else the last error of replication; empty if there is neither. */
  readonly Reason: string;
  /** How far the datacenter is behind the primary; null if that is unknown. */
  readonly LagSeconds: Float64 | null;
  /** Sentences about automatic failover: who votes, and which writes a majority lacks. */
  readonly Failover?: readonly string[];
  /** How many more datacenters may be lost. Only an elected primary reports it. */
  readonly FailureTolerance?: number;
  /** The pairs of voters that do not reach each other. Only an elected primary reports them. */
  readonly MissingLinks?: readonly VoterLink[];
}

/** A datacenter, and how it reaches the others. */
export interface UiMap {
  /** The one from which the routes start. */
  readonly Datacenter: string;
  /** The other datacenters that it knows, also those without a route. */
  readonly Reached: readonly UiReachedDatacenter[];
  /** Its state in the federation, or the reason why that is unknown. */
  readonly GlobalData: UiPart & { readonly Value: UiGlobalData | null };
}

/** The state of a datacenter, as its own servers report it. */
export interface UiDatacenter {
  /** The one that was asked. */
  readonly Datacenter: string;
  /** Whether the datacenter has a leader, and how many servers it may lose. */
  readonly Verdict: Verdict;
  /** The number of voting servers; null if it is unknown. */
  readonly VoterCount: number | null;
  /** How many more servers may fail before writes stop; null if it is unknown or nobody leads. */
  readonly FailureTolerance: number | null;
  /** Its state in the federation, or the reason why that is unknown. */
  readonly GlobalData: UiPart & { readonly Value: UiGlobalData | null };
}

/** Something that happened in the cluster. */
export interface UiChange {
  /** By the clock of the server that noticed the change. */
  readonly Time: Timestamp;
  /**
   * `check`, `service`, `instance`, `member`, `leader`, `link`, `key`, `entry`, `policy`, `role`,
   * `token` or `rollout`.
   */
  readonly Kind: string;
  /** The name of what changed. For a config entry, its kind. */
  readonly Subject: string;
  /**
   * The node of a check, or of the instance with which a service went or came back; otherwise
   * empty.
   */
  readonly Node: string;
  /** For a check, its service. For a config entry, its name. */
  readonly Service: string;
  /** The former status of a check. Empty for a new check, and for other kinds. */
  readonly Before: string;
  /**
   * The new status of a check, a member or a rollout, or a word such as `removed`, `gone`, `back`,
   * `lost`, `reached`, `created`, `changed` or `deleted`.
   */
  readonly After: string;
  /**
   * The beginning of a check's output, a rollout's progress or reason, a link's relays or fault, or
   * the id of a policy, a role or a token; may be empty.
   */
  readonly Detail: string;
  /** Only with `of-service`: the change of global data just before a passing check failed. */
  readonly JustBefore?: UiChange | null;
  /** The revision that a change of global data has made. Missing if no history has recorded it. */
  readonly Revision?: number;
}

/** A check of a node, or of the instances of one service, that is critical or has a warning. */
export interface UiCause {
  /** The change of global data that came just before the failure, while the check passed. */
  readonly JustBefore: UiChange | null;
  /** When the first of these checks got the status; null if the server does not remember that. */
  readonly Since: Timestamp | null;
  /** `critical` or `warning`. */
  readonly Status: string;
  /** Empty if the check tests a node. */
  readonly Service: string;
  /** The id of one of these checks. */
  readonly CheckID: string;
  /** The title that these checks share. */
  readonly CheckName: string;
  /** The beginning of the output of one of these checks. */
  readonly Output: string;
  /** The nodes with such a check, up to a limit. */
  readonly Nodes: readonly string[];
  /** For the check of a node: the services on it, up to a limit. */
  readonly Services: readonly string[];
  /** The number of affected instances. For the warning of a node, the number of nodes. */
  readonly InstanceCount: number;
}

/** The members of the gossip pool. */
export interface UiMembers {
  /** The number of living members that the token may read. */
  readonly Alive: number;
  /**
   * The number of failed members that the token may read, which may exceed the length of `Failed`.
   */
  readonly FailedCount: number;
  /** At most 50. */
  readonly Failed: readonly {
    /** The name of the member's node. */
    readonly Name: string;
    /** Its gossip address, without the port. */
    readonly Address: string;
  }[];
}

/** A server that has failed without leaving, and was removed from the Raft group. */
export interface UiLostServer {
  /** The name of the server's node. */
  readonly Name: string;
  /** When gossip reported the failure. */
  readonly FailedAt: Timestamp;
  /** The services that ran on it, and have no instance in the catalog. */
  readonly Services: readonly string[];
  /** Whether another server has joined the Raft group in its place. */
  readonly Replaced: boolean;
}

/** A certificate that has expired or expires soon. */
export interface UiCertificate {
  /** The setting that names the certificate, or its purpose, and its subject. */
  readonly Name: string;
  /** The end of its validity, which may have passed. */
  readonly Expires: Timestamp;
  /** The nodes that report it, up to a limit. */
  readonly Nodes: readonly string[];
}

/** The state of a datacenter in one answer. */
export interface UiNow extends UiServers {
  /** The one that is described: that of `dc`, or else the agent's. */
  readonly Datacenter: string;
  /** The agent that answered. */
  readonly Node: string;
  /** The version of the agent that answered. */
  readonly Version: string;
  /** Services whose verdict is critical; at most 50. */
  readonly DownServices: readonly string[];
  /** A replaced server is listed only while one of its services has no instance. */
  readonly LostServers?: readonly UiLostServer[];
  /** Null for another datacenter than the agent's. */
  readonly Members: (UiPart & { readonly Value: UiMembers | null }) | null;
  /** The checks that fail, in groups. */
  readonly Causes: UiPart & { readonly Value: readonly UiCause[] | null };
  /** Those that agents report as expired, or as expiring soon. Empty without `operator:read`. */
  readonly Certificates: readonly UiCertificate[];
  /** The other datacenters, with the routes to them. */
  readonly Reached: UiPart & { readonly Value: readonly UiReachedDatacenter[] | null };
  /** The datacenter's state in the federation, or the reason why that is unknown. */
  readonly GlobalData: UiPart & { readonly Value: UiGlobalData | null };
  /** Those that are active, or were halted in the last hour. */
  readonly Rollouts: UiPart & { readonly Value: readonly Rollout[] | null };
  /** The last six, the newest first. */
  readonly Changes: UiPart & { readonly Value: readonly UiChange[] | null };
}
