import { defineFeature, type Feature } from '../../feature.js';
import { keyringOperate } from './endpoints.js';
import { keyringRoutes } from './routes.js';
import { keyringServer } from './server/keyring-server.js';

/** The keys that encrypt gossip. */
export const keyring: Feature = defineFeature({
  endpoints: [keyringOperate],
  routes: keyringRoutes,
  server: keyringServer,
});
