import { defineFeature, type Feature } from '../../feature.js';
import { globalChangeHook } from '../../global/federation/hooks.js';
import { rolloutHook } from '../../global/federation/requests/rollout-hook.js';
import { deferredWritesHook } from '../global-bounds/usage.js';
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
import { globalRolloutPrefixes, globalRollouts } from './global-rollouts.js';
import { rolloutQuota } from './quota.js';
import { rolloutRoutes } from './routes.js';
import { rolloutServer } from './server/rollout-server.js';
import { afterChange } from './staging.js';
import { localStatusTable, prefixTable, rolloutTable } from './table.js';
import { writeRules } from './write-rules.js';

/**
 * Rollouts: changes to global data that reach the datacenters in waves, and are reverted if they
 * make services unhealthy.
 */
export const rollouts: Feature = defineFeature({
  tables: [rolloutTable, localStatusTable, prefixTable],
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
  globalKinds: [globalRollouts, globalRolloutPrefixes],
  hooks: [
    rolloutHook.handle(writeRules),
    globalChangeHook.handle(afterChange, 2),
    deferredWritesHook.handle(rolloutQuota),
  ],
  routes: rolloutRoutes,
  server: rolloutServer,
});
