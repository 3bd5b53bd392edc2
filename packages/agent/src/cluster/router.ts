import {
  createFederationRouter,
  type FederationRouter,
  type RouterServer,
} from '@konsul/federation-router';
import type { AgentContext } from './agent-context.js';

/**
 * Makes the router of an agent, which chooses the server for each request. It regards a server as
 * alive if the server answers a ping.
 */
export function createRouter(
  context: AgentContext,
  ping: (server: RouterServer) => Promise<boolean>,
): FederationRouter {
  const { config, clock, rng, logger, metrics } = context;
  return createFederationRouter({
    localDatacenter: config.datacenter,
    ping,
    clock,
    rng,
    logger,
    metrics,
  });
}
