import { defineFeature, type Feature } from '../../feature.js';
import { catalogAddressOwner } from './address-owner.js';
import { awaitedNodeTable, endWaitsCommand } from './awaited-nodes.js';
import { deregisterCommand, registerCommand } from './commands.js';
import { coordinateTable } from './coordinates.js';
import {
  catalogDatacenters,
  catalogDeregister,
  catalogFilterServices,
  catalogListNodes,
  catalogListServices,
  catalogNodeServices,
  catalogRegister,
  catalogServiceNodes,
  internalNodeDump,
} from './endpoints.js';
import { catalogConnectNodes } from './mesh-endpoints.js';
import { catalogRoutes } from './routes.js';
import { catalogServer } from './server/catalog-server.js';
import { checkTable, nodeTable, serviceIndexTable, serviceTable } from './table.js';

/** Nodes with their coordinates, services and checks. */
export const catalog: Feature = defineFeature({
  tables: [
    nodeTable,
    serviceTable,
    serviceIndexTable,
    checkTable,
    coordinateTable,
    awaitedNodeTable,
  ],
  commands: [registerCommand, deregisterCommand, endWaitsCommand],
  endpoints: [
    catalogAddressOwner,
    catalogConnectNodes,
    catalogDatacenters,
    catalogDeregister,
    catalogFilterServices,
    catalogListNodes,
    catalogListServices,
    catalogNodeServices,
    catalogRegister,
    catalogServiceNodes,
    internalNodeDump,
  ],
  routes: catalogRoutes,
  server: catalogServer,
});
