import { defineFeature, type Feature } from '../../feature.js';
import { operatorLoad, operatorTop } from './endpoints.js';
import { loadRoutes } from './routes.js';
import { loadServer } from './server/load-server.js';

/** Shows operators how busy the servers are, and which callers and endpoints cost most. */
export const load: Feature = defineFeature({
  endpoints: [operatorLoad, operatorTop],
  routes: loadRoutes,
  server: loadServer,
});
