import { defineFeature, type Feature } from '../../feature.js';
import { conditionsList, conditionsRefusing, conditionsReport } from './endpoints.js';
import { conditionServer } from './server/condition-server.js';

/** Brings the conditions of all agents of a datacenter to its leader. */
export const conditions: Feature = defineFeature({
  endpoints: [conditionsList, conditionsRefusing, conditionsReport],
  server: conditionServer,
});
