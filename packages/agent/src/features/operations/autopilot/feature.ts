import { defineFeature, type Feature } from '../../feature.js';
import { autopilotApply, autopilotSettings, autopilotState } from './endpoints.js';
import { autopilotRoutes } from './routes.js';
import { autopilotServer } from './server/autopilot-server.js';
import { autopilotTable, configureAutopilot } from './settings.js';

/** Autopilot: watches the health of the servers, gives new ones a vote and removes dead ones. */
export const autopilot: Feature = defineFeature({
  tables: [autopilotTable],
  commands: [configureAutopilot],
  endpoints: [autopilotState, autopilotSettings, autopilotApply],
  routes: autopilotRoutes,
  server: autopilotServer,
});
