import { defineFeature, type Feature } from '../../feature.js';
import type { ExplainContext } from './agent/inquiry.js';
import { explainName, explainRelay, failedNodes, statusCondition } from './endpoints.js';
import { lostServers } from './lost-servers.js';
import { statusMembership } from './membership.js';
import { explainRoutes } from './routes.js';
import { explainServer } from './server/explain-server.js';

/** Diagnoses why a datacenter, a service or a node does not work, and suggests a remedy. */
export const explain: Feature<ExplainContext> = defineFeature({
  endpoints: [
    statusMembership,
    explainName,
    explainRelay,
    failedNodes,
    lostServers,
    statusCondition,
  ],
  routes: explainRoutes,
  server: explainServer,
});
