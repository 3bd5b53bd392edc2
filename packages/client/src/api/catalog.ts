import type { HealthCheck } from './check.js';
import type {
  Locality,
  NodeService,
  ServiceAddress,
  ServiceConnect,
  ServiceFailover,
  ServicePort,
  ServiceProxy,
  ServiceWeights,
} from './service.js';
import type { FilterQuery, RaftIndexes, ReadQuery, TextMap } from './shared.js';

/** A machine in the catalog. */
export interface Node extends RaftIndexes {
  /** A UUID that stays when the name changes. Empty for none. */
  readonly ID: string;
  /** The name, unique in the datacenter regardless of letter case. */
  readonly Node: string;
  /** Without a port. */
  readonly Address: string;
  readonly Datacenter: string;
  /** Further addresses by purpose, such as `lan` and `wan`. */
  readonly TaggedAddresses: TextMap | null;
  /** The metadata of the node. */
  readonly Meta: TextMap | null;
}

/** An instance of a service and its node in one object. The indexes are those of the instance. */
export interface CatalogService extends Omit<Node, 'Meta'> {
  readonly NodeMeta: TextMap | null;
  /** Empty for an ordinary service. */
  readonly ServiceKind: string;
  readonly ServiceID: string;
  readonly ServiceName: string;
  readonly ServiceTags: readonly string[] | null;
  /** Empty if the instance has the address of its node. */
  readonly ServiceAddress: string;
  readonly ServiceTaggedAddresses?: Readonly<Record<string, ServiceAddress>>;
  readonly ServiceWeights: ServiceWeights;
  readonly ServiceMeta: TextMap | null;
  readonly ServicePort: number;
  readonly ServicePorts?: readonly ServicePort[];
  readonly ServiceSocketPath?: string;
  readonly ServiceEnableTagOverride: boolean;
  readonly ServiceProxy: ServiceProxy;
  readonly ServiceConnect: ServiceConnect;
  readonly ServiceLocality?: Locality | null;
  readonly ServiceFailover?: readonly ServiceFailover[];
}

/** The tags of all instances of each service, by the service's name. */
export type ServiceTagsByName = Readonly<Record<string, readonly string[]>>;

/** A node with its services by id. */
export interface CatalogNode {
  readonly Node: Node;
  readonly Services: Readonly<Record<string, NodeService>> | null;
}

/** A node with a list of its services. Both are null if the node does not exist. */
export interface CatalogNodeServiceList {
  readonly Node: Node | null;
  readonly Services: readonly NodeService[] | null;
}

/** A service behind an ingress or terminating gateway. Only Consul has such gateways. */
export interface GatewayService {
  readonly Gateway: { readonly Name: string };
  readonly Service: { readonly Name: string };
  readonly GatewayKind: string;
}

/** The body that writes a node, with a service and checks on it, into the catalog. */
export interface CatalogRegistration
  extends Partial<Pick<Node, 'ID' | 'Address' | 'Datacenter' | 'TaggedAddresses'>> {
  readonly Node: string;
  readonly NodeMeta?: TextMap | null;
  readonly Service?: Partial<NodeService>;
  readonly Check?: Partial<HealthCheck>;
  readonly Checks?: readonly Partial<HealthCheck>[];
  /** Leaves an existing node as it is. A missing node is still created. */
  readonly SkipNodeUpdate?: boolean;
}

/** The body that removes a service or a check from the catalog; without either, the node. */
export interface CatalogDeregistration {
  readonly Datacenter?: string;
  readonly Node: string;
  readonly ServiceID?: string;
  readonly CheckID?: string;
}

/** The query parameters of every read of the catalog. */
export interface CatalogQuery extends ReadQuery, FilterQuery {
  /** A peered cluster to ask. Konsul has no cluster peering, so its answer is empty. */
  readonly peer?: string;
}

/** The query parameters of a list that spans several nodes. */
export interface NodesQuery extends CatalogQuery {
  /** Sort by distance from this node. `_agent` is the node of the agent that is asked. */
  readonly near?: string;
  /** Only nodes with each `key:value`. */
  readonly 'node-meta'?: readonly string[];
}

/** The query parameter with which Consul adds the defaults of config entries to proxies. */
export interface MergeQuery {
  /** Has no effect, which the header `X-Konsul-No-Effect` says. */
  readonly 'merge-central-config'?: boolean;
}

/** The query parameters of a list of a service's instances. */
export interface InstancesQuery extends NodesQuery, MergeQuery {
  /** Only instances with all these tags. */
  readonly tag?: readonly string[];
}

/** The query parameter that continues a search in other datacenters. */
export interface FailoverQuery {
  /**
   * Datacenters, separated by commas. If the local one has no healthy instance, the first of these
   * that has one answers. Empty for those that the service itself names.
   */
  readonly failover?: string;
}

/** The routes of the catalog. */
export interface CatalogRoutes {
  'PUT /v1/catalog/register': { body: CatalogRegistration; response: boolean };
  'PUT /v1/catalog/deregister': { body: CatalogDeregistration; response: boolean };
  'GET /v1/catalog/datacenters': { response: readonly string[] };
  'GET /v1/catalog/nodes': { query: NodesQuery; response: readonly Node[] };
  'GET /v1/catalog/services': { query: NodesQuery; response: ServiceTagsByName };
  'GET /v1/catalog/service/*name': {
    query: InstancesQuery & FailoverQuery;
    response: readonly CatalogService[];
  };
  'GET /v1/catalog/connect/*name': { query: InstancesQuery; response: readonly CatalogService[] };
  'GET /v1/catalog/gateway-services/*name': {
    query: ReadQuery & FilterQuery;
    response: readonly GatewayService[] | null;
  };
  /** Answers null if there is no such node. */
  'GET /v1/catalog/node/*name': { query: CatalogQuery; response: CatalogNode | null };
  'GET /v1/catalog/node-services/*name': {
    query: CatalogQuery & MergeQuery;
    response: CatalogNodeServiceList;
  };
}
