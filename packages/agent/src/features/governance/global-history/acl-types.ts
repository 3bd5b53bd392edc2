import type { AclDemand } from '../../../request/access-rule.js';
import { type ByteString, fromByteString, tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Command } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { demand } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import { HIDDEN } from '../../access/acl/built-in.js';
import { type NamedLookup, policiesOf, rolesOf } from '../../access/acl/lookup.js';
import { isExpired } from '../../access/acl/model.js';
import {
  createPolicy,
  deletePolicy,
  type IdInput,
  updatePolicy,
} from '../../access/acl/policy-commands.js';
import { createRole, deleteRole, updateRole } from '../../access/acl/role-commands.js';
import {
  GLOBAL_POLICIES,
  GLOBAL_ROLES,
  GLOBAL_TOKENS,
  globalTokenKey,
  policyDefinitionCodec,
  roleDefinitionCodec,
  tokenDefinitionCodec,
} from '../../access/acl/table.js';
import { createToken, deleteToken, updateToken } from '../../access/acl/token-commands.js';
import type { EntryType } from './entry-type.js';
import { changeTable } from './table.js';

const readDemands = (): readonly AclDemand[] => [{ resource: 'acl', name: '', access: 'read' }];

interface NamedParts<Definition> {
  readonly prefix: ByteString;
  readonly codec: Codec<Definition>;
  readonly lookup: (state: State) => NamedLookup<IdInput>;
  readonly create: Command<string, Definition, unknown>;
  readonly update: Command<string, Definition, unknown>;
  readonly remove: Command<string, IdInput, unknown>;
}

/**
 * Makes the history rules for policies or for roles. A user can refer to either by id, by name, or
 * by a former name.
 */
function namedType<Definition extends IdInput>(parts: NamedParts<Definition>): EntryType {
  const { prefix, codec, lookup } = parts;
  return {
    prefix,
    keyOf(bytes, state) {
      const name = fromByteString(bytes);
      const living = lookup(state).byId(name) ?? lookup(state).byName(name);
      if (living !== undefined) return prefix + tableKey(living.id);
      const former = [...treeOf(state, changeTable, 'name').entries(tableKey(name))]
        .map(({ value }) => value.key)
        .filter((key) => key.startsWith(prefix));
      return former.at(-1) ?? prefix + tableKey(name);
    },
    readDemands,
    restore(transaction, { present, wanted }) {
      const definition = demand(codec.decode(wanted ?? present ?? new Uint8Array(0)));
      if (wanted === undefined) return parts.remove.reduce(transaction, definition);
      return (present === undefined ? parts.create : parts.update).reduce(transaction, definition);
    },
  };
}

/** The history of policies. */
export const policyType: EntryType = namedType({
  prefix: GLOBAL_POLICIES,
  codec: policyDefinitionCodec,
  lookup: policiesOf,
  create: createPolicy,
  update: updatePolicy,
  remove: deletePolicy,
});

/** The history of roles. */
export const roleType: EntryType = namedType({
  prefix: GLOBAL_ROLES,
  codec: roleDefinitionCodec,
  lookup: rolesOf,
  create: createRole,
  update: updateRole,
  remove: deleteRole,
});

/** The history rules for global tokens. A user refers to a token by its accessor id. */
export const tokenType: EntryType = {
  prefix: GLOBAL_TOKENS,
  keyOf: (name) => globalTokenKey(fromByteString(name)),
  readDemands,
  redact: (value) =>
    tokenDefinitionCodec.encode({
      ...demand(tokenDefinitionCodec.decode(value)),
      secretId: HIDDEN,
    }),
  restore(transaction, { present, wanted, nowMs }) {
    const token = demand(tokenDefinitionCodec.decode(wanted ?? present ?? new Uint8Array(0)));
    if (wanted === undefined) return deleteToken.reduce(transaction, token);
    if (isExpired(token, nowMs)) return commandFailure('INVALID', 'the token has expired');
    if (present !== undefined) return updateToken.reduce(transaction, { token, nowMs });
    return token.authMethod === ''
      ? createToken.reduce(transaction, token)
      : commandFailure('INVALID', 'the token came from a login; log in again');
  },
};
