import { formatOfPlain } from '../../../config/plain-fields.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { messageCodec, text } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import { isSame } from '../../../store/structural-equality.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import { isBuiltIn } from './built-in.js';
import { datacenterProblem } from './grants.js';
import { policiesIn } from './lookup.js';
import { type AclPolicy, type PolicyDefinition, policyFields } from './model.js';
import { creationProblem, type NameRule, renamingProblem } from './named-objects.js';
import { policyDefinitionCodec, policyKey, policyTable } from './table.js';

const NUMBER = 30;
const named: NameRule = {
  kind: 'Policy',
  name: /^(?!builtin\/)(?=.{1,128}$)[A-Za-z0-9_-]+(\/[A-Za-z0-9_-]+)?$/i,
};

/** The request to delete a policy or role. */
export interface IdInput {
  readonly id: string;
}

/** Creates a policy. The endpoint checks beforehand that its rules can be read. */
export const createPolicy: Command<'acl-policy-create', PolicyDefinition, AclPolicy> =
  defineCommand({
    type: 'acl-policy-create',
    number: NUMBER,
    operation: 1,
    format: (definition) => formatOfPlain(policyFields, definition, 2),
    body: sharedBody(1, policyDefinitionCodec),
    reduce(transaction, definition) {
      const problem =
        refuseMember(transaction) ??
        creationProblem(policiesIn(transaction), named, definition) ??
        placeProblem(definition);
      if (problem !== undefined) return problem;
      const { index } = transaction;
      const policy = { ...definition, createIndex: index, modifyIndex: index };
      transaction.table(policyTable).put(policy);
      return policy;
    },
  });

/** Replaces a policy. The change applies to its tokens and roles at once. */
export const updatePolicy: Command<'acl-policy-update', PolicyDefinition, AclPolicy> =
  defineCommand({
    type: 'acl-policy-update',
    number: NUMBER,
    operation: 2,
    growth: 'reserve',
    format: (definition) => formatOfPlain(policyFields, definition, 2),
    body: sharedBody(2, policyDefinitionCodec),
    reduce(transaction, definition) {
      const policies = policiesIn(transaction);
      const existing = policies.byId(definition.id);
      if (existing === undefined) {
        return commandFailure('INVALID', `cannot find policy ${definition.id}`);
      }
      const isNameKept = existing.name === definition.name;
      const problem =
        refuseMember(transaction) ??
        (isNameKept ? undefined : renamingProblem(policies, named, definition)) ??
        fixedProblem(existing, definition) ??
        placeProblem(definition);
      if (problem !== undefined) return problem;
      const policy = { ...existing, ...definition, id: existing.id };
      if (isSame(policy, existing)) return existing;
      const changed = { ...policy, modifyIndex: transaction.index };
      transaction.table(policyTable).put(changed);
      return changed;
    },
  });

/** Deletes a policy; answers whether it existed. Tokens and roles that had it lose its rights. */
export const deletePolicy: Command<'acl-policy-delete', IdInput, boolean> = defineCommand({
  type: 'acl-policy-delete',
  number: NUMBER,
  operation: 3,
  growth: 'none',
  format: () => 2,
  body: sharedBody(3, messageCodec<IdInput>({ id: text(1) })),
  reduce(transaction, { id }) {
    const existing = policiesIn(transaction).byId(id);
    if (existing !== undefined && isBuiltIn(existing.id)) {
      const what = `the builtin ${existing.name} policy`;
      return commandFailure('INVALID', `Delete operation not permitted on ${what}`);
    }
    return refuseMember(transaction) ?? transaction.table(policyTable).delete(policyKey(id));
  },
});

function placeProblem({
  datacenters,
}: PolicyDefinition): ReturnType<typeof commandFailure> | undefined {
  const problem = datacenterProblem("Invalid Policy: the policy's datacenter", datacenters);
  return problem === undefined ? undefined : commandFailure('INVALID', problem);
}

/** Refuses changes to the rules and datacenters of built-in policies. */
function fixedProblem(
  existing: AclPolicy,
  { rules, datacenters }: PolicyDefinition,
): ReturnType<typeof commandFailure> | undefined {
  if (!isBuiltIn(existing.id)) return undefined;
  const what = `the builtin ${existing.name} policy is not permitted`;
  if (datacenters.length > 0) {
    return commandFailure('INVALID', `Changing the Datacenters of ${what}`);
  }
  return rules === existing.rules
    ? undefined
    : commandFailure('INVALID', `Changing the Rules for ${what}`);
}

/** A change to the policies. */
export type PolicyCommand = Tagged<typeof createPolicy | typeof updatePolicy | typeof deletePolicy>;
