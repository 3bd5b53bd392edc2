import { defineFeature, type Feature } from '../../feature.js';
import { healthConnectNodes } from '../catalog/mesh-endpoints.js';
import {
  healthChecksInState,
  healthNodeChecks,
  healthServiceChecks,
  healthServiceNodes,
} from './endpoints.js';
import { healthRoutes } from './routes.js';

/** The health of services and nodes. */
export const health: Feature = defineFeature({
  endpoints: [
    healthChecksInState,
    healthConnectNodes,
    healthNodeChecks,
    healthServiceChecks,
    healthServiceNodes,
  ],
  routes: healthRoutes,
});
