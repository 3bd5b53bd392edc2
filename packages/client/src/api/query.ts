import type { ServiceEntry } from './health.js';
import type {
  CreatedId,
  Duration,
  RaftIndexes,
  ReadMetadata,
  ReadQuery,
  TextMap,
} from './shared.js';

/** The datacenters in which a query continues if its own has no matching instance. */
export interface QueryFailover {
  /** The number of nearest datacenters to try first. */
  readonly NearestN: number;
  /** The datacenters to try after the nearest ones, in this order. */
  readonly Datacenters: readonly string[] | null;
  /** The newer form of `Datacenters`. It excludes the other two fields. */
  readonly Targets?: readonly QueryFailoverTarget[];
}

/** A datacenter in which a query continues. */
export interface QueryFailoverTarget {
  /** Empty, since Konsul has no cluster peering. */
  readonly Peer?: string;
  readonly Datacenter: string;
}

/** The instances that a query selects. */
export interface ServiceQuery {
  /** The name of the service. */
  readonly Service: string;
  readonly Failover: QueryFailover;
  /** Whether to leave out instances with warnings, too. */
  readonly OnlyPassing: boolean;
  readonly IgnoreCheckIDs: readonly string[] | null;
  /** Sort by distance from this node. `_agent` is that of the agent, `_ip` that of the caller. */
  readonly Near: string;
  /** Tags that an instance must have, or must not have if they begin with `!`. */
  readonly Tags: readonly string[] | null;
  readonly NodeMeta: TextMap | null;
  readonly ServiceMeta: TextMap | null;
  /** Whether to select only the instances through which the mesh reaches the service. */
  readonly Connect: boolean;
  /** Empty, since Konsul has no cluster peering. */
  readonly Peer?: string;
  /** Empty, since Konsul has no sameness groups. */
  readonly SamenessGroup?: string;
}

/** The settings of a template, which matches every name that begins with its own. */
export interface QueryTemplate {
  /** `name_prefix_match`, or empty if the query is no template. */
  readonly Type: string;
  /** A regular expression for the requested name. Its groups fill in the template. */
  readonly Regexp: string;
  readonly RemoveEmptyTags: boolean;
}

/** How DNS answers a query. */
export interface QueryDns {
  /** Empty for the agent's setting for the service. */
  readonly TTL: Duration;
}

/** A stored query for instances of a service. */
export interface PreparedQuery extends RaftIndexes {
  readonly ID: string;
  readonly Name: string;
  /** The session that the query ends with. Empty for none. */
  readonly Session: string;
  /** The token that gives the query its permissions. Empty for the caller's. */
  readonly Token: string;
  readonly Template: QueryTemplate;
  readonly Service: ServiceQuery;
  readonly DNS: QueryDns;
  /** Whether the query exists in all datacenters of a federation. */
  readonly Global?: boolean;
}

/** The instances that a new query selects. */
export interface ServiceQueryRequest extends Partial<Omit<ServiceQuery, 'Failover'>> {
  readonly Service: string;
  readonly Failover?: Partial<QueryFailover>;
}

/** The body that creates or replaces a prepared query. */
export interface PreparedQueryRequest extends Partial<Omit<PreparedQuery, 'Template' | 'Service'>> {
  readonly Template?: Partial<QueryTemplate>;
  readonly Service: ServiceQueryRequest;
}

/** The instances that a run of a query found. */
export interface PreparedQueryResult extends ReadMetadata {
  readonly Service: string;
  readonly Nodes: readonly ServiceEntry[];
  readonly DNS: QueryDns;
  /** The datacenter of the instances. */
  readonly Datacenter: string;
  /** Empty, since Konsul has no cluster peering. */
  readonly PeerName?: string;
  /** The number of other datacenters that were tried. */
  readonly Failovers: number;
}

/** The query that a name stands for, with its template filled in. */
export interface PreparedQueryExplanation extends Partial<ReadMetadata> {
  readonly Query: PreparedQuery;
}

/** The routes of prepared queries. Reads of one query answer 404 if it does not exist. */
export interface PreparedQueryRoutes {
  'GET /v1/query': { query: ReadQuery; response: readonly PreparedQuery[] };
  'POST /v1/query': { body: PreparedQueryRequest; response: CreatedId };
  'GET /v1/query/:id': { query: ReadQuery; response: readonly PreparedQuery[] };
  'PUT /v1/query/:id': { body: PreparedQueryRequest };
  /** Creates or replaces the query with this id. */
  'PUT /v1/query/:id/import': { body: PreparedQueryRequest };
  'DELETE /v1/query/:id': Record<never, never>;
  'GET /v1/query/:id/execute': {
    query: Omit<ReadQuery, 'index' | 'wait'> & {
      /** Sort by distance from this node. `_agent` is that of the agent, `_ip` that of the caller. */
      readonly near?: string;
      /** The largest number of instances. */
      readonly limit?: number;
      /** Only instances that take part in the service mesh. */
      readonly connect?: boolean;
    };
    response: PreparedQueryResult;
  };
  'GET /v1/query/:id/explain': { query: ReadQuery; response: PreparedQueryExplanation };
}
