import { defineFeature, type Feature } from '../../feature.js';
import { tenantServer } from './server/tenant-server.js';

/** The rules for datacenters that are linked with this one, but not trusted (ADR 55). */
export const tenants: Feature = defineFeature({ server: tenantServer });
