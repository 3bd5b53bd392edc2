import { formatOfPlain } from '../../../config/plain-fields.js';
import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { commandFailure } from '../../../store/command-failure.js';
import { messageCodec, text } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import { isSame } from '../../../store/structural-equality.js';
import { idProblem } from '../acl/named-objects.js';
import type { IdInput } from '../acl/policy-commands.js';
import { type BindingRule, type BindingRuleDefinition, bindingRuleFields } from './model.js';
import { authMethodTable, bindingRuleDefinitionCodec, bindingRuleTable } from './table.js';

const NUMBER = 43;

/** Creates a binding rule. The endpoint checks beforehand that the rule fits its auth method. */
export const createBindingRule: Command<
  'acl-binding-rule-create',
  BindingRuleDefinition,
  BindingRule
> = defineCommand({
  type: 'acl-binding-rule-create',
  number: NUMBER,
  operation: 1,
  format: (definition) => formatOfPlain(bindingRuleFields, definition, 2),
  body: sharedBody(1, bindingRuleDefinitionCodec),
  reduce(transaction, definition) {
    const rules = transaction.table(bindingRuleTable);
    const { id, authMethod } = definition;
    const problem = idProblem(id);
    if (problem !== undefined) {
      return commandFailure('INVALID', `Invalid Binding Rule: ID - ${problem}`);
    }
    if (rules.get(tableKey(id)) !== undefined) {
      return commandFailure('INVALID', 'Invalid Binding Rule: ID is already in use');
    }
    if (transaction.table(authMethodTable).get(tableKey(authMethod)) === undefined) {
      const name = JSON.stringify(authMethod);
      return commandFailure('INVALID', `cannot find auth method with name ${name}`);
    }
    const { index } = transaction;
    const rule = { ...definition, createIndex: index, modifyIndex: index };
    rules.put(rule);
    return rule;
  },
});

/** Replaces a binding rule. Its auth method cannot change. */
export const updateBindingRule: Command<
  'acl-binding-rule-update',
  BindingRuleDefinition,
  BindingRule
> = defineCommand({
  type: 'acl-binding-rule-update',
  number: NUMBER,
  operation: 2,
  growth: 'reserve',
  format: (definition) => formatOfPlain(bindingRuleFields, definition, 2),
  body: sharedBody(2, bindingRuleDefinitionCodec),
  reduce(transaction, definition) {
    const rules = transaction.table(bindingRuleTable);
    const existing = rules.get(tableKey(definition.id));
    if (existing === undefined) {
      return commandFailure('INVALID', `cannot find binding rule ${definition.id}`);
    }
    const { id, authMethod } = existing;
    const wanted = definition.authMethod;
    if (wanted !== '' && tableKey(wanted) !== tableKey(authMethod)) {
      return commandFailure('INVALID', 'the AuthMethod field of an Binding Rule is immutable');
    }
    const rule = { ...existing, ...definition, id, authMethod };
    if (isSame(rule, existing)) return existing;
    const changed = { ...rule, modifyIndex: transaction.index };
    rules.put(changed);
    return changed;
  },
});

/** Deletes a binding rule; answers whether it existed. Tokens that got rights from it keep them. */
export const deleteBindingRule: Command<'acl-binding-rule-delete', IdInput, boolean> =
  defineCommand({
    type: 'acl-binding-rule-delete',
    number: NUMBER,
    operation: 3,
    growth: 'none',
    format: () => 2,
    body: sharedBody(3, messageCodec<IdInput>({ id: text(1) })),
    reduce: (transaction, { id }) => transaction.table(bindingRuleTable).delete(tableKey(id)),
  });

/** Copies a binding rule from another cluster and keeps its id. */
export const importBindingRule: Command<
  'acl-import-binding-rule',
  BindingRuleDefinition,
  BindingRule
> = defineCommand({
  type: 'acl-import-binding-rule',
  number: 46,
  format: (definition) => formatOfPlain(bindingRuleFields, definition, 2),
  body: bindingRuleDefinitionCodec,
  reduce(transaction, rule) {
    const existing = transaction.table(bindingRuleTable).get(tableKey(rule.id));
    const { reduce } = existing === undefined ? createBindingRule : updateBindingRule;
    return reduce(transaction, rule);
  },
});

/** A change to the binding rules. */
export type RuleCommand = Tagged<
  | typeof createBindingRule
  | typeof updateBindingRule
  | typeof deleteBindingRule
  | typeof importBindingRule
>;
