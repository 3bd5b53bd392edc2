import { defineFeature, type Feature } from '../../feature.js';
import { createSessionCommand, endSessionsCommand } from './commands.js';
import { sessionApply, sessionGet, sessionList, sessionRenew } from './endpoints.js';
import { sessionRoutes } from './routes.js';
import { sessionServer } from './server/session-server.js';
import { sessionTable } from './table.js';

/** Sessions, which hold locks. */
export const sessions: Feature = defineFeature({
  tables: [sessionTable],
  commands: [createSessionCommand, endSessionsCommand],
  endpoints: [sessionApply, sessionGet, sessionList, sessionRenew],
  routes: sessionRoutes,
  server: sessionServer,
});
