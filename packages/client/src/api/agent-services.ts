import type {
  AgentCheckRegistration,
  AgentServiceCheck,
  CheckStatus,
  CheckUpdate,
  HealthCheck,
} from './check.js';
import type { AgentService, ServiceConnect, ServiceFailover, ServicePort } from './service.js';
import type { FilterQuery, HashQuery } from './shared.js';

/** A service that an agent is to announce. A sidecar proxy derives missing fields from its service. */
export interface ServiceDefinition
  extends Partial<
    Omit<AgentService, 'Service' | 'Ports' | 'Connect' | 'Failover' | 'Datacenter' | 'ContentHash'>
  > {
  readonly Name?: string;
  readonly Ports?: readonly Partial<ServicePort>[];
  readonly Connect?: ServiceConnect;
  /** The datacenters that take over, in this order, while the service has no healthy instance. */
  readonly Failover?: readonly Partial<ServiceFailover>[];
  readonly Check?: AgentServiceCheck;
  readonly Checks?: readonly AgentServiceCheck[];
  /** The token with which the agent writes the service into the catalog. Default: the caller's. */
  readonly Token?: string;
}

/** How a new service takes part in the mesh. */
export interface AgentServiceConnect extends ServiceConnect {
  /** Also registers a proxy for the service, even if this object is empty. */
  readonly SidecarService?: ServiceDefinition;
}

/** The body that adds a service to an agent. `ID` defaults to the name. */
export interface AgentServiceRegistration extends ServiceDefinition {
  readonly Name: string;
  readonly Connect?: AgentServiceConnect;
}

/** The worst status among the checks of an instance and of its node. */
export type AggregatedStatus = CheckStatus | 'maintenance';

/** The health of an instance on its agent. `Service` and `Checks` are null if it does not exist. */
export interface AgentServiceChecksInfo {
  readonly AggregatedStatus: AggregatedStatus;
  readonly Service: AgentService | null;
  readonly Checks: readonly HealthCheck[] | null;
}

/** The query parameters that begin or end a maintenance. */
export interface MaintenanceQuery {
  /** `true` begins the maintenance, `false` ends it. */
  readonly enable: 'true' | 'false';
  /** The reason that is shown with the maintenance. */
  readonly reason?: string;
}

/** The query parameter of a report to a TTL check. */
export interface CheckNoteQuery {
  /** The output of the check. */
  readonly note?: string;
}

/** The query parameter by which a service without a local agent names itself. Other agents ignore it. */
export interface CallerQuery {
  /**
   * The caller's address, which selects among instances with equal ids. Default: the last address of
   * `X-Forwarded-For`, or else that of the connection.
   */
  readonly address?: string;
}

/** The routes of an agent's own services and checks. */
export interface AgentServiceRoutes {
  /** Without a local agent, a filter on `Service` also shows other callers' instances, as `ID@ADDRESS`. */
  'GET /v1/agent/services': {
    query: FilterQuery & CallerQuery;
    response: Readonly<Record<string, AgentService>>;
  };
  /** Answers 404 if there is no such service. */
  'GET /v1/agent/service/*id': { query: HashQuery & CallerQuery; response: AgentService };
  'PUT /v1/agent/service/register': {
    query: CallerQuery & {
      /** Remove checks of the service that are missing in the body. */
      readonly 'replace-existing-checks'?: boolean;
    };
    body: AgentServiceRegistration;
  };
  'PUT /v1/agent/service/deregister/*id': { query: CallerQuery };
  'PUT /v1/agent/service/maintenance/*id': { query: MaintenanceQuery & CallerQuery };
  'PUT /v1/agent/maintenance': { query: MaintenanceQuery };
  /** Without a local agent, a filter on `ServiceName` also shows other callers' checks, as `ID@ADDRESS`. */
  'GET /v1/agent/checks': {
    query: FilterQuery & CallerQuery;
    response: Readonly<Record<string, HealthCheck>>;
  };
  'PUT /v1/agent/check/register': { query: CallerQuery; body: AgentCheckRegistration };
  'PUT /v1/agent/check/deregister/*id': { query: CallerQuery };
  'PUT /v1/agent/check/pass/*id': { query: CheckNoteQuery & CallerQuery };
  'PUT /v1/agent/check/warn/*id': { query: CheckNoteQuery & CallerQuery };
  'PUT /v1/agent/check/fail/*id': { query: CheckNoteQuery & CallerQuery };
  'PUT /v1/agent/check/update/*id': { query: CallerQuery; body: CheckUpdate };
  /** Answers 429 for a warning, 503 if critical or in maintenance, and 404 for an unknown id. */
  'GET /v1/agent/health/service/id/*id': {
    query: CallerQuery;
    response: AgentServiceChecksInfo;
    errorResponse: AgentServiceChecksInfo;
  };
  /** The answer is the status as one word. */
  'GET /v1/agent/health/service/id/*id?format=text': { query: CallerQuery; response: Uint8Array };
  /** Answers 429 for a warning, 503 if critical or in maintenance, and 404 for an unknown name. */
  'GET /v1/agent/health/service/name/*name': {
    query: CallerQuery;
    response: readonly AgentServiceChecksInfo[];
    errorResponse: readonly AgentServiceChecksInfo[];
  };
  /** The answer is the worst status as one word. */
  'GET /v1/agent/health/service/name/*name?format=text': {
    query: CallerQuery;
    response: Uint8Array;
  };
}
