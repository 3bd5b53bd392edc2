import { defineFeature, type Feature } from '../../feature.js';
import { updateCoordinatesCommand } from './commands.js';
import {
  coordinateDatacenters,
  coordinateListNodes,
  coordinateNode,
  coordinateUpdate,
} from './endpoints.js';
import { coordinateRoutes } from './routes.js';
import { coordinateServer } from './server/coordinate-server.js';

/** Network coordinates, which estimate the round-trip times between nodes and between datacenters. */
export const coordinates: Feature = defineFeature({
  commands: [updateCoordinatesCommand],
  endpoints: [coordinateDatacenters, coordinateListNodes, coordinateNode, coordinateUpdate],
  routes: coordinateRoutes,
  server: coordinateServer,
});
