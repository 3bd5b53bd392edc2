import { defineFeature, type Feature } from '../../feature.js';
import { historyGet, historyUndo } from './endpoints.js';
import { globalChanges, globalHistoryHead } from './global-kinds.js';
import { historyRoutes } from './routes.js';
import { historyServer } from './server/history-server.js';
import { changeTable, headTable, historySizeTable } from './table.js';

/** Keeps the recent values of each global entry, and lets users restore them. */
export const globalHistory: Feature = defineFeature({
  tables: [changeTable, headTable, historySizeTable],
  endpoints: [historyGet, historyUndo],
  globalKinds: [globalChanges, globalHistoryHead],
  routes: historyRoutes,
  server: historyServer,
});
