import { defineFeature, type Feature } from '../../feature.js';
import { agentCheckRoutes } from './checks-routes.js';
import { agentClusterRoutes } from './cluster-routes.js';
import { agentHealthRoutes } from './health-routes.js';
import type { AgentRouteContext } from './local-agent.js';
import { agentServiceRoutes } from './services-routes.js';
import { agentTelemetryRoutes } from './telemetry-routes.js';
import { agentTokenRoutes } from './token-routes.js';

/**
 * Routes that an agent answers without the servers: its services and checks, its gossip pools, its
 * own settings.
 */
export const agent: Feature<AgentRouteContext> = defineFeature({
  routes: (context) => [
    ...agentCheckRoutes(context),
    ...agentClusterRoutes(context),
    ...agentHealthRoutes(context),
    ...agentServiceRoutes(context),
    ...agentTelemetryRoutes(context),
    ...agentTokenRoutes(context),
  ],
});
