import type { ReachedDatacenter } from './areas.js';
import type { Rollout } from './rollouts.js';
import type { HashQuery, ReadQuery, Timestamp } from './shared.js';

/** One reason why something does not work. */
export interface ExplanationCause {
  /** A word for the kind of cause. Later releases may add words. */
  readonly Cause: string;
  readonly Subject: string;
  readonly Text: string;
  readonly Cure: string;
  readonly Evidence: readonly string[];
}

/** Everything that is wrong with a datacenter, a service or a node. */
export interface Explanation {
  readonly Name: string;
  /** Which of `datacenter`, `service` and `node` have the name; empty if nothing has it. */
  readonly Kinds: readonly string[];
  readonly Working: boolean;
  readonly Causes: readonly ExplanationCause[];
}

/** A service with the number of its instances by health. */
export interface UiService {
  readonly Name: string;
  readonly InstanceCount: number;
  readonly InstancesPassing: number;
  readonly InstancesWarning: number;
  readonly InstancesCritical: number;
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
}

/** A node in the list of all nodes. */
export interface UiNode {
  readonly Node: string;
  readonly Address: string;
  readonly Status: string;
  /** The name of the worst check; empty if all pass. */
  readonly CheckName: string;
  readonly InstanceCount: number;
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
  readonly Checks: readonly UiCheck[];
  readonly Instances: readonly UiInstance[];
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
  readonly CallMs: number | null;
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
  /** The address of the leader; empty for none. */
  readonly Leader: UiPart & { readonly Value: string | null };
  readonly Raft: UiPart & { readonly Value: UiRaft | null };
  readonly Opinions: readonly UiOpinion[];
}

/** Another datacenter, and the route to it. */
export interface UiReachedDatacenter extends ReachedDatacenter {
  /** The time since the last answer over the route. */
  readonly AgeMs: number | null;
}

/** The state of global data in a datacenter; see `FederationStatus`. */
export interface UiGlobalData {
  readonly Primary: string;
  readonly State: string;
  readonly Reason: string;
  readonly LagSeconds: number | null;
}

/** A datacenter, and how it reaches the others. */
export interface UiMap {
  readonly Datacenter: string;
  readonly Reached: readonly UiReachedDatacenter[];
  readonly GlobalData: UiPart & { readonly Value: UiGlobalData | null };
}

/** Something that happened in the cluster. */
export interface UiChange {
  readonly Time: Timestamp;
  /** `check`, `service`, `member`, `leader`, `link`, `key`, `entry` or `rollout`. */
  readonly Kind: string;
  /** The name of what changed. For a config entry, its kind. */
  readonly Subject: string;
  readonly Node: string;
  /** For a check, its service. For a config entry, its name. */
  readonly Service: string;
  readonly Before: string;
  readonly After: string;
  readonly Detail: string;
  /** Only with `of-service`: the change of global data that came just before a failure. */
  readonly JustBefore?: UiChange | null;
}

/** A check of a node, or of the instances of one service, that is critical or has a warning. */
export interface UiCause {
  /** The change of global data that came just before the failure. */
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
  /** Services whose instances are all critical; at most 50. */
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
  'GET /v1/internal/explain/*name': { response: Explanation };
  'GET /v1/internal/ui/services': { query: ReadQuery; response: readonly UiService[] };
  'GET /v1/internal/ui/instances/*service': { query: ReadQuery; response: readonly UiInstance[] };
  'GET /v1/internal/ui/short-nodes': { query: ReadQuery; response: readonly UiNode[] };
  'GET /v1/internal/ui/short-node/*node': { query: ReadQuery; response: UiNodeDetail | null };
  'GET /v1/internal/ui/keys': {
    query: ReadQuery & { readonly search?: string; readonly values?: boolean };
    response: UiKeySearch;
  };
  'GET /v1/internal/ui/now': { query: HashQuery; response: UiNow };
  'GET /v1/internal/ui/servers': { query: HashQuery; response: UiServers };
  'GET /v1/internal/ui/map': { query: HashQuery; response: UiMap };
  'GET /v1/internal/ui/changes': {
    query: HashQuery & { readonly 'of-service'?: string; readonly 'of-node'?: string };
    response: readonly UiChange[];
  };
}
