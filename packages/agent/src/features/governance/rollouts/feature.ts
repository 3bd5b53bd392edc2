import { defineFeature, type Feature } from '../../feature.js';
import { takeBackCommand } from './commands.js';
import {
  rolloutGet,
  rolloutList,
  rolloutOverview,
  rolloutPrefixApply,
  rolloutPrefixList,
  rolloutReport,
  rolloutStart,
  rolloutSteer,
  rolloutSurvey,
} from './endpoints.js';
import { rolloutRoutes } from './routes.js';
import { rolloutServer } from './server/rollout-server.js';
import { prefixTable, rolloutTable, standingTable } from './table.js';

/**
 * Rollouts: changes to global data that reach the datacenters in waves, and are reverted if they
 * make services unhealthy.
 */
export const rollouts: Feature = defineFeature({
  tables: [rolloutTable, standingTable, prefixTable],
  commands: [takeBackCommand],
  endpoints: [
    rolloutGet,
    rolloutList,
    rolloutOverview,
    rolloutPrefixApply,
    rolloutPrefixList,
    rolloutReport,
    rolloutStart,
    rolloutSteer,
    rolloutSurvey,
  ],
  routes: rolloutRoutes,
  server: rolloutServer,
});
