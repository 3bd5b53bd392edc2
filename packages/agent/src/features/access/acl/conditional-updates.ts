import type { CommandFailure } from '../../../store/command-failure.js';
import { commandFailure } from '../../../store/command-failure.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, messageCodec, nested } from '../../../store/message.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import type { GlobalRule, GlobalWriteEndpoint } from '../../global-rule.js';
import { writer } from './access-rules.js';
import { unlessDeleted } from './deleted-bootstrap.js';
import { policiesIn, rolesIn, tokensIn } from './lookup.js';
import type { AclPolicy, AclRole, AclToken, PolicyDefinition, RoleDefinition } from './model.js';
import type { TokenUpdate } from './token-commands.js';
import { policyUpdate, roleUpdate, tokenUpdate } from './write-endpoints.js';

/** An update that is made only if its item has this modify index in the datacenter that is asked. */
export interface Conditional<Update> {
  readonly update: Update;
  readonly expectedIndex: number;
}

/** The check-and-set of a policy, role or token. */
export type CasEndpoint<Update, Item> = GlobalWriteEndpoint<Conditional<Update>, Item>;

/** The refusal of an update whose item, as it is stored, does not have the expected index. */
function overtaken(item: Indexed | undefined, expectedIndex: number): CommandFailure | undefined {
  if (item?.modifyIndex === expectedIndex) return undefined;
  const found =
    item === undefined
      ? 'does not exist'
      : `has the index ${item.modifyIndex}, not ${expectedIndex}`;
  return commandFailure('CONFLICT', `nothing was changed: the item ${found}`);
}

/**
 * Adds the condition to an update. No log entry carries it. In a federation the primary compares the
 * version of the item; elsewhere the leader checks it in the item's turn (`server/update-order.ts`).
 */
function conditional<Update, Item>(
  name: string,
  plain: GlobalWriteEndpoint<Update, Item>,
  find: (transaction: StateTransaction, update: Update) => Indexed | undefined,
): CasEndpoint<Update, Item> {
  const rule = plain.global;
  const global: GlobalRule<Conditional<Update>, Item> = {
    isPlannedOnCopy: true,
    isGlobal: ({ update }, state) => rule.isGlobal?.(update, state) ?? true,
    subjects: ({ update }, state) => rule.subjects(update, state),
    mayRevoke: () => true,
    localProblem: ({ update }, state) => rule.localProblem?.(update, state),
    mapRows: (item, map, { update }) => rule.mapRows?.(item, map, update) ?? item,
    run: (transaction, { update, expectedIndex }, nowMs) =>
      overtaken(find(transaction, update), expectedIndex) ?? rule.run(transaction, update, nowMs),
  };
  return {
    name,
    kind: 'write',
    rule: writer,
    request: messageCodec<Conditional<Update>>({
      update: nested(1, plain.request),
      expectedIndex: count(2),
    }),
    response: plain.response,
    global,
    command: ({ update, expectedIndex }, facts, state) =>
      (state && overtaken(find(new StateTransaction(state, 0), update), expectedIndex)) ??
      plain.command(update, facts, state),
    answer: (result) => plain.answer(result),
  };
}

export const policyCas: CasEndpoint<PolicyDefinition, AclPolicy> = conditional(
  'ACL.PolicyCas',
  policyUpdate,
  (transaction, { id }) => policiesIn(transaction).byId(id),
);
export const roleCas: CasEndpoint<RoleDefinition, AclRole> = conditional(
  'ACL.RoleCas',
  roleUpdate,
  (transaction, { id }) => rolesIn(transaction).byId(id),
);
export const tokenCas: CasEndpoint<TokenUpdate, AclToken> = conditional(
  'ACL.TokenCas',
  tokenUpdate,
  (transaction, { token }) => unlessDeleted(tokensIn(transaction).byAccessor(token.accessorId)),
);
