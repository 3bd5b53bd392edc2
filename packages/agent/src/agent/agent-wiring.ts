import { ApiClient } from '@konsul/client/fetch';
import type { FederationRouter } from '@konsul/federation-router';
import { type ConnectionPool, createConnectionPool, type TlsCredentials } from '@konsul/rpc';
import type { AgentContext } from '../cluster/agent-context.js';
import type { Client } from '../cluster/client.js';
import { watchClocks } from '../cluster/clock-watch.js';
import { watchOwnAddress } from '../cluster/gossip/own-address.js';
import { watchPoolSizes } from '../cluster/gossip/pool-size-watch.js';
import { LAN_AREA_ID } from '../cluster/gossip/pools.js';
import { reportLeadership } from '../cluster/raft-metrics.js';
import { Server, type ServerOptions } from '../cluster/server.js';
import { upgradeCheck } from '../cluster/upgrade-check.js';
import type { DataDirectory } from '../config/data-directory.js';
import { agentTokenOf } from '../config/own-tokens.js';
import { dialsWithTls } from '../config/tls-material.js';
import { isServerOf } from '../features/data/agentless/server/servers-only.js';
import { federationServer } from '../features/global/federation/server/federation-server.js';
import { namesServer } from '../features/governance/datacenter-names/server/names-server.js';
import { countTenants } from '../features/links/areas/table.js';
import { isolationServer } from '../features/links/isolation/server/isolation-server.js';
import { reachServer } from '../features/links/reach/server/reach-server.js';
import { tenantServer } from '../features/links/tenants/server/tenant-server.js';
import type { ServedLeaves } from '../features/mesh/authority/leaves/served-leaves.js';
import { authorityServer } from '../features/mesh/authority/server/authority-server.js';
import { reportCertificates } from '../features/mesh/authority/server/certificate-reports.js';
import type { LocalAgent } from '../features/operations/agent/local-agent.js';
import { ConditionReporter } from '../features/operations/conditions/agent/condition-reporter.js';
import { consulLinkServer } from '../features/operations/consul-links/server/link-server.js';
import { linkedCalls } from '../features/operations/consul-links/server/linked-calls.js';
import { adviceFor } from '../features/operations/explain/server/advice.js';
import { linkFailure } from '../features/operations/explain/server/link-cause.js';
import { withOwnCertificate } from '../features/operations/explain/server/own-certificate-cause.js';
import {
  createBuckets,
  createRequestLimits,
} from '../features/operations/load/server/request-limits.js';
import { tenantShares } from '../features/operations/load/server/tenant-shares.js';
import { machineServer } from '../features/operations/machines/server/machine-server.js';
import { reportFederationHealth } from '../features/operations/operator/server/federation-health.js';
import { askAheadMs, countPeers } from '../features/operations/operator/server/ping.js';
import { startBackups } from '../features/operations/snapshots/server/server-backups.js';
import { allEndpoints, features } from '../features/registry.js';
import { stateRules } from '../features/state-machine.js';
import { createCoordinateSender } from '../machine/coordinate-sender.js';
import type { LocalServicesRuntime } from '../machine/local-services-options.js';
import { createMachineTrust } from '../outgoing/machine-trust.js';
import type { Admission } from '../request/admission.js';
import { CALL_LIMITS } from '../request/call-limits.js';
import type { DatacenterRules } from '../request/datacenter-rules.js';
import type { Endpoint } from '../request/endpoint.js';
import { RequestPath } from '../request/request-path.js';
import type { Requester } from '../request/requester.js';
import { createInnerClient, innerTransport } from '../surfaces/http/inner-client.js';
import { measureConditions } from '../telemetry/condition-metrics.js';
import { conditionOf } from '../telemetry/conditions.js';
import { createWatches, type Watches } from '../watch/watches.js';
import { serverAuthorizer } from './agent-authorizers.js';
import { callRulesOf } from './call-rules.js';
import { createDatacenterRules } from './datacenter-rules.js';

/**
 * A keep-alive ping is sent on a connection to a server after this much silence. A call on a dead
 * connection therefore fails after at most this time plus the ping's timeout of 10 s.
 */
const KEEP_ALIVE_INTERVAL_MS = 5000;
/**
 * The longest wait before a server that could not be reached is dialled again. It must be short: a
 * datacenter must be reachable again within two seconds after its link is restored.
 */
const REDIAL_DELAY_MS_MAX = 1000;

/**
 * The connections of an agent to the servers. All its requests share them.
 *
 * @param member - returns the agent's part in the cluster, once that exists.
 */
export function createAgentConnections(
  { config, nodeId, clock, rng, network, logger, metrics }: AgentContext,
  tls: TlsCredentials | undefined,
  member: () => Server | Client | undefined,
): ConnectionPool {
  const scale = (): number => {
    const own = member();
    return own === undefined || own instanceof Server ? 1 : own.redialScale;
  };
  return createConnectionPool({
    identity: { datacenter: config.datacenter, nodeName: config.nodeName, nodeId },
    localHost: config.bindAddress,
    keepAliveIntervalMs: KEEP_ALIVE_INTERVAL_MS,
    reconnect: { delayMsMax: REDIAL_DELAY_MS_MAX, scale },
    areDialFaultsLogged: false,
    validateCall(peer, method) {
      const own = member();
      return own instanceof Server ? own.use(namesServer).calls.refusal(peer, method) : undefined;
    },
    network,
    clock,
    rng,
    logger,
    metrics,
    ...CALL_LIMITS,
    ...(tls === undefined ? {} : { tls }),
  });
}

/** The objects from which an agent's request path is built. */
export interface RequestPathParts {
  readonly connections: ConnectionPool;
  readonly router: FederationRouter;
  readonly member: Server | Client;
  readonly usesTls: boolean;
  /**
   * Provides the certificate that the servers issued. Set only on clients that get their
   * certificate from the servers.
   */
  readonly admission?: Admission | undefined;
}

/**
 * Creates the request path, through which all of an agent's requests go, with the limits from the
 * agent's configuration.
 */
export function createRequestPath(
  context: AgentContext,
  { connections, router, member, usesTls, admission }: RequestPathParts,
): RequestPath {
  const { config, clock, rng, turns } = context;
  // Read the limits at each request, because a reload can change them.
  const takeOne = createBuckets(
    () => ({ perSecond: config.limits.rpcRate, burst: config.limits.rpcMaxBurst }),
    clock,
  );
  return new RequestPath({
    datacenter: config.datacenter,
    endpoints: allEndpoints,
    router,
    connections,
    holdTimeoutMs: config.performance.rpcHoldTimeoutMs,
    callTimeoutMs: () => config.limits.rpcClientTimeoutMs,
    usesTls,
    clock,
    rng,
    turns,
    cacheShare: context.cacheShare,
    heapLimitBytes: context.heapLimitBytes,
    admit: takeOne,
    overloaded: conditionOf(context.conditions, 'overloaded'),
    trackerFull: conditionOf(context.conditions, 'tracker-full'),
    metrics: context.metrics,
    tracer: context.tracer,
    admission,
    ...(member instanceof Server
      ? {
          role: member.role,
          datacenterRules: datacenterRulesOf(context, member, router),
          advise: adviserOf(member),
          limit: limitOf(context, member),
          groups: member.use(tenantShares).time,
          authorizer: serverAuthorizer(context, member),
        }
      : {
          detour: (datacenter) => member.detours.open(datacenter),
          advise: (datacenter, error) => adviceFor(datacenter, error, []),
        }),
  });
}

function datacenterRulesOf(
  context: AgentContext,
  server: Server,
  router: FederationRouter,
): DatacenterRules {
  const { config, clock, conditions, metrics, turns } = context;
  const { role } = server;
  const authorizer = serverAuthorizer(context, server);
  const { reach } = server.use(reachServer);
  return createDatacenterRules({
    datacenter: config.datacenter,
    primaryDatacenter: config.primaryDatacenter,
    role,
    authorizer,
    router,
    relays: reach,
    roundTripMsTo: (other) => reach.routes.find(({ datacenter }) => datacenter === other)?.costMs,
    endpoints: allEndpoints,
    byLink: linkedCalls({ links: server.use(consulLinkServer).links, role, authorizer, turns }),
    advise: adviserOf(server),
    isFromServer: isServerOf(config, () => server.lan.servers()),
    admissionWaitMs: server.use(namesServer).admissionWaitMs,
    conditions,
    metrics,
    clock,
  });
}

function adviserOf(server: Server): (datacenter: string, error: unknown) => string {
  const { reach } = server.use(reachServer);
  return (datacenter, error) => adviceFor(datacenter, error, reach.failuresOf(datacenter));
}

function limitOf(
  context: AgentContext,
  { role }: Server,
): (endpoint: Endpoint, tenant?: string) => void {
  return createRequestLimits({
    ...context,
    limits: () => {
      const { mode, readRate, writeRate } = context.config.limits.requestLimits;
      return { mode, readRate, writeRate };
    },
    isLeader: () => role.isReadyLeader,
    tenantCount: () => countTenants(role.state),
  });
}

/** Makes a server with all features. */
export function createServer(
  options: Omit<ServerOptions, 'rules' | 'countPeers' | 'modules' | 'services'>,
): Server {
  return new Server({
    ...options,
    rules: stateRules,
    countPeers: (peer) => countPeers(options.connections, peer),
    modules: [upgradeCheck, ...features.flatMap(({ server }) => server ?? [])],
    services: (use) => ({
      callRules: callRulesOf(use),
      strangerObjection: use(authorityServer).strangerObjection,
      callerGuard: use(machineServer).callerGuard,
      portGuard: use(isolationServer).guarding(
        use(namesServer).calls.behind(use(tenantServer).portGuard),
      ),
      memberGuard: use(namesServer).memberGuard,
      linkRefusal: use(isolationServer).linkRefusal,
    }),
  });
}

/** Lets a client agent learn the size of its datacenter from the pings that it sends anyway. */
export function sizeLearner(
  { datacenter }: AgentContext['config'],
  member: () => Server | Client | undefined,
): (server: { readonly datacenter: string }, memberCount: number) => void {
  return (server, memberCount) => {
    const own = member();
    if (!(own instanceof Server) && server.datacenter === datacenter) own?.learnSize(memberCount);
  };
}

/**
 * Warns if this machine's clock differs from those of the servers. @returns a function that stops
 * the comparison.
 */
export function compareClocks(
  context: AgentContext,
  { connections, router, member, usesTls, admission }: RequestPathParts,
): () => void {
  const { config, clock } = context;
  const onSize = sizeLearner(config, () => member);
  return watchClocks({
    ...context,
    lan: member.lan,
    servers: () => router.servers(LAN_AREA_ID, config.datacenter),
    async askAheadMs(server) {
      // The servers would refuse an agent that has no certificate yet, and warn of it.
      if (admission?.refusal !== undefined) throw new Error(admission.refusal);
      return await askAheadMs(connections, server, { usesTls, clock, onSize });
    },
  });
}

/**
 * Sends this agent's network coordinate to the servers, so that they can sort answers by distance.
 *
 * @returns a function that stops this.
 */
export function sendCoordinates(
  { config, clock, rng, logger }: AgentContext,
  { member, requester, local }: Pick<HealthParts, 'member' | 'requester' | 'local'>,
): () => void {
  if (config.disableCoordinates) return () => undefined;
  const sender = createCoordinateSender({
    nodeName: config.nodeName,
    segment: config.segment,
    position: () => member.lan.coordinate(),
    clusterSize: () => member.datacenterSize,
    requester,
    token: () => agentTokenOf(config),
    // An idle agent sends nothing else as often, so this is the first sign of a lost link or token.
    onOutcomeChanged: () => local.doubtSync(),
    clock,
    rng,
    logger,
  });
  sender.start();
  return () => sender.stop();
}

/**
 * Starts the configured watches, which run programs on changes. They send their queries to the
 * agent itself.
 */
export function createAgentWatches(
  context: AgentContext,
  { requester, local }: { readonly requester: Requester; readonly local: LocalAgent },
): Watches {
  const { clock, rng, logger } = context;
  const ask = createInnerClient({ ...context, requester, local }, context.turns);
  return createWatches({
    clock,
    rng,
    logger,
    conditions: context.conditions,
    trust: createMachineTrust(process.env, logger),
    clientFor: (token) => new ApiClient(innerTransport(ask, () => token)),
  });
}

/** The parts whose health an agent shows as checks of its own node. */
export interface HealthParts {
  readonly certificate?: { readonly isCopy?: boolean } | undefined;
  readonly member: Server | Client;
  readonly requester: Requester;
  readonly local: LocalServicesRuntime;
  readonly servedLeaves: ServedLeaves;
  readonly onReloaded: (listener: () => void) => void;
  readonly dataDirectory: DataDirectory | undefined;
}

/**
 * Reports the agent's conditions, and its certificates as a check of this node. On a server, it also
 * updates the leadership gauges, runs the backups, and reports the state of the backups and of the
 * federation as checks.
 *
 * @returns functions that stop these activities.
 */
export function reportOwnHealth(
  context: AgentContext,
  { member, requester, local, servedLeaves, dataDirectory, onReloaded, certificate }: HealthParts,
): readonly (() => void)[] {
  const role = member instanceof Server ? member.role : undefined;
  const certificates = reportCertificates({ ...context, role, servedLeaves, onReloaded });
  const { config, clock } = context;
  const linkCauseOf = (error: unknown): string => {
    const failure = linkFailure(error);
    if (!dialsWithTls(config)) return failure.cause;
    return withOwnCertificate(failure, config.tls.internalRpc, clock.wallMs()).cause;
  };
  const reporter = new ConditionReporter({
    ...context,
    requester,
    lan: member.lan,
    isCopy: () => certificate?.isCopy === true,
    linkCauseOf,
    datacenterSize: () => member.datacenterSize,
  });
  const gauges = measureConditions(context.conditions, context.metrics);
  const address = watchOwnAddress(context, member.lan);
  const shared = [certificates, gauges, address, () => reporter.stop()];
  if (!(member instanceof Server)) return shared;
  return [
    ...shared,
    reportLeadership(context, member.role),
    watchPoolSizes(context, member),
    startBackups(context, { member, local, dataDirectory }),
    reportFederationHealth({
      ...context,
      report: () => member.use(federationServer).federation.status(),
      local,
    }),
  ];
}
