import { defineFeature, type Feature } from '../../feature.js';
import { healthConnectNodes } from '../catalog/mesh-endpoints.js';
import { healthCheckOutputs } from './check-outputs.js';
import {
  healthChecksInState,
  healthNodeChecks,
  healthServiceChecks,
  healthServiceNodes,
} from './endpoints.js';
import { healthNodeReport } from './node-report.js';
import { healthRoutes } from './routes.js';
import { healthServer } from './server/health-server.js';

/** The health of services and nodes. */
export const health: Feature = defineFeature({
  endpoints: [
    healthCheckOutputs,
    healthChecksInState,
    healthConnectNodes,
    healthNodeChecks,
    healthNodeReport,
    healthServiceChecks,
    healthServiceNodes,
  ],
  routes: healthRoutes,
  server: healthServer,
});
