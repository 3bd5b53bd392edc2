import { defineFeature, type Feature } from '../../feature.js';
import { globalChangeHook } from '../../global/federation/hooks.js';
import { federationRevoke } from './endpoints.js';
import { revocationServer } from './server/revocation-server.js';
import { noteSourceVersions } from './sources.js';
import { sourceVersionTable } from './table.js';

/** Keeps revoked rights revoked when a promotion has lost the writes that revoked them. */
export const revocations: Feature = defineFeature({
  tables: [sourceVersionTable],
  endpoints: [federationRevoke],
  hooks: [globalChangeHook.handle(noteSourceVersions, 1)],
  server: revocationServer,
});
