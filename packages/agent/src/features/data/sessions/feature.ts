import { defineFeature, type Feature } from '../../feature.js';
import { checkFailedHook, nodeDeletedHook } from '../catalog/hooks.js';
import { createSessionCommand, endSessionsCommand } from './commands.js';
import { endSessionsOfCheck, endSessionsOfNode } from './end-sessions.js';
import { sessionApply, sessionGet, sessionList, sessionRenew } from './endpoints.js';
import { endLockDelaysCommand, lockDelayTable } from './lock-delays.js';
import { sessionRoutes } from './routes.js';
import { sessionServer } from './server/session-server.js';
import { sessionTable } from './table.js';

/** Sessions, which hold locks. */
export const sessions: Feature = defineFeature({
  tables: [sessionTable, lockDelayTable],
  commands: [createSessionCommand, endSessionsCommand, endLockDelaysCommand],
  endpoints: [sessionApply, sessionGet, sessionList, sessionRenew],
  hooks: [nodeDeletedHook.handle(endSessionsOfNode), checkFailedHook.handle(endSessionsOfCheck)],
  routes: sessionRoutes,
  server: sessionServer,
});
