import { itemKinds } from '@konsul/replicator/core';
import type { GlobalKind } from '../../global/federation/global-kind.js';
import { recordKind } from '../../global/federation/record-kind.js';
import { checkDuplicates } from '../../global/federation/unique-names.js';
import { anonymousToken, builtInPolicies, HIDDEN } from './built-in.js';
import { noteManager } from './managers.js';
import type { AclPolicy, AclRole, AclToken, TokenDefinition } from './model.js';
import {
  GLOBAL_POLICIES,
  GLOBAL_ROLES,
  GLOBAL_TOKENS,
  globalTokenKey,
  policyDefinitionCodec,
  policyKey,
  policyTable,
  roleDefinitionCodec,
  roleTable,
  tokenDefinitionCodec,
  tokenTable,
} from './table.js';

/** Policies, which are the same in all datacenters. */
export const globalPolicies: GlobalKind<AclPolicy> = {
  ...recordKind({
    number: itemKinds.aclPolicy,
    format: 2,
    prefix: GLOBAL_POLICIES,
    table: policyTable,
    content: policyDefinitionCodec,
    view: (policy) => policy,
  }),
  commonKeys: builtInPolicies.map(({ id }) => policyKey(id)),
  // Covers roles and tokens, too.
  objectionToWrite: checkDuplicates,
};

/** Roles, which are the same in all datacenters. */
export const globalRoles: GlobalKind<AclRole> = recordKind({
  number: itemKinds.aclRole,
  format: 2,
  prefix: GLOBAL_ROLES,
  table: roleTable,
  content: roleDefinitionCodec,
  view: (role) => role,
});

const tokens: GlobalKind<AclToken> = recordKind<TokenDefinition, 'secret' | 'expiry' | 'method'>({
  number: itemKinds.aclToken,
  format: 2,
  prefix: GLOBAL_TOKENS,
  table: tokenTable,
  content: tokenDefinitionCodec,
  objectionTo: ({ secretId }) => (secretId === HIDDEN ? 'its secret is hidden' : undefined),
  view: (token) => ({ ...token, secretId: HIDDEN }),
});

/** Global tokens, which are valid in every datacenter. */
export const globalTokens: GlobalKind<AclToken> = {
  ...tokens,
  commonKeys: [globalTokenKey(anonymousToken.accessorId)],
  put(transaction, key, bytes) {
    tokens.put(transaction, key, bytes);
    noteManager(transaction, transaction.table(tokenTable).get(key));
  },
};
