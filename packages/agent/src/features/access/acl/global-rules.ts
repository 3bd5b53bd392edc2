import { type ByteString, tableKey } from '../../../store/byte-string.js';
import { commandFailure } from '../../../store/command-failure.js';
import type { Indexed } from '../../../store/indexed.js';
import type { State } from '../../../store/state.js';
import type { GlobalRule, MapRow, Subject } from '../../global-rule.js';
import { droppedLink } from './hidden-links.js';
import { rolesOf, tokensOf } from './lookup.js';
import type {
  AclPolicy,
  AclRole,
  AclToken,
  PolicyDefinition,
  RoleDefinition,
  TokenDefinition,
} from './model.js';
import type { IdInput } from './policy-commands.js';
import { globalTokenKey, policyKey, roleKey } from './table.js';
import type { AccessorInput, TokenUpdate } from './token-commands.js';

/** A {@link GlobalRule} without its reducer, which the command supplies. */
export type AclRule<Input, Value> = Omit<GlobalRule<Input, Value>, 'run'>;

/** The subjects of a request that changes these items. */
export function changing(...keys: readonly ByteString[]): readonly Subject[] {
  return keys.map((key) => ({ type: 'change', key }));
}

/** For a response that is one row. */
function rowAt<Row extends Indexed>(
  keyOf: (row: Row) => ByteString,
): (row: Row, map: MapRow) => Row {
  return (row, map) => ({ ...row, ...map(keyOf(row), row) });
}

/** For a response that is one token. */
export const tokenRow: (row: AclToken, map: MapRow) => AclToken = rowAt(({ accessorId }) =>
  globalTokenKey(accessorId),
);

/** Any change of a policy, role or token can take rights away. */
const mayRevoke = (): boolean => true;

/** Creates or replaces a policy. */
export const policyRule: AclRule<PolicyDefinition, AclPolicy> = {
  subjects: ({ id }) => changing(policyKey(id)),
  mapRows: rowAt(({ id }) => policyKey(id)),
  queueName: ({ name }) => tableKey('policy', name),
  mayRevoke,
};

/** Deletes a policy. */
export const policyDeletionRule: AclRule<IdInput, boolean> = {
  subjects: ({ id }) => changing(policyKey(id)),
  mayRevoke,
};

/** Creates or replaces a role. */
export const roleRule: AclRule<RoleDefinition, AclRole> = {
  subjects: ({ id }) => changing(roleKey(id)),
  mapRows: rowAt(({ id }) => roleKey(id)),
  queueName: ({ name }) => tableKey('role', name),
  mayRevoke,
  localProblem: ({ id, policies }, state) =>
    droppedLink(state, {
      kind: 'policy',
      held: rolesOf(state).byId(id)?.policies,
      wanted: policies,
    }),
};

/** Deletes a role. */
export const roleDeletionRule: AclRule<IdInput, boolean> = {
  subjects: ({ id }) => changing(roleKey(id)),
  mayRevoke,
};

/** Creates a token. */
export const newTokenRule: AclRule<TokenDefinition, AclToken> = {
  isGlobal: ({ isLocal }) => !isLocal,
  subjects: ({ accessorId }) => changing(globalTokenKey(accessorId)),
  mapRows: tokenRow,
  queueName: ({ secretId }) => tableKey('secret', secretId),
  localProblem(token, state) {
    const { byAccessor, bySecret } = tokensOf(state);
    const isTaken = (id: string): boolean => (byAccessor(id) ?? bySecret(id))?.isLocal === true;
    if (!isTaken(token.accessorId) && !isTaken(token.secretId)) return undefined;
    const field = isTaken(token.accessorId) ? 'AccessorID' : 'SecretID';
    return commandFailure('INVALID', `Invalid Token: ${field} is already in use`);
  },
};

/** Imports a token. If a local token has its accessor id or secret, the request is about that one. */
export const tokenImportRule: AclRule<TokenDefinition, AclToken> = {
  ...newTokenRule,
  isGlobal({ isLocal, accessorId, secretId }, state) {
    const { byAccessor, bySecret } = tokensOf(state);
    return !isLocal && (byAccessor(accessorId) ?? bySecret(secretId))?.isLocal !== true;
  },
};

/** Changes a token. */
export const tokenUpdateRule: AclRule<TokenUpdate, AclToken> = {
  isGlobal: ({ token }, state) => isGlobalOrUnknown(token, state),
  subjects: ({ token }) => changing(globalTokenKey(token.accessorId)),
  mapRows: tokenRow,
  mayRevoke,
  localProblem({ token }, state) {
    const held = tokensOf(state).byAccessor(token.accessorId);
    return (
      droppedLink(state, { kind: 'policy', held: held?.policies, wanted: token.policies }) ??
      droppedLink(state, { kind: 'role', held: held?.roles, wanted: token.roles })
    );
  },
};

/** Deletes a token. */
export const tokenDeletionRule: AclRule<AccessorInput, boolean> = {
  isGlobal: isGlobalOrUnknown,
  subjects: ({ accessorId }) => changing(globalTokenKey(accessorId)),
  mayRevoke,
};

function isGlobalOrUnknown({ accessorId }: AccessorInput, state: State): boolean {
  return tokensOf(state).byAccessor(accessorId)?.isLocal !== true;
}
