import { formatOfPlain } from '../../../config/plain-fields.js';
import { isFailure } from '../../../store/apply-entry.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { messageCodec, text } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import { isSame } from '../../../store/structural-equality.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import { resolveGrants } from './grants.js';
import { rolesIn } from './lookup.js';
import { type AclRole, type RoleDefinition, roleFields } from './model.js';
import { creationProblem, type NameRule, renamingProblem } from './named-objects.js';
import type { IdInput } from './policy-commands.js';
import { roleDefinitionCodec, roleKey, roleTable } from './table.js';

const NUMBER = 31;
const named: NameRule = { kind: 'Role', name: /^[A-Za-z0-9_-]{1,256}$/ };
const owner = { kind: 'role', isLocal: false } as const;

/** Creates a role. */
export const createRole: Command<'acl-role-create', RoleDefinition, AclRole> = defineCommand({
  type: 'acl-role-create',
  number: NUMBER,
  operation: 1,
  format: (definition) => formatOfPlain(roleFields, definition, 2),
  body: sharedBody(1, roleDefinitionCodec),
  reduce(transaction, definition) {
    const problem =
      refuseMember(transaction) ?? creationProblem(rolesIn(transaction), named, definition);
    if (problem !== undefined) return problem;
    const grants = resolveGrants(transaction, owner, definition);
    if (isFailure(grants)) return grants;
    const { index } = transaction;
    const role = { ...definition, ...grants, createIndex: index, modifyIndex: index };
    transaction.table(roleTable).put(role);
    return role;
  },
});

/**
 * Replaces a role; fields missing in the request become empty. The change applies to the role's
 * tokens at once.
 */
export const updateRole: Command<'acl-role-update', RoleDefinition, AclRole> = defineCommand({
  type: 'acl-role-update',
  number: NUMBER,
  operation: 2,
  growth: 'reserve',
  format: (definition) => formatOfPlain(roleFields, definition, 2),
  body: sharedBody(2, roleDefinitionCodec),
  reduce(transaction, definition) {
    const roles = rolesIn(transaction);
    const existing = roles.byId(definition.id);
    if (existing === undefined) {
      return commandFailure('INVALID', `cannot find role ${definition.id}`);
    }
    const problem = refuseMember(transaction) ?? renamingProblem(roles, named, definition);
    if (problem !== undefined) return problem;
    const grants = resolveGrants(transaction, owner, definition);
    if (isFailure(grants)) return grants;
    const role = { ...existing, ...definition, ...grants, id: existing.id };
    if (isSame(role, existing)) return existing;
    const changed = { ...role, modifyIndex: transaction.index };
    transaction.table(roleTable).put(changed);
    return changed;
  },
});

/** Deletes a role; answers whether it existed. Tokens that had it lose its rights. */
export const deleteRole: Command<'acl-role-delete', IdInput, boolean> = defineCommand({
  type: 'acl-role-delete',
  number: NUMBER,
  operation: 3,
  growth: 'none',
  format: () => 2,
  body: sharedBody(3, messageCodec<IdInput>({ id: text(1) })),
  reduce: (transaction, { id }) =>
    refuseMember(transaction) ?? transaction.table(roleTable).delete(roleKey(id)),
});

/** A change to the roles. */
export type AclRoleCommand = Tagged<typeof createRole | typeof updateRole | typeof deleteRole>;
