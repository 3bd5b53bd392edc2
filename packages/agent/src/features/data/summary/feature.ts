import { defineFeature, type Feature } from '../../feature.js';
import { statusSummary, summaryInstances, summaryPlaces, summaryServices } from './endpoints.js';
import { summaryServer } from './server/summary-server.js';

/**
 * The service summaries that datacenters exchange, and global names, which find a service in all
 * datacenters.
 */
export const summary: Feature = defineFeature({
  endpoints: [statusSummary, summaryInstances, summaryPlaces, summaryServices],
  server: summaryServer,
});
