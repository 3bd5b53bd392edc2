import { defineFeature, type Feature } from '../../feature.js';
import type { AgentRouteContext } from '../agent/local-agent.js';
import { statusOpinion } from '../autopilot/opinion.js';
import { clusterRoutes } from './cluster-routes.js';
import { consoleRoutes } from './console-routes.js';
import { uiCauses, uiChanges, uiInstances, uiServices } from './endpoints.js';
import { federationRoutes } from './federation-routes.js';
import { uiInstanceSearch } from './instance-search.js';
import { uiKeys } from './key-search.js';
import { listRoutes } from './list-routes.js';
import { uiNode, uiNodes } from './nodes.js';
import { uiOpinions } from './opinions.js';
import { pageRoutes } from './page-routes.js';
import { uiServer } from './server/ui-server.js';
import { uiService } from './service-detail.js';
import { uiSummedServices } from './summed-services.js';

/** The web interface: its pages, and the compact API responses that they use. */
export const ui: Feature<AgentRouteContext> = defineFeature<AgentRouteContext>({
  endpoints: [
    uiServices,
    uiSummedServices,
    uiService,
    uiInstances,
    uiInstanceSearch,
    uiNodes,
    uiNode,
    uiKeys,
    uiCauses,
    uiChanges,
    statusOpinion,
    uiOpinions,
  ],
  server: uiServer,
  pages: pageRoutes,
  routes: (context) => [
    ...clusterRoutes(context),
    ...consoleRoutes(context),
    ...federationRoutes(context),
    ...listRoutes(context),
  ],
});
