import { defineFeature, type Feature } from '../../feature.js';
import {
  casKvCommand,
  deleteKvCasCommand,
  deleteKvCommand,
  deleteKvTreeCommand,
  reapTombstonesCommand,
  setKvCommand,
} from './commands.js';
import { kvApply, kvGet, kvKeys, kvList } from './endpoints.js';
import { acquireKvCommand, endLockDelaysCommand, releaseKvCommand } from './locks.js';
import { kvRoutes } from './routes.js';
import { kvServer } from './server/kv-server.js';
import { kvTable, lockDelayTable, lockTable, tombstoneTable } from './table.js';
import { kvDeleteUnlocked } from './unlocked-endpoint.js';
import { forgetUnlockedCommand, unlockedKeyTable } from './unlocked-keys.js';

/** The key-value store. */
export const kv: Feature = defineFeature({
  tables: [kvTable, tombstoneTable, lockTable, lockDelayTable, unlockedKeyTable],
  commands: [
    setKvCommand,
    casKvCommand,
    deleteKvCommand,
    deleteKvCasCommand,
    deleteKvTreeCommand,
    reapTombstonesCommand,
    acquireKvCommand,
    releaseKvCommand,
    endLockDelaysCommand,
    forgetUnlockedCommand,
  ],
  endpoints: [kvApply, kvGet, kvKeys, kvList, kvDeleteUnlocked],
  routes: kvRoutes,
  server: kvServer,
});
