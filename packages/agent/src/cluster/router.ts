import {
  createFederationRouter,
  type FederationRouter,
  type ReportingPing,
} from '@konsul/federation-router';
import type { AgentContext } from './agent-context.js';

/** A move costs a server a TLS handshake of 10 ms, so these take a sixth of its core at most. */
const MOVES_PER_SECOND = 16;

/**
 * Makes the router of an agent, which chooses the server for each request. A ping tells it whether a
 * server is alive, whether it can serve, and how far it is from its leader.
 */
export function createRouter(context: AgentContext, ping: ReportingPing): FederationRouter {
  const { config, clock, rng, logger, metrics } = context;
  return createFederationRouter({
    localDatacenter: config.datacenter,
    ping,
    // A move also costs a read of every answer that the agent has cached.
    isSticky: true,
    config: { rebalanceConnectionsPerSecond: MOVES_PER_SECOND, rebalanceLoadJitterRatio: 0.5 },
    clock,
    rng,
    logger,
    metrics,
  });
}
