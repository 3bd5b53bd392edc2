import { defineFeature, type Feature } from '../../feature.js';
import { reachList } from './endpoints.js';
import { reachRoutes } from './routes.js';
import { reachServer } from './server/reach-server.js';

/** Routes to other datacenters, direct or relayed through further datacenters. */
export const reach: Feature = defineFeature({
  endpoints: [reachList],
  routes: reachRoutes,
  server: reachServer,
});
