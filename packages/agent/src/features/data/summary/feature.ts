import { defineFeature, type Feature } from '../../feature.js';
import { summaryInstances, summaryServices } from '../catalog/lookup-endpoints.js';
import { statusSummary, summaryPlaces } from './endpoints.js';
import { summaryServer } from './server/summary-server.js';

/**
 * The service summaries that datacenters exchange, and global names, which find a service in all
 * datacenters.
 */
export const summary: Feature = defineFeature({
  endpoints: [statusSummary, summaryInstances, summaryPlaces, summaryServices],
  server: summaryServer,
});
