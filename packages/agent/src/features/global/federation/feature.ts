import { defineFeature, type Feature } from '../../feature.js';
import { membersHook, removalsHook } from '../../federation-members.js';
import { aclReplication } from './acl-replication.js';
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
import { executionMark, markTable } from './requests/execution-mark.js';
import { answerBytesTable } from './requests/stored-results.js';
import { federationRoutes } from './routes.js';
import { federationServer } from './server/federation-server.js';
import {
  federationRoleTable,
  knownWriteTable,
  roleOf,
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
  commands: (kinds) => [
    federationCommand(kinds),
    forgetSetAsideCommand,
    dateSetAsideCommand,
    requestCommand,
  ],
  endpoints: [
    aclReplication,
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
  globalKinds: [executionMark],
  hooks: [
    membersHook.handle((state) => roleOf(state).record?.members ?? []),
    removalsHook.handle((state) => {
      const { record, removal } = roleOf(state);
      return { others: record?.gone ?? [], isSelfRemoved: removal !== undefined };
    }),
  ],
  routes: federationRoutes,
  server: federationServer,
});
