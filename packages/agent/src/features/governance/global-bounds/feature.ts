import { defineFeature, type Feature } from '../../feature.js';
import { globalUsage } from './endpoints.js';
import { boundsRoutes } from './routes.js';
import { boundsServer } from './server/bounds-server.js';

/** The quota for global data, and the limit on the writes of each token. */
export const globalBounds: Feature = defineFeature({
  endpoints: [globalUsage],
  routes: boundsRoutes,
  server: boundsServer,
});
