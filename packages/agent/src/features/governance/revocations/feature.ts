import { defineFeature, type Feature } from '../../feature.js';
import { federationRevoke } from './endpoints.js';
import { revocationServer } from './server/revocation-server.js';
import { sourceVersionTable } from './table.js';

/** Keeps revoked rights revoked when a promotion has lost the writes that revoked them. */
export const revocations: Feature = defineFeature({
  tables: [sourceVersionTable],
  endpoints: [federationRevoke],
  server: revocationServer,
});
