import { defineFeature, type Feature } from '../../feature.js';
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
import { requestCommand } from './requests/command.js';
import { federationExecute } from './requests/endpoint.js';
import { markTable } from './requests/execution-mark.js';
import { answerBytesTable } from './requests/stored-results.js';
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
    markTable,
    answerBytesTable,
  ],
  commands: [federationCommand, forgetSetAsideCommand, dateSetAsideCommand, requestCommand],
  endpoints: [
    federationAct,
    federationCall,
    federationExecute,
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
