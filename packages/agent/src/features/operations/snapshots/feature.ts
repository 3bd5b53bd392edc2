import { defineFeature, type Feature } from '../../feature.js';
import { snapshotCheck, snapshotRestore, snapshotSave } from './endpoints.js';
import { snapshotRoutes } from './routes.js';
import { snapshotServer } from './server/snapshot-server.js';

/** Backups of the replicated state. */
export const snapshots: Feature = defineFeature({
  endpoints: [snapshotCheck, snapshotRestore, snapshotSave],
  routes: snapshotRoutes,
  server: snapshotServer,
});
