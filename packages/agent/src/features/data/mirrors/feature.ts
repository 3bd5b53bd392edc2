import { defineFeature, type Feature } from '../../feature.js';
import { keyGuardHook } from '../kv/write-guard.js';
import {
  acceptSource,
  commitCopy,
  confirmCopies,
  createMirror,
  deleteMirror,
  updateMirror,
} from './commands.js';
import { mirrorAccept, mirrorCreate, mirrorDelete, mirrorList, mirrorUpdate } from './endpoints.js';
import { guardCopies } from './ownership.js';
import { mirrorRoutes } from './routes.js';
import { mirrorServer } from './server/mirror-server.js';
import { kvChanges } from './server/source.js';
import { copyTable, mirrorTable } from './table.js';

/** Read-only copies of other datacenters' keys, which the leader keeps up to date (ADR 80). */
export const mirrors: Feature = defineFeature({
  tables: [mirrorTable, copyTable],
  commands: [createMirror, updateMirror, deleteMirror, acceptSource, commitCopy, confirmCopies],
  endpoints: [kvChanges, mirrorList, mirrorCreate, mirrorUpdate, mirrorAccept, mirrorDelete],
  hooks: [keyGuardHook.handle(guardCopies)],
  routes: mirrorRoutes,
  server: mirrorServer,
});
