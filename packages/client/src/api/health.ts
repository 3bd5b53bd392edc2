import type { CatalogQuery, FailoverQuery, InstancesQuery, Node, NodesQuery } from './catalog.js';
import type { HealthCheck } from './check.js';
import type { NodeService } from './service.js';

/** An instance of a service with its node and checks. */
export interface ServiceEntry {
  readonly Node: Node;
  readonly Service: NodeService;
  /** The checks of the node and those of the instance. */
  readonly Checks: readonly HealthCheck[];
}

/** The query parameters of a list of instances with their health. */
export interface HealthQuery extends InstancesQuery {
  /** Only instances whose checks all pass. */
  readonly passing?: boolean;
}

/** The routes for the health of nodes and services. */
export interface HealthRoutes {
  'GET /v1/health/service/*name': {
    query: HealthQuery & FailoverQuery;
    response: readonly ServiceEntry[];
  };
  'GET /v1/health/connect/*name': { query: HealthQuery; response: readonly ServiceEntry[] };
  'GET /v1/health/ingress/*name': { query: CatalogQuery; response: readonly ServiceEntry[] };
  'GET /v1/health/node/*name': { query: CatalogQuery; response: readonly HealthCheck[] };
  'GET /v1/health/checks/*name': { query: NodesQuery; response: readonly HealthCheck[] };
  'GET /v1/health/state/*state': { query: NodesQuery; response: readonly HealthCheck[] };
}
