import type { ReachedDatacenter } from './areas.js';
import type { VoterLink } from './federation.js';
import type { Rollout } from './rollouts.js';
import type { Float64, HashQuery, ReadQuery, TextMap, Timestamp } from './shared.js';
import type { SidecarCounts } from './sidecars.js';

/** One reason why something does not work. */
export interface ExplanationCause {
  /** A word for the kind of cause. Later releases may add words. */
  readonly Cause: string;
  readonly Subject: string;
  readonly Text: string;
  readonly Cure: string;
  readonly Evidence: readonly string[];
}

/** Something that an operator should do. */
export interface VerdictStep {
  readonly Text: string;
  /** A command that carries out the step; may be empty. */
  readonly Command: string;
}

/** The state of a datacenter, a service or a node, in the words of `konsul explain` and the pages. */
export interface Verdict {
  /** `datacenter`, `service` or `node`; empty if nothing has the name. */
  readonly Kind: string;
  /** `passing`, `warning`, `critical`, or `unknown` if the token may not see enough. */
  readonly Status: string;
  /** A sentence without its full stop. */
  readonly Title: string;
  readonly Detail: string;
  readonly Steps: readonly VerdictStep[];
}

/** Everything that is wrong with a datacenter, a service or a node. */
export interface Explanation {
  readonly Name: string;
  /** Which of `datacenter`, `service` and `node` have the name; empty if nothing has it. */
  readonly Kinds: readonly string[];
  readonly Working: boolean;
  /** The outcome in one sentence, without its full stop. Agents of earlier releases give none. */
  readonly Headline?: string;
  /** One verdict for each kind. Agents of earlier releases give none. */
  readonly Verdicts?: readonly Verdict[];
  /** If nothing has the name, a similar one that the token may read. */
  readonly Suggestion?: string;
  readonly Causes: readonly ExplanationCause[];
  /** The things that could not be examined, and in which a fault may hide. */
  readonly Unchecked?: readonly string[];
  /** The states of a service's sidecars. Missing if it has none. */
  readonly Sidecars?: SidecarCounts;
}

/** A service with the number of its instances by health. */
export interface UiService {
  readonly Name: string;
  readonly InstanceCount: number;
  readonly InstancesPassing: number;
  readonly InstancesWarning: number;
  readonly InstancesCritical: number;
  /** The instances that lookups give, and to which other machines can connect. */
  readonly InstancesUsable?: number;
  readonly Verdict: Verdict;
}

/** The services of one datacenter. */
export interface UiDatacenterServices {
  readonly Datacenter: string;
  readonly Services: UiPart & { readonly Value: readonly UiService[] | null };
}

/** A tag, or the value of a metadata key, with the number of instances that have it. */
export interface UiLabel {
  /** Empty for a tag. */
  readonly Key: string;
  readonly Value: string;
  readonly InstanceCount: number;
}

/** A service or a prepared query that a service calls through its proxies. */
export interface UiUpstream {
  readonly Name: string;
  readonly IsQuery: boolean;
  /** Empty for the datacenter of the proxy. */
  readonly Datacenter: string;
  /** Where the proxy accepts the calls. */
  readonly Address: string;
}

/** Whether an instance is in maintenance. */
export interface UiMaintenance {
  readonly Node: string;
  readonly ID: string;
  readonly Enabled: boolean;
  readonly Reason: string;
}

/** A summary of the instances of a service. Each list has at most 100 entries. */
export interface UiServiceDetail {
  readonly Verdict: Verdict;
  /** The node of the agent that answered; empty if it is in another datacenter. */
  readonly AgentNode: string;
  readonly InstanceCount: number;
  readonly Labels: readonly UiLabel[];
  readonly Upstreams: readonly UiUpstream[];
  /** The instances on `AgentNode` come first, then those in maintenance. */
  readonly Maintenance: readonly UiMaintenance[];
}

/** An instance of a service, with the check that decides its health. */
export interface UiInstance {
  readonly Service: string;
  readonly Node: string;
  readonly ID: string;
  readonly Address: string;
  readonly Port: number;
  readonly Status: string;
  /** The name of the worst check; empty if all pass. */
  readonly CheckName: string;
  /** The beginning of that check's output. */
  readonly Output: string;
  /** Whether that check tests the node and not the instance. */
  readonly IsOfNode: boolean;
  /** Servers of earlier releases give neither tags nor metadata. */
  readonly Tags?: readonly string[];
  readonly Meta?: TextMap;
}

/** The services and the nodes of the instances that match a search. */
export interface UiInstanceSearch {
  /** With their names in lower case, and the number of their matching instances. */
  readonly Services: readonly { readonly Name: string; readonly InstanceCount: number }[];
  readonly Nodes: readonly string[];
}

/** A node in the list of all nodes. */
export interface UiNode {
  readonly Node: string;
  readonly Address: string;
  readonly Status: string;
  /** The name of the worst check; empty if all pass. */
  readonly CheckName: string;
  readonly InstanceCount: number;
  /** Servers of earlier releases give none. */
  readonly Meta?: TextMap;
}

/** A check of a node itself. */
export interface UiCheck {
  readonly CheckID: string;
  readonly Name: string;
  readonly Status: string;
  readonly Output: string;
}

/** A node with its own checks and its instances. */
export interface UiNodeDetail {
  readonly Node: string;
  readonly Address: string;
  readonly Verdict: Verdict;
  /** The node of the agent that answered; empty if it is in another datacenter. */
  readonly AgentNode: string;
  readonly Checks: readonly UiCheck[];
  readonly Instances: readonly UiInstance[];
  /** Servers of earlier releases give none. */
  readonly Meta?: TextMap;
}

/** A key that matches a search. */
export interface UiKey {
  readonly Key: string;
  /** The length of the value, in bytes. */
  readonly Size: number;
  readonly Locked: boolean;
  /** The text around the match, if it is in the value. */
  readonly Excerpt: string;
}

/** The result of a search for keys. */
export interface UiKeySearch {
  /** The number of all matches, which may exceed the length of `Keys`. */
  readonly Count: number;
  readonly Keys: readonly UiKey[];
}

/** A part of an answer that may be missing. `Value` is null if, and only if, there is an `Error`. */
export interface UiPart {
  readonly Error: string;
  /** Whether the caller lacks the right to see the part. */
  readonly Denied: boolean;
  /** Whether the datacenter was not asked, since it must not get the token. `Error` says why. */
  readonly LeftOut?: boolean;
}

/** A server as the leader sees it, or as one server does while there is no leader. */
export interface UiServer {
  readonly Name: string;
  readonly Address: string;
  readonly Version: string;
  /** The status in the gossip pool. */
  readonly Status: string;
  readonly Leader: boolean;
  readonly Voter: boolean;
  /** Whether the server has no vote, and can replace a voter that fails. */
  readonly Standby: boolean;
  /** The redundancy zone; empty if the server has none. */
  readonly Zone: string;
  /** The version for automated upgrades; empty if the server has none. */
  readonly UpgradeVersion: string;
  readonly Healthy: boolean;
  readonly LastContactMs: number | null;
  readonly LastIndex: number;
  readonly StableSince: Timestamp;
}

/** The Raft group. */
export interface UiRaft {
  readonly Warnings: readonly string[];
  readonly Servers: readonly UiServer[];
}

/** A server as another one sees it. */
export interface UiSeenServer {
  readonly Name: string;
  /** The status in the observer's gossip pool. */
  readonly Gossip: string;
  /** Why a call failed; empty if it did not. */
  readonly Failure: string;
  readonly CallMs: Float64 | null;
}

/** One server's view of the others. */
export interface UiOpinion {
  readonly Observer: string;
  /** Why the observer could not be asked; empty if it answered. */
  readonly Error: string;
  /** The name of the leader that the observer knows; empty for none. */
  readonly Leader: string;
  readonly Others: readonly UiSeenServer[];
}

/** The servers of a datacenter. */
export interface UiServers {
  readonly Verdict: Verdict;
  /** The address of the leader; empty for none. */
  readonly Leader: UiPart & { readonly Value: string | null };
  readonly Raft: UiPart & { readonly Value: UiRaft | null };
  readonly Opinions: readonly UiOpinion[];
}

/** Another datacenter, and the route to it. */
export interface UiReachedDatacenter extends ReachedDatacenter {
  /** The time since the last answer over the route. */
  readonly AgeMs: Float64 | null;
}

/** The state of global data in a datacenter; see `FederationStatus`. */
export interface UiGlobalData {
  readonly Primary: string;
  /** The datacenter whose rights count for global data. Absent outside a federation. */
  readonly Home?: string;
  readonly State: string;
  readonly Reason: string;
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
  readonly Datacenter: string;
  readonly Reached: readonly UiReachedDatacenter[];
  readonly GlobalData: UiPart & { readonly Value: UiGlobalData | null };
}

/** The state of a datacenter, as its own servers report it. */
export interface UiDatacenter {
  readonly Datacenter: string;
  readonly Verdict: Verdict;
  /** The number of voting servers; null if it is unknown. */
  readonly VoterCount: number | null;
  /** How many more servers may fail before writes stop; null if it is unknown or nobody leads. */
  readonly FailureTolerance: number | null;
  readonly GlobalData: UiPart & { readonly Value: UiGlobalData | null };
}

/** Something that happened in the cluster. */
export interface UiChange {
  readonly Time: Timestamp;
  /** `check`, `service`, `instance`, `member`, `leader`, `link`, `key`, `entry` or `rollout`. */
  readonly Kind: string;
  /** The name of what changed. For a config entry, its kind. */
  readonly Subject: string;
  readonly Node: string;
  /** For a check, its service. For a config entry, its name. */
  readonly Service: string;
  readonly Before: string;
  readonly After: string;
  readonly Detail: string;
  /** Only with `of-service`: the change of global data just before a passing check failed. */
  readonly JustBefore?: UiChange | null;
}

/** A check of a node, or of the instances of one service, that is critical or has a warning. */
export interface UiCause {
  /** The change of global data that came just before the failure, while the check passed. */
  readonly JustBefore: UiChange | null;
  readonly Since: Timestamp | null;
  readonly Status: string;
  /** Empty if the check tests a node. */
  readonly Service: string;
  readonly CheckID: string;
  readonly CheckName: string;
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
  readonly Alive: number;
  readonly FailedCount: number;
  /** At most 50. */
  readonly Failed: readonly { readonly Name: string; readonly Address: string }[];
}

/** A certificate that has expired or expires soon. */
export interface UiCertificate {
  readonly Name: string;
  readonly Expires: Timestamp;
  readonly Nodes: readonly string[];
}

/** The state of a datacenter in one answer. */
export interface UiNow extends UiServers {
  readonly Datacenter: string;
  /** The agent that answered. */
  readonly Node: string;
  readonly Version: string;
  /** Services whose verdict is critical; at most 50. */
  readonly DownServices: readonly string[];
  /** Null for another datacenter than the agent's. */
  readonly Members: (UiPart & { readonly Value: UiMembers | null }) | null;
  readonly Causes: UiPart & { readonly Value: readonly UiCause[] | null };
  readonly Certificates: readonly UiCertificate[];
  readonly Reached: UiPart & { readonly Value: readonly UiReachedDatacenter[] | null };
  readonly GlobalData: UiPart & { readonly Value: UiGlobalData | null };
  /** Those that are active, or were halted in the last hour. */
  readonly Rollouts: UiPart & { readonly Value: readonly Rollout[] | null };
  readonly Changes: UiPart & { readonly Value: readonly UiChange[] | null };
}

/** The routes for `konsul explain` and the web interface. Consul's answers differ or are missing. */
export interface InternalRoutes {
  'GET /v1/internal/explain/*name': { query: { readonly dial?: boolean }; response: Explanation };
  'GET /v1/internal/ui/services': { query: ReadQuery; response: readonly UiService[] };
  'GET /v1/internal/ui/all-services': { response: readonly UiDatacenterServices[] };
  'GET /v1/internal/ui/service/*service': { response: UiServiceDetail };
  'GET /v1/internal/ui/instances/*service': { query: ReadQuery; response: readonly UiInstance[] };
  'GET /v1/internal/ui/instance-search': {
    query: ReadQuery & { readonly search?: string };
    response: UiInstanceSearch;
  };
  'GET /v1/internal/ui/short-nodes': { query: ReadQuery; response: readonly UiNode[] };
  'GET /v1/internal/ui/short-node/*node': { query: ReadQuery; response: UiNodeDetail | null };
  'GET /v1/internal/ui/keys': {
    query: ReadQuery & { readonly search?: string; readonly values?: boolean };
    response: UiKeySearch;
  };
  'GET /v1/internal/ui/now': { query: HashQuery; response: UiNow };
  'GET /v1/internal/ui/servers': { query: HashQuery; response: UiServers };
  'GET /v1/internal/ui/map': { query: HashQuery; response: UiMap };
  'GET /v1/internal/ui/datacenters': { response: readonly UiDatacenter[] };
  'GET /v1/internal/ui/changes': {
    query: HashQuery & { readonly 'of-service'?: string; readonly 'of-node'?: string };
    response: readonly UiChange[];
  };
}
