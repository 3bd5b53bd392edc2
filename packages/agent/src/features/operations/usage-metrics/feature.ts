import { defineFeature, type Feature } from '../../feature.js';
import { usageMetricsServer } from './server/usage-metrics-server.js';

/** Gauges of the numbers of members, nodes, services, keys and config entries. */
export const usageMetrics: Feature = defineFeature({ server: usageMetricsServer });
