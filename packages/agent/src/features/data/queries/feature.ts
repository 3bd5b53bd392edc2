import { defineFeature, type Feature } from '../../feature.js';
import { sessionEndedHook } from '../sessions/end-sessions.js';
import { deleteQueryCommand, endQueriesOfSession, setQueryCommand } from './commands.js';
import {
  queryApply,
  queryExecute,
  queryExplain,
  queryGet,
  queryInstances,
  queryList,
} from './endpoints.js';
import { globalQueries } from './global-queries.js';
import { queryRoutes } from './routes.js';
import { queryServer } from './server/query-server.js';
import { queryTable } from './table.js';

/** Prepared queries: stored queries for instances of services, which clients run by name. */
export const queries: Feature = defineFeature({
  tables: [queryTable],
  commands: [setQueryCommand, deleteQueryCommand],
  endpoints: [queryApply, queryExecute, queryExplain, queryGet, queryInstances, queryList],
  globalKinds: [globalQueries],
  hooks: [sessionEndedHook.handle(endQueriesOfSession, 2)],
  routes: queryRoutes,
  server: queryServer,
});
