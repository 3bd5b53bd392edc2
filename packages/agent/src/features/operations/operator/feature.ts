import { defineFeature, type Feature } from '../../feature.js';
import {
  operatorRaftConfiguration,
  operatorRaftRemovePeer,
  operatorRaftTransferLeader,
  operatorSegments,
  statusFarServers,
  statusLeader,
  statusPeers,
  statusPing,
  statusReady,
} from './endpoints.js';
import type { OperatorContext } from './raft-routes.js';
import { operatorRaftRoutes } from './raft-routes.js';
import { operatorServer } from './server/operator-server.js';
import { statusRoutes } from './status-routes.js';

/** The API by which operators see and change the Raft group. */
export const operator: Feature<OperatorContext> = defineFeature({
  endpoints: [
    operatorRaftConfiguration,
    operatorRaftRemovePeer,
    operatorRaftTransferLeader,
    operatorSegments,
    statusFarServers,
    statusLeader,
    statusPeers,
    statusPing,
    statusReady,
  ],
  routes: (context) => [...operatorRaftRoutes(context), ...statusRoutes(context)],
  server: operatorServer,
});
