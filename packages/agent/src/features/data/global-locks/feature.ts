import { defineFeature, type Feature } from '../../feature.js';
import { globalChangeHook } from '../../global/federation/hooks.js';
import { globalLockTable } from '../kv/global-lock-table.js';
import { globalLockApply, globalLockDecide } from './endpoints.js';
import { lastToken, lastTokenTable, globalLocks as lockKind } from './kinds.js';
import { endLocksOutsideFederation } from './leaving.js';
import { globalLockRoutes } from './routes.js';
import { globalLockServer } from './server/global-lock-server.js';

/** Locks that have one holder in the whole federation, wherever the primary is. */
export const globalLocks: Feature = defineFeature({
  tables: [globalLockTable, lastTokenTable],
  endpoints: [globalLockApply, globalLockDecide],
  globalKinds: [lockKind, lastToken],
  hooks: [globalChangeHook.handle(endLocksOutsideFederation, 3)],
  routes: globalLockRoutes,
  server: globalLockServer,
});
