import { defineFeature, type Feature } from '../../feature.js';
import { regionWrite } from '../../mesh/config-entries/region-entry.js';
import { residencyHook, watchRegionsHook } from '../../residency.js';
import { borderOf } from './border.js';
import { pinRegion } from './commands.js';
import { regionApply, regionCheck, regionExit, regionList, regionPin } from './endpoints.js';
import { forbiddenPlaces } from './forbidden-places.js';
import { regionRoutes } from './routes.js';
import { regionServer } from './server/region-server.js';
import { pinTable, watchRegions } from './table.js';

/** Regions: keys and services that stay among some datacenters. */
export const regions: Feature = defineFeature({
  tables: [pinTable],
  commands: [pinRegion],
  endpoints: [
    regionWrite,
    regionApply,
    regionCheck,
    regionPin,
    regionList,
    regionExit,
    forbiddenPlaces,
  ],
  hooks: [residencyHook.handle(borderOf), watchRegionsHook.handle(watchRegions)],
  routes: regionRoutes,
  server: regionServer,
});
