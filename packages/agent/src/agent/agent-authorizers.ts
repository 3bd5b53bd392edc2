import type { AgentContext } from '../cluster/agent-context.js';
import type { Client } from '../cluster/client.js';
import { Server } from '../cluster/server.js';
import { withRecovery } from '../control/agent-recovery.js';
import { awaitingSetup, awaitSetup } from '../control/await-access-setup.js';
import { RemoteAuthorizer } from '../control/remote-authorizer.js';
import { aclAuthorizer, isAwaitingTokens } from '../features/access/acl/authorizer.js';
import { knownRules } from '../features/access/acl/caller-rules.js';
import { rightsTtlMs } from '../features/access/acl/known-tokens.js';
import { tokenArrivals } from '../features/access/acl/server/token-arrivals.js';
import { changeFollower } from '../features/access/acl/server/token-changes/change-follower.js';
import { withServerServices } from '../features/data/catalog/server-services.js';
import { federationServer } from '../features/global/federation/server/federation-server.js';
import { withMachineRights } from '../features/operations/machines/rights.js';
import { isSameSecret } from '../kit/same-secret.js';
import { type AgentAuthorizer, type Authorizer, openAuthorizer } from '../request/authorizer.js';
import type { Requester } from '../request/requester.js';

/**
 * Makes the object that decides what callers may do on an agent. A server decides by its own state;
 * a client asks the servers.
 */
export function createAgentAuthorizer(
  context: AgentContext,
  { member, requester }: { readonly member: Server | Client; readonly requester: Requester },
): AgentAuthorizer {
  const { config } = context;
  if (config.acl.isEnabled !== true) return openAuthorizer;
  const authorizer =
    member instanceof Server
      ? awaitingSetup(serverAuthorizer(context, member))
      : remoteAuthorizer(context, requester);
  return withRecovery(authorizer, {
    nodeName: config.nodeName,
    token: () => config.acl.tokens.agentRecovery ?? '',
  });
}

function remoteAuthorizer(
  { config, clock, logger, metrics }: AgentContext,
  requester: Requester,
): AgentAuthorizer {
  const { datacenter, primaryDatacenter } = config;
  return new RemoteAuthorizer({
    requester,
    datacenter,
    primaryDatacenter,
    settings: () => {
      const { downPolicy, defaultPolicy } = config.acl;
      return { downPolicy, defaultPolicy, ttlMs: rightsTtlMs(config.acl) };
    },
    clock,
    logger,
    metrics,
  });
}

/**
 * Creates a server's authorizer, which decides what callers may do based on the replicated state.
 */
export function serverAuthorizer(
  { config, clock, metrics, heapLimitBytes = 0 }: AgentContext,
  server: Server,
): Authorizer {
  const { acl, datacenter } = config;
  if (acl.isEnabled !== true) return openAuthorizer;
  knownRules.growTo(heapLimitBytes);
  const primary = config.settings.primaryDatacenter?.toLowerCase() || datacenter;
  const blocker = (): string | undefined => server.use(federationServer).federation.blocker;
  const isUnderWay = (): boolean =>
    isAwaitingTokens(server.role.state, datacenter) &&
    server.role.isLeaderKnown &&
    blocker() === undefined;
  const setup = { clock, holdTimeoutMs: config.performance.rpcHoldTimeoutMs, isUnderWay };
  const follower = server.use(changeFollower);
  const authorizer = aclAuthorizer({
    datacenter,
    isSetupSecret: (secret) =>
      primary !== datacenter && isSameSecret(secret, acl.tokens.initialManagement ?? ''),
    defaultPolicy: acl.defaultPolicy,
    isListingGuarded: acl.enableKeyListPolicy,
    state: () => server.role.state,
    viewFor: (state, secretId) => follower.viewFor(state, secretId),
    wallMs: () => clock.wallMs(),
    blocker,
  });
  const arrivals = server.use(tokenArrivals);
  return {
    ...authorizer,
    awaitSetup: (error) => awaitSetup(error, setup),
    awaitToken: (secretId) => arrivals.awaitToken(secretId),
    permissionsOf(secretId) {
      const startedAtMs = clock.nowMs();
      const may = authorizer.permissionsOf(secretId);
      metrics.sample('acl.ResolveToken', clock.nowMs() - startedAtMs);
      const inFile = config.security?.services ?? [];
      const { state } = server.role;
      return withMachineRights(withServerServices(may, state), { state, inFile });
    },
  };
}
