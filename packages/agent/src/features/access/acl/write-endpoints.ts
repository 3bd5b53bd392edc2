import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import type { State } from '../../../store/state.js';
import { globalEndpoint } from '../../global/federation/requests/global-endpoint.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import { tokenCreator, writer } from './access-rules.js';
import { isDeletedBootstrap } from './deleted-bootstrap.js';
import {
  newTokenRule,
  policyDeletionRule,
  policyRule,
  roleDeletionRule,
  roleRule,
  tokenDeletionRule,
  tokenImportRule,
  tokenUpdateRule,
} from './global-rules.js';
import { localLinkProblem } from './hidden-links.js';
import { importPolicy, importRole, importToken } from './import-commands.js';
import { tokensOf } from './lookup.js';
import type {
  AclPolicy,
  AclRole,
  AclToken,
  PolicyDefinition,
  RoleDefinition,
  TokenDefinition,
} from './model.js';
import { createPolicy, deletePolicy, type IdInput, updatePolicy } from './policy-commands.js';
import { createRole, deleteRole, updateRole } from './role-commands.js';
import { readRules } from './rules/read-rules.js';
import { repeatedKeyOf } from './rules/repeated-key.js';
import { policyTable, roleTable, tokenTable } from './table.js';
import {
  type AccessorInput,
  createToken,
  deleteToken,
  type TokenUpdate,
  updateToken,
} from './token-commands.js';

/**
 * Refuses a policy whose rules cannot be read, because a token with such a policy would be denied
 * everything.
 */
function rulesProblem({ rules }: PolicyDefinition): CommandFailure | undefined {
  const read = readRules(rules);
  return read.type === 'problem' ? commandFailure('INVALID', read.reason) : undefined;
}

/** An imported policy may repeat a key, since its tokens must keep the permissions that they had. */
function repetitionProblem({ rules }: PolicyDefinition): CommandFailure | undefined {
  const key = repeatedKeyOf(rules);
  if (key === undefined) return undefined;
  const reason = `${JSON.stringify(key)} is given twice in one block; keep the value that is meant`;
  return commandFailure('INVALID', `Failed to parse ACL rules: ${reason}`);
}

/** Refuses an update that would bring a deleted bootstrap token back, as that of any deleted token. */
function deletedProblem(state: State, wanted: TokenDefinition): CommandFailure | undefined {
  const { accessorId } = wanted;
  const isDeleted = isDeletedBootstrap(tokensOf(state).byAccessor(accessorId));
  if (!isDeleted || isDeletedBootstrap(wanted)) return undefined;
  return commandFailure('INVALID', `Cannot find token ${JSON.stringify(accessorId)}`);
}

const ofPolicy = {
  rule: writer,
  response: policyTable.record,
  check: (policy: PolicyDefinition) => rulesProblem(policy) ?? repetitionProblem(policy),
  global: policyRule,
};
const ofRole = { rule: writer, response: roleTable.record, global: roleRule };
const ofToken = { rule: writer, response: tokenTable.record };
const ofDeletion = { rule: writer, response: outcomeCodec };

export const policyCreate: GlobalWriteEndpoint<PolicyDefinition, AclPolicy> = globalEndpoint(
  createPolicy,
  { name: 'ACL.PolicyCreate', ...ofPolicy },
);
export const policyUpdate: GlobalWriteEndpoint<PolicyDefinition, AclPolicy> = globalEndpoint(
  updatePolicy,
  { name: 'ACL.PolicyUpdate', ...ofPolicy },
);
export const policyImport: GlobalWriteEndpoint<PolicyDefinition, AclPolicy> = globalEndpoint(
  importPolicy,
  { name: 'ACL.PolicyImport', ...ofPolicy, check: rulesProblem },
);
export const policyDelete: GlobalWriteEndpoint<IdInput, boolean> = globalEndpoint(deletePolicy, {
  name: 'ACL.PolicyDelete',
  ...ofDeletion,
  global: policyDeletionRule,
});

export const roleCreate: GlobalWriteEndpoint<RoleDefinition, AclRole> = globalEndpoint(createRole, {
  name: 'ACL.RoleCreate',
  ...ofRole,
});
export const roleUpdate: GlobalWriteEndpoint<RoleDefinition, AclRole> = globalEndpoint(updateRole, {
  name: 'ACL.RoleUpdate',
  ...ofRole,
});
export const roleImport: GlobalWriteEndpoint<RoleDefinition, AclRole> = globalEndpoint(importRole, {
  name: 'ACL.RoleImport',
  ...ofRole,
});
export const roleDelete: GlobalWriteEndpoint<IdInput, boolean> = globalEndpoint(deleteRole, {
  name: 'ACL.RoleDelete',
  ...ofDeletion,
  global: roleDeletionRule,
});

export const tokenCreate: GlobalWriteEndpoint<TokenDefinition, AclToken> = globalEndpoint(
  createToken,
  { name: 'ACL.TokenCreate', ...ofToken, rule: tokenCreator, global: newTokenRule },
);
const plainUpdate = globalEndpoint(updateToken, {
  name: 'ACL.TokenUpdate',
  ...ofToken,
  global: tokenUpdateRule,
});
export const tokenUpdate: GlobalWriteEndpoint<TokenUpdate, AclToken> = {
  ...plainUpdate,
  command: (update, facts, state) =>
    (state && (deletedProblem(state, update.token) ?? localLinkProblem(state, update.token))) ??
    plainUpdate.command(update, facts, state),
};
export const tokenImport: GlobalWriteEndpoint<TokenDefinition, AclToken> = globalEndpoint(
  importToken,
  { name: 'ACL.TokenImport', ...ofToken, global: tokenImportRule },
);
export const tokenDelete: GlobalWriteEndpoint<AccessorInput, boolean> = globalEndpoint(
  deleteToken,
  {
    name: 'ACL.TokenDelete',
    response: outcomeCodec,
    global: tokenDeletionRule,
    rule: {
      ...writer,
      authorise: ({ accessorId }, state, may) =>
        tableKey(may.bearer?.accessorId ?? '') === tableKey(accessorId)
          ? "Permission denied: Deletion of the request's authorization token is not permitted"
          : writer.authorise({}, state, may),
    },
  },
);
