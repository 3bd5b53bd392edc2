import type { Node } from './catalog.js';
import type { HealthCheck } from './check.js';
import type { Explanation, Verdict } from './explain.js';
import type { NodeService } from './service.js';
import type { FilterQuery, HashQuery, ReadQuery, TextMap } from './shared.js';
import type { UiChange, UiDatacenter, UiMap, UiNow, UiPart, UiServers } from './ui-cluster.js';

/** A service with the number of its instances by health. */
export interface UiService {
  /** The name under which its instances are registered. */
  readonly Name: string;
  /** The sum of the three counts by health. They cover the nodes that the token may read. */
  readonly InstanceCount: number;
  /** The instances whose checks all pass, with those of their nodes. */
  readonly InstancesPassing: number;
  /** The instances whose worst check has a warning. */
  readonly InstancesWarning: number;
  /** The instances with a critical check of their own or of their node. */
  readonly InstancesCritical: number;
  /** The instances that lookups give, and to which other machines can connect. */
  readonly InstancesUsable?: number;
  /** The instances without an agent that are hidden from the catalog. The other counts lack them. */
  readonly InstancesHidden?: number;
  /** Whether callers can use the service. */
  readonly Verdict: Verdict;
}

/** The fields of a service that consoles for Consul read. They cover what the token may read. */
export interface UiServiceSummary {
  /** The kind of proxy or gateway, such as `connect-proxy`. Absent for an ordinary service. */
  readonly Kind?: string;
  /** The one that was asked. */
  readonly Datacenter: string;
  /** Those of all instances, sorted. */
  readonly Tags: readonly string[];
  /** The names of the nodes with an instance, sorted. */
  readonly Nodes: readonly string[];
  /** The values of the key `external-source` in the metadata of the instances. */
  readonly ExternalSources: readonly string[];
  /** Counts the checks of the instances, of their proxies and of their nodes, each once. */
  readonly ChecksPassing: number;
  /** Counts the same checks as `ChecksPassing`. */
  readonly ChecksWarning: number;
  /** Counts the same checks as `ChecksPassing`. */
  readonly ChecksCritical: number;
  /** Empty, since config entries of gateways have no effect. */
  readonly GatewayConfig: Readonly<Record<string, never>>;
  /** Whether the service has proxies, and all are registered with the mode `transparent`. */
  readonly TransparentProxy: boolean;
  /** Whether an instance takes part in the mesh without a proxy. */
  readonly ConnectNative: boolean;
  /** Whether a proxy is registered for the service. */
  readonly ConnectedWithProxy: boolean;
  /** False, since config entries of gateways have no effect. */
  readonly ConnectedWithGateway: boolean;
}

/** A service in the list for consoles. */
export interface UiSummarizedService extends UiService, Partial<UiServiceSummary> {}

/** A node with everything that is registered on it. */
export interface UiNodeInfo
  extends Pick<Node, 'ID' | 'Node' | 'Address' | 'TaggedAddresses' | 'Meta'> {
  /** The instances that the token may read. */
  readonly Services: readonly NodeService[];
  /** The checks of the node and of those instances. */
  readonly Checks: readonly HealthCheck[];
}

/** The services of one datacenter. */
export interface UiDatacenterServices {
  /** The one that was asked. */
  readonly Datacenter: string;
  /** Those that the token may read, or the reason why the datacenter gave none. */
  readonly Services: UiPart & { readonly Value: readonly UiService[] | null };
}

/** A tag, or the value of a metadata key, with the number of instances that have it. */
export interface UiLabel {
  /** Empty for a tag. */
  readonly Key: string;
  /** The tag, or the value of `Key`. */
  readonly Value: string;
  /** Counts only instances that the token may read. */
  readonly InstanceCount: number;
}

/** A service or a prepared query that a service calls through its proxies. */
export interface UiUpstream {
  /** The `DestinationName` in the proxy's registration. */
  readonly Name: string;
  /** Whether `Name` is a prepared query instead of a service. */
  readonly IsQuery: boolean;
  /** Empty for the datacenter of the proxy. */
  readonly Datacenter: string;
  /** Where the proxy accepts the calls. */
  readonly Address: string;
}

/** Whether an instance is in maintenance. */
export interface UiMaintenance {
  /** The name of the instance's node. */
  readonly Node: string;
  /** The id of the instance on that node. */
  readonly ID: string;
  /** Whether the instance itself is in maintenance. That of its node does not count. */
  readonly Enabled: boolean;
  /** The reason that was given for the maintenance; empty outside of one. */
  readonly Reason: string;
}

/** A summary of the instances of a service. Each list has at most 100 entries. */
export interface UiServiceDetail {
  /** Whether callers can use the service. */
  readonly Verdict: Verdict;
  /** The node of the agent that answered; empty if it is in another datacenter. */
  readonly AgentNode: string;
  /** Counts all instances that the token may read, also beyond the lists. */
  readonly InstanceCount: number;
  /** The most common tags and metadata, sorted by key and value. */
  readonly Labels: readonly UiLabel[];
  /** Those of all its proxies, each once. */
  readonly Upstreams: readonly UiUpstream[];
  /** The instances on `AgentNode` come first, then those in maintenance. */
  readonly Maintenance: readonly UiMaintenance[];
}

/** An instance of a service, with the check that decides its health. */
export interface UiInstance {
  /** The name under which the instance is registered. */
  readonly Service: string;
  /** The name of the instance's node. */
  readonly Node: string;
  /** Unique among the instances on that node. */
  readonly ID: string;
  /** The instance's own, or else that of its node. */
  readonly Address: string;
  /** 0 if the instance was registered without one. */
  readonly Port: number;
  /** `passing`, `warning` or `critical`: the worst of its checks and those of its node. */
  readonly Status: string;
  /** The name of the worst check; empty if all pass. */
  readonly CheckName: string;
  /** The beginning of that check's output. */
  readonly Output: string;
  /** Whether that check tests the node and not the instance. */
  readonly IsOfNode: boolean;
  /** The tags of the instance. */
  readonly Tags?: readonly string[];
  /** The metadata of the instance. */
  readonly Meta?: TextMap;
}

/** The services and the nodes of the instances that match a search. */
export interface UiInstanceSearch {
  /** Those with a matching instance. */
  readonly Services: readonly {
    /** In lower case. */
    readonly Name: string;
    /** Counts only the matching instances. */
    readonly InstanceCount: number;
  }[];
  /** The names of the nodes with a matching instance, each once. */
  readonly Nodes: readonly string[];
}

/** A node in the list of all nodes. */
export interface UiNode {
  /** Its name in the catalog. */
  readonly Node: string;
  /** The node's address in the catalog, without a port. */
  readonly Address: string;
  /**
   * `passing`, `warning` or `critical`: the worst of the node's own checks. Those of its instances
   * do not count.
   */
  readonly Status: string;
  /** The name of the worst check; empty if all pass. */
  readonly CheckName: string;
  /** The number of its instances, of all services that the token may read. */
  readonly InstanceCount: number;
  /** The metadata of the node. */
  readonly Meta?: TextMap;
}

/** A check of a node itself. */
export interface UiCheck {
  /** Unique among the checks on the node. */
  readonly CheckID: string;
  /** The title for people, which need not be unique. */
  readonly Name: string;
  /** `passing`, `warning` or `critical`. */
  readonly Status: string;
  /** The beginning of the text of the last result, or else of the check's notes. */
  readonly Output: string;
}

/** A node with its own checks and its instances. */
export interface UiNodeDetail {
  /** Its name in the catalog. */
  readonly Node: string;
  /** The node's address in the catalog, without a port. */
  readonly Address: string;
  /** Follows from the node's own checks. */
  readonly Verdict: Verdict;
  /** The node of the agent that answered; empty if it is in another datacenter. */
  readonly AgentNode: string;
  /** Those of the node itself, without those of its instances. */
  readonly Checks: readonly UiCheck[];
  /** Those on the node that the token may read. */
  readonly Instances: readonly UiInstance[];
  /** The metadata of the node. */
  readonly Meta?: TextMap;
}

/** A key that matches a search. */
export interface UiKey {
  /** The whole name, with its folders. */
  readonly Key: string;
  /** The length of the value, in bytes. */
  readonly Size: number;
  /** Whether a holder has acquired the key. */
  readonly Locked: boolean;
  /** The text around the match, if it is in the value. */
  readonly Excerpt: string;
}

/** The result of a search for keys. */
export interface UiKeySearch {
  /** The number of all matches, which may exceed the length of `Keys`. */
  readonly Count: number;
  /** The first 1,000 matches. */
  readonly Keys: readonly UiKey[];
}

/** The routes for `konsul explain` and the web interface. Consul's answers differ or are missing. */
export interface InternalRoutes {
  'GET /v1/internal/explain/*name': {
    query: { readonly dial?: boolean; readonly 'try-dial'?: boolean };
    response: Explanation;
  };
  /** A filter selects instances. `InstancesUsable`, `InstancesHidden` and `Verdict` still describe the whole service. */
  'GET /v1/internal/ui/services': {
    query: ReadQuery & FilterQuery;
    response: readonly UiSummarizedService[];
  };
  'GET /v1/internal/ui/nodes': { query: ReadQuery & FilterQuery; response: readonly UiNodeInfo[] };
  /** Answers 404 if there is no such node. */
  'GET /v1/internal/ui/node/*node': { query: ReadQuery; response: UiNodeInfo };
  'GET /v1/internal/ui/short-services': { query: ReadQuery; response: readonly UiService[] };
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
