import { defineFeature, type Feature } from '../../feature.js';
import { clustersAdmit, clustersList } from './endpoints.js';
import { clusterRoutes } from './routes.js';
import { namesServer } from './server/names-server.js';

/** Lets a datacenter's name mean one cluster at a time (ADR 77). */
export const datacenterNames: Feature = defineFeature({
  endpoints: [clustersList, clustersAdmit],
  routes: clusterRoutes,
  server: namesServer,
});
