import { defineFeature, type Feature } from '../../feature.js';
import { eventFire } from './endpoints.js';
import type { EventContext } from './routes.js';
import { eventRoutes } from './routes.js';
import { eventServer } from './server/event-server.js';

/** Events that users send to all agents of a datacenter by gossip. */
export const events: Feature<EventContext> = defineFeature({
  endpoints: [eventFire],
  routes: eventRoutes,
  server: eventServer,
});
