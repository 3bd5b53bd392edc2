import { defineFeature, type Feature } from '../../feature.js';
import { deleteEntry, setEntry } from './commands.js';
import { configApply, configDelete, configGet, configList } from './endpoints.js';
import { firstEntryWrite, globalEntries } from './global-entries.js';
import { peeringRoutes } from './peering-routes.js';
import { configRoutes } from './routes.js';
import { configServer } from './server/config-server.js';
import { configTable } from './table.js';

/** Config entries: configuration that is stored for all agents. */
export const configEntries: Feature = defineFeature({
  tables: [configTable],
  commands: [setEntry, deleteEntry],
  endpoints: [configGet, configList, configApply, configDelete],
  globalKinds: [globalEntries],
  ownWrites: [firstEntryWrite],
  routes: (context) => [...configRoutes(context), ...peeringRoutes(context)],
  server: configServer,
});
