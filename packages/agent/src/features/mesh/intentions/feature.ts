import { defineFeature, type Feature } from '../../feature.js';
import { intentionAccess } from './access.js';
import { deleteIntention, setIntention } from './commands.js';
import {
  intentionApply,
  intentionCheck,
  intentionEdit,
  intentionList,
  intentionMatch,
} from './endpoints.js';
import { intentionRoutes } from './routes.js';
import { intentionServer } from './server/intention-server.js';

/**
 * Intentions: rules that say which services may connect to which. They are stored as config
 * entries.
 */
export const intentions: Feature = defineFeature({
  commands: [setIntention, deleteIntention],
  endpoints: [
    intentionList,
    intentionMatch,
    intentionCheck,
    intentionAccess,
    intentionApply,
    intentionEdit,
  ],
  routes: intentionRoutes,
  server: intentionServer,
});
