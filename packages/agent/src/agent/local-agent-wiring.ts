import type { FederationRouter } from '@konsul/federation-router';
import type { Serf } from '@konsul/serf';
import type { AgentContext } from '../cluster/agent-context.js';
import type { Client } from '../cluster/client.js';
import { LAN_AREA_ID } from '../cluster/gossip/pools.js';
import { Server } from '../cluster/server.js';
import { createAgentControl } from '../control/agent-control.js';
import type { PersistedTokens } from '../control/agent-tokens.js';
import { takeEvents } from '../control/event-intake.js';
import type { LiveConfig } from '../control/live-config.js';
import { rightsSource } from '../features/access/acl/agent/rights-watch.js';
import type { ServedLeaves } from '../features/mesh/authority/leaves/served-leaves.js';
import type { AgentControl, LocalAgent } from '../features/operations/agent/local-agent.js';
import { RecentEvents } from '../features/operations/events/recent-events.js';
import type { Prober } from '../features/operations/explain/server/prober.js';
import { createRecovery } from '../features/operations/operator/server/server-recovery.js';
import type { OwnSidecars } from '../features/operations/sidecars/agent/own-sidecars.js';
import type { LocalServicesRuntime } from '../machine/local-services-options.js';
import { createSyncedServices } from '../machine/synced-services.js';
import type { AgentAuthorizer } from '../request/authorizer.js';
import type { Requester } from '../request/requester.js';
import { createDnsTrial } from '../surfaces/dns/dns-trial.js';
import type { Telemetry } from '../telemetry/start-telemetry.js';
import type { ReloadOptions, RunOptions } from './agent-options.js';

/** The parts of an agent that its HTTP API shows and controls. */
export interface LocalAgentParts extends Pick<AgentControl, 'leave'> {
  readonly member: Server | Client;
  readonly router: FederationRouter;
  readonly local: LocalServicesRuntime;
  readonly requester: Requester;
  readonly authorizer: AgentAuthorizer;
  readonly servedLeaves: ServedLeaves;
  readonly prober: Prober;
  readonly sidecars: OwnSidecars;
  readonly enrolmentRefusal: () => string | undefined;
  readonly reload: (options: ReloadOptions) => Promise<readonly string[]>;
}

/** Objects that the agent needs, but that its gossip pools do not. */
export interface AgentInsides extends RunOptions {
  readonly live: LiveConfig;
  readonly tokens: PersistedTokens;
  readonly telemetry: Telemetry;
}

/** Assembles the operations and data of this agent that the HTTP API offers. */
export function createLocalAgent(
  context: AgentContext,
  insides: AgentInsides,
  parts: LocalAgentParts,
): LocalAgent {
  const { config, logger } = context;
  const { member, local, requester, servedLeaves, prober } = parts;
  const { tokens } = insides;
  tokens.onChanged((name) => {
    if (name === 'agent' || name === 'default') local.tokensChanged();
  });
  const services = createSyncedServices(local);
  const events = new RecentEvents();
  takeEvents(member.lan, { ...config, services, events, logger });
  return {
    services,
    control: createControl(context, insides, parts),
    events,
    authorizer: parts.authorizer,
    tokens,
    servedLeaves,
    prober,
    sidecars: parts.sidecars,
    enrolmentRefusal: parts.enrolmentRefusal,
    conditions: context.conditions,
    rights:
      config.acl.isEnabled === true
        ? rightsSource({ requester, clock: context.clock, datacenter: config.datacenter })
        : undefined,
    dns: createDnsTrial(context, requester),
  };
}

function createControl(
  context: AgentContext,
  insides: AgentInsides,
  { member, router, local, leave, reload }: LocalAgentParts,
): AgentControl {
  const { config, nodeId, keyrings, clock, logger } = context;
  const server = member instanceof Server ? member : undefined;
  return createAgentControl({
    config,
    nodeId,
    clock,
    lan: member.lan,
    wan: server?.wan,
    segments: server?.segments ?? new Map<string, Serf>(),
    stats: {
      lan: member.lan,
      wan: server?.wan,
      raft: server?.group.raft,
      serviceCount: () => local.services().size,
      isGossipEncrypted: keyrings.lan.keyring !== undefined,
      checkTypes: () => [...local.checks().values()].map(({ type }) => type),
      knownDatacenters: () => router.datacentersByDistance().length,
      knownServers: () => router.servers(LAN_AREA_ID, config.datacenter).length,
    },
    metrics: insides.telemetry.metrics,
    logs: insides.logger.buffer,
    logger,
    leave,
    reload,
    recovery: server && createRecovery(server, context, insides),
  });
}
