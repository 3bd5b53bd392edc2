import { defineFeature, type Feature } from '../../feature.js';
import { consulLinkServer } from './server/link-server.js';

/** Links to datacenters that still run Consul: reads of their data, and a mirror of ours. */
export const consulLinks: Feature = defineFeature({ server: consulLinkServer });
