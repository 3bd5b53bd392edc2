import { defineFeature, type Feature } from '../../feature.js';
import { operatorUsage } from './endpoints.js';
import { usageRoutes } from './routes.js';

/** The number of objects in the catalogue, for operators. */
export const usage: Feature = defineFeature({
  endpoints: [operatorUsage],
  routes: usageRoutes,
});
