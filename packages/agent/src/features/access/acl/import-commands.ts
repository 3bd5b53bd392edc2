import { formatOfPlain } from '../../../config/plain-fields.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { sharedBody } from '../../../store/shared-body.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { HIDDEN } from './built-in.js';
import { type NamedLookup, policiesIn, rolesIn, tokensIn } from './lookup.js';
import {
  type AclPolicy,
  type AclRole,
  type AclToken,
  type PolicyDefinition,
  policyFields,
  type RoleDefinition,
  roleFields,
  type TokenDefinition,
  tokenFields,
} from './model.js';
import { idProblem } from './named-objects.js';
import { createPolicy, updatePolicy } from './policy-commands.js';
import { createRole, updateRole } from './role-commands.js';
import { policyDefinitionCodec, roleDefinitionCodec, tokenDefinitionCodec } from './table.js';
import { putToken, refuseGlobal, updateToken } from './token-commands.js';

const NUMBER = 45;

/**
 * Copies a policy from another cluster and keeps its id. The endpoint checks beforehand that its
 * rules can be read.
 */
export const importPolicy: Command<'acl-import-policy', PolicyDefinition, AclPolicy> =
  defineCommand({
    type: 'acl-import-policy',
    number: NUMBER,
    operation: 1,
    format: (definition) => formatOfPlain(policyFields, definition, 2),
    body: sharedBody(1, policyDefinitionCodec),
    reduce(transaction, definition) {
      const policies = policiesIn(transaction);
      const { reduce } = policies.byId(definition.id) === undefined ? createPolicy : updatePolicy;
      return reduce(transaction, { ...definition, name: freeName(policies, definition) });
    },
  });

/** Copies a role from another cluster and keeps its id. */
export const importRole: Command<'acl-import-role', RoleDefinition, AclRole> = defineCommand({
  type: 'acl-import-role',
  number: NUMBER,
  operation: 2,
  format: (definition) => formatOfPlain(roleFields, definition, 2),
  body: sharedBody(2, roleDefinitionCodec),
  reduce(transaction, definition) {
    const roles = rolesIn(transaction);
    const { reduce } = roles.byId(definition.id) === undefined ? createRole : updateRole;
    return reduce(transaction, { ...definition, name: freeName(roles, definition) });
  },
});

/**
 * Copies a token from another cluster with its ids, secret and times, so that its users can go on
 * using it. If a token here already has the secret, that token stays unchanged and is returned.
 */
export const importToken: Command<'acl-import-token', TokenDefinition, AclToken> = defineCommand({
  type: 'acl-import-token',
  number: NUMBER,
  operation: 3,
  format: (definition) => formatOfPlain(tokenFields, definition, 2),
  body: sharedBody(3, tokenDefinitionCodec),
  reduce(transaction, token) {
    const tokens = tokensIn(transaction);
    if (tokens.byAccessor(token.accessorId) !== undefined) {
      return updateToken.reduce(transaction, { token, nowMs: token.createTimeMs });
    }
    const holder = tokens.bySecret(token.secretId);
    if (holder !== undefined) return holder;
    const problem = importedIdsProblem(transaction, token);
    if (problem !== undefined) return commandFailure('INVALID', `Invalid Token: ${problem}`);
    return refuseGlobal(transaction, token) ?? putToken(transaction, token);
  },
});

/** A command that copies a policy, role or token from another cluster. */
export type ImportCommand = Tagged<typeof importPolicy | typeof importRole | typeof importToken>;

/**
 * Returns a name for an imported object that no other object in this cluster has: the given name,
 * with `-imported` appended as often as needed. Links to the original name therefore keep pointing
 * to the object that had it first.
 */
export function freeName(
  things: NamedLookup<{ readonly id: string }>,
  { id, name }: { readonly id: string; readonly name: string },
): string {
  const holder = things.byName(name);
  return holder === undefined || tableKey(holder.id) === tableKey(id)
    ? name
    : freeName(things, { id, name: `${name}-imported` });
}

/**
 * Validates the ids of an imported token. Any printable text is accepted as a secret, since old
 * clusters had such secrets. Only secrets that others could know are refused: the placeholder
 * `<hidden>` and accessor ids.
 */
export function importedIdsProblem(
  transaction: StateTransaction,
  { accessorId, secretId }: TokenDefinition,
): string | undefined {
  const problem = idProblem(accessorId);
  if (problem !== undefined) return `AccessorID - ${problem}`;
  if (secretId === HIDDEN || !/^[\x21-\x7e]+$/.test(secretId)) return 'SecretID is no secret';
  const isRevealed =
    tableKey(accessorId) === tableKey(secretId) ||
    tokensIn(transaction).byAccessor(secretId) !== undefined;
  return isRevealed ? 'SecretID must not be an AccessorID' : undefined;
}
