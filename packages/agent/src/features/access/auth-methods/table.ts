import { plainRecord } from '../../../kit/plain-records.js';
import type { ByteString } from '../../../store/byte-string.js';
import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, type Fields, messageCodec, text } from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';
import {
  type AuthMethod,
  type AuthMethodDefinition,
  authMethodFields,
  type BindingRule,
  type BindingRuleDefinition,
  bindingRuleFields,
} from './model.js';

const indexes: Fields<Indexed> = { createIndex: count(14), modifyIndex: count(15) };

const method: Fields<AuthMethodDefinition> = {
  ...plainRecord(authMethodFields),
  maxTokenTtlMs: count(5),
  tokenLocality: text(6),
  config: text(7),
};

const rule: Fields<BindingRuleDefinition> = {
  ...plainRecord(bindingRuleFields),
  templateName: text(7),
};

/** Codec of {@link AuthMethodDefinition}. */
export const authMethodDefinitionCodec: Codec<AuthMethodDefinition> = messageCodec(method);
/** Codec of {@link BindingRuleDefinition}. */
export const bindingRuleDefinitionCodec: Codec<BindingRuleDefinition> = messageCodec(rule);

/** Auth methods by name. */
export const authMethodTable: Table<AuthMethod> = defineTable({
  name: 'aclAuthMethods',
  number: 42,
  record: messageCodec<AuthMethod>({ ...method, ...indexes }),
  key: ({ name }) => tableKey(name),
  keys: {},
});

/** Binding rules by id, and by auth method. */
export const bindingRuleTable: Table<BindingRule, 'method'> = defineTable({
  name: 'aclBindingRules',
  number: 43,
  record: messageCodec<BindingRule>({ ...rule, ...indexes }),
  key: ({ id }) => tableKey(id),
  keys: { method: ({ authMethod, id }) => methodKey(authMethod, id) },
});

/** The index key of a rule under its auth method; without an id, the common prefix of all its rules. */
export function methodKey(authMethod: string, id?: string): ByteString {
  return id === undefined ? tableKey(authMethod) : tableKey(authMethod, id);
}
