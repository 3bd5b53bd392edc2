import { defineFeature, type Feature } from '../feature.js';
import { dateSetAsideCommand, federationCommand, forgetSetAsideCommand } from './commands.js';
import {
  federationAct,
  federationCall,
  federationForget,
  federationPreview,
  federationSetAside,
  federationStatus,
  federationTrial,
  federationWrite,
  federationWriteBack,
} from './endpoints.js';
import { federationRoutes } from './routes.js';
import { federationServer } from './server/federation-server.js';
import {
  federationRoleTable,
  knownWriteTable,
  setAsideTable,
  stagedTable,
  unreadTable,
  versionTable,
} from './table.js';

/** Data that is the same in every datacenter, and the choice of the datacenter that writes it. */
export const federation: Feature = defineFeature({
  tables: [
    federationRoleTable,
    versionTable,
    setAsideTable,
    knownWriteTable,
    unreadTable,
    stagedTable,
  ],
  commands: [federationCommand, forgetSetAsideCommand, dateSetAsideCommand],
  endpoints: [
    federationAct,
    federationCall,
    federationForget,
    federationPreview,
    federationSetAside,
    federationStatus,
    federationTrial,
    federationWrite,
    federationWriteBack,
  ],
  routes: federationRoutes,
  server: federationServer,
});
