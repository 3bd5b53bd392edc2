import { anonymousRightsHook } from '../../data/summary/hooks.js';
import { defineFeature, type Feature } from '../../feature.js';
import { accessorHook, localAccessorHook } from '../../global/federation/hooks.js';
import { aclAuthorizer } from './authorizer.js';
import { bootstrapAcl, ensureBuiltIns, noteBootstrap } from './bootstrap-commands.js';
import { policyCas, roleCas, tokenCas } from './conditional-updates.js';
import {
  aclBootstrap,
  policyGet,
  policyList,
  roleGet,
  roleList,
  tokenGet,
  tokenList,
  tokenSelf,
} from './endpoints.js';
import { aclAuthorize, tokenExpansion } from './expansion.js';
import { globalPolicies, globalRoles, globalTokens } from './global-acl.js';
import { importPolicy, importRole, importToken } from './import-commands.js';
import { tokensOf } from './lookup.js';
import { bootstrapWrite, builtInsWrite, reapingWrite } from './own-writes.js';
import { createPolicy, deletePolicy, updatePolicy } from './policy-commands.js';
import { remoteRights } from './remote-rights.js';
import { createRole, deleteRole, updateRole } from './role-commands.js';
import { aclRoutes } from './routes.js';
import { aclServer } from './server/acl-server.js';
import { bootstrapTable, policyTable, roleTable, tokenTable } from './table.js';
import { tokenChanges, waitingChanges } from './token-changes.js';
import { createToken, deleteToken, reapTokens, updateToken } from './token-commands.js';
import { tokenRights } from './token-rights.js';
import {
  policyCreate,
  policyDelete,
  policyImport,
  policyUpdate,
  roleCreate,
  roleDelete,
  roleImport,
  roleUpdate,
  tokenCreate,
  tokenDelete,
  tokenImport,
  tokenUpdate,
} from './write-endpoints.js';

/** Access control. */
export const acl: Feature = defineFeature({
  tables: [policyTable, roleTable, tokenTable, bootstrapTable],
  commands: [
    createPolicy,
    updatePolicy,
    deletePolicy,
    createRole,
    updateRole,
    deleteRole,
    createToken,
    updateToken,
    deleteToken,
    reapTokens,
    ensureBuiltIns,
    bootstrapAcl,
    noteBootstrap,
    importPolicy,
    importRole,
    importToken,
  ],
  endpoints: [
    policyGet,
    policyList,
    policyCreate,
    policyUpdate,
    policyDelete,
    roleGet,
    roleList,
    roleCreate,
    roleUpdate,
    roleDelete,
    tokenGet,
    tokenSelf,
    tokenExpansion,
    tokenRights,
    remoteRights,
    tokenChanges,
    waitingChanges,
    tokenList,
    tokenCreate,
    tokenUpdate,
    tokenDelete,
    aclBootstrap,
    aclAuthorize,
    policyImport,
    roleImport,
    tokenImport,
    policyCas,
    roleCas,
    tokenCas,
  ],
  globalKinds: [globalPolicies, globalRoles, globalTokens],
  ownWrites: [bootstrapWrite, builtInsWrite, reapingWrite],
  hooks: [
    anonymousRightsHook.handle((state, settings) =>
      aclAuthorizer({ ...settings, state: () => state }).permissionsOf(''),
    ),
    accessorHook.handle((state, secret) => tokensOf(state).bySecret(secret)?.accessorId),
    localAccessorHook.handle((state, secret) => {
      const token = tokensOf(state).bySecret(secret);
      return token?.isLocal === true ? token.accessorId : undefined;
    }),
  ],
  routes: aclRoutes,
  server: aclServer,
});
