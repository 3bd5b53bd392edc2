import { outcomeCodec } from '../../kit/plain-codecs.js';
import { type WriteEndpointOptions, writeEndpoint } from '../../kit/write-endpoint.js';
import type { WriteEndpoint } from '../../request/endpoint.js';
import { tableKey } from '../../store/byte-string.js';
import type { Command } from '../../store/command.js';
import { type CommandFailure, commandFailure } from '../../store/command-failure.js';
import type { State } from '../../store/state.js';
import { writtenEverywhere } from '../federation/global-writes.js';
import { writer } from './access-rules.js';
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
import { policyTable, roleTable, tokenTable } from './table.js';
import {
  type AccessorInput,
  createToken,
  deleteToken,
  type TokenUpdate,
  updateToken,
} from './token-commands.js';

/** Makes the endpoint of a command that needs the right to change access control. */
function change<Input, Value>(
  name: string,
  command: Command<string, Input, Value>,
  {
    isGlobal,
    uniqueName,
    ...options
  }: Pick<WriteEndpointOptions<Input, Value>, 'response' | 'check'> &
    Pick<WriteEndpoint<Input, Value>, 'uniqueName'> & {
      /** Whether the change applies to every datacenter. Default: always. */
      readonly isGlobal?: (input: Input, state: State) => boolean;
    },
): WriteEndpoint<Input, Value> {
  return {
    ...writeEndpoint<Input, Value>(command, { name, rule: writer, ...options }),
    ...writtenEverywhere(command, isGlobal),
    ...(uniqueName === undefined ? {} : { uniqueName }),
  };
}

/** Whether a token is global, or does not exist in this datacenter. */
export function isGlobalOrUnknown(accessorId: string, state: State): boolean {
  return tokensOf(state).byAccessor(accessorId)?.isLocal !== true;
}

/**
 * Refuses a policy whose rules cannot be read, because a token with such a policy would be denied
 * everything.
 */
function rulesProblem({ rules }: PolicyDefinition): CommandFailure | undefined {
  const read = readRules(rules);
  return read.type === 'problem' ? commandFailure('INVALID', read.reason) : undefined;
}

const policyOptions = {
  response: policyTable.record,
  check: rulesProblem,
  uniqueName: ({ name }: PolicyDefinition): string => tableKey('policy', name),
};
const roleOptions = {
  response: roleTable.record,
  uniqueName: ({ name }: RoleDefinition): string => tableKey('role', name),
};
const newTokenOptions = {
  response: tokenTable.record,
  isGlobal: ({ isLocal }: TokenDefinition): boolean => !isLocal,
  uniqueName: ({ secretId }: TokenDefinition): string => tableKey('secret', secretId),
};

export const policyCreate: WriteEndpoint<PolicyDefinition, AclPolicy> = change(
  'ACL.PolicyCreate',
  createPolicy,
  policyOptions,
);
export const policyUpdate: WriteEndpoint<PolicyDefinition, AclPolicy> = change(
  'ACL.PolicyUpdate',
  updatePolicy,
  policyOptions,
);
export const policyDelete: WriteEndpoint<IdInput, boolean> = change(
  'ACL.PolicyDelete',
  deletePolicy,
  { response: outcomeCodec },
);

export const roleCreate: WriteEndpoint<RoleDefinition, AclRole> = change(
  'ACL.RoleCreate',
  createRole,
  roleOptions,
);
export const roleUpdate: WriteEndpoint<RoleDefinition, AclRole> = change(
  'ACL.RoleUpdate',
  updateRole,
  roleOptions,
);
export const roleDelete: WriteEndpoint<IdInput, boolean> = change('ACL.RoleDelete', deleteRole, {
  response: outcomeCodec,
});

export const tokenCreate: WriteEndpoint<TokenDefinition, AclToken> = change(
  'ACL.TokenCreate',
  createToken,
  newTokenOptions,
);
export const tokenUpdate: WriteEndpoint<TokenUpdate, AclToken> = change(
  'ACL.TokenUpdate',
  updateToken,
  {
    response: tokenTable.record,
    isGlobal: ({ token }, state) => isGlobalOrUnknown(token.accessorId, state),
  },
);
export const tokenDelete: WriteEndpoint<AccessorInput, boolean> = {
  ...change('ACL.TokenDelete', deleteToken, {
    response: outcomeCodec,
    isGlobal: ({ accessorId }, state) => isGlobalOrUnknown(accessorId, state),
  }),
  rule: {
    ...writer,
    authorise: ({ accessorId }, state, may) =>
      tableKey(may.bearer?.accessorId ?? '') === tableKey(accessorId)
        ? "Permission denied: Deletion of the request's authorization token is not permitted"
        : writer.authorise({}, state, may),
  },
};

export const policyImport: WriteEndpoint<PolicyDefinition, AclPolicy> = change(
  'ACL.PolicyImport',
  importPolicy,
  policyOptions,
);
export const roleImport: WriteEndpoint<RoleDefinition, AclRole> = change(
  'ACL.RoleImport',
  importRole,
  roleOptions,
);
export const tokenImport: WriteEndpoint<TokenDefinition, AclToken> = change(
  'ACL.TokenImport',
  importToken,
  newTokenOptions,
);
