import { defineFeature, type Feature } from '../../feature.js';
import { globalChangeHook } from '../../global/federation/hooks.js';
import { sessionEndedHook } from '../sessions/end-sessions.js';
import {
  casKvCommand,
  deleteKvCasCommand,
  deleteKvCommand,
  deleteKvTreeCommand,
  reapTombstonesCommand,
  setKvCommand,
} from './commands.js';
import { kvApply, kvGet, kvKeys, kvList } from './endpoints.js';
import { globalKeys } from './global-keys.js';
import { delayLocksAfterFailover, endGlobalLocksCommand } from './global-locks.js';
import { acquireKvCommand, loseLocks, releaseKvCommand } from './locks.js';
import { kvRoutes } from './routes.js';
import { kvServer } from './server/kv-server.js';
import { kvTable, lockTable, tombstoneTable } from './table.js';
import { kvDeleteUnlocked } from './unlocked-endpoint.js';
import { forgetUnlockedCommand, unlockedKeyTable } from './unlocked-keys.js';

/** The key-value store. */
export const kv: Feature = defineFeature({
  tables: [kvTable, tombstoneTable, lockTable, unlockedKeyTable],
  commands: [
    setKvCommand,
    casKvCommand,
    deleteKvCommand,
    deleteKvCasCommand,
    deleteKvTreeCommand,
    reapTombstonesCommand,
    acquireKvCommand,
    releaseKvCommand,
    forgetUnlockedCommand,
    endGlobalLocksCommand,
  ],
  endpoints: [kvApply, kvGet, kvKeys, kvList, kvDeleteUnlocked],
  globalKinds: [globalKeys],
  hooks: [sessionEndedHook.handle(loseLocks, 1), globalChangeHook.handle(delayLocksAfterFailover)],
  routes: kvRoutes,
  server: kvServer,
});
