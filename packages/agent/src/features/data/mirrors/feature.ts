import { defineFeature, type Feature } from '../../feature.js';
import { keyGuardHook } from '../kv/write-guard.js';
import {
  acceptSource,
  commitCopy,
  confirmCopies,
  createAdoptingMirror,
  createMirror,
  deleteMirror,
  updateMirror,
} from './commands.js';
import {
  mirrorAccept,
  mirrorAdopt,
  mirrorCreate,
  mirrorDelete,
  mirrorList,
  mirrorUpdate,
} from './endpoints.js';
import { guardCopies } from './ownership.js';
import { mirrorRoutes } from './routes.js';
import { mirrorServer } from './server/mirror-server.js';
import { kvChanges } from './server/source.js';
import { adoptingTable, copyTable, mirrorTable } from './table.js';

/** Read-only copies of other datacenters' keys, which the leader keeps up to date (ADR 80). */
export const mirrors: Feature = defineFeature({
  tables: [mirrorTable, copyTable, adoptingTable],
  commands: [
    createMirror,
    createAdoptingMirror,
    updateMirror,
    deleteMirror,
    acceptSource,
    commitCopy,
    confirmCopies,
  ],
  endpoints: [
    kvChanges,
    mirrorList,
    mirrorCreate,
    mirrorAdopt,
    mirrorUpdate,
    mirrorAccept,
    mirrorDelete,
  ],
  hooks: [keyGuardHook.handle(guardCopies)],
  routes: mirrorRoutes,
  server: mirrorServer,
});
