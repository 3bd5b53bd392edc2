import { defineFeature, type Feature } from '../../feature.js';
import type { SidecarContext } from './agent/own-sidecars.js';
import { sidecarsList, sidecarsReport } from './endpoints.js';
import { sidecarRoutes } from './routes.js';
import { sidecarServer } from './server/sidecar-server.js';

/** Shows the state that each sidecar proxy has at its agent, at every agent. */
export const sidecars: Feature<SidecarContext> = defineFeature({
  endpoints: [sidecarsList, sidecarsReport],
  routes: sidecarRoutes,
  server: sidecarServer,
});
